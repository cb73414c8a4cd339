// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"crypto/x509"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestApproving(t *testing.T) {
	const (
		bySelf         = "Approved=True AutoApproved: Auto approving self kubelet client certificate after SubjectAccessReview."
		byBootstrapper = "Approved=True AutoApproved: Auto approving kubelet client certificate after SubjectAccessReview."
	)
	clientUsages, servingUsages := []certificatesv1.KeyUsage{digitalSignature, clientAuth}, []certificatesv1.KeyUsage{digitalSignature, serverAuth}
	forNode := request{signer: kubeletClient, template: node(), usages: clientUsages}
	tests := map[string]struct {
		user, group string
		request
		// The approved field is the expected condition, or "" if the CSR needs manual approval. The rule field names the Pinnace
		// approval rule that must match.
		approved, rule string
	}{
		"a bootstrap token, for a node": {bootstrapUser, bootstrapGroup, forNode, byBootstrapper, "new-nodes"},
		"a node, for itself":            {"system:node:a", nodesGroup, forNode, bySelf, "renewals"},
		"a node, for another":           {"system:node:b", nodesGroup, forNode, "", ""},
		"another user, for a node":      {"ann", requestorsGroup, forNode, "", ""},
		"a bootstrap token, for a name that is not a node's": {
			bootstrapUser, bootstrapGroup, request{signer: kubeletClient, template: node(withCommonName("ann")), usages: clientUsages}, "", "",
		},
		"a bootstrap token, for a node with a DNS name": {
			bootstrapUser, bootstrapGroup, request{signer: kubeletClient, template: node(withDNS), usages: clientUsages}, "", "",
		},
		"a bootstrap token, for a serving certificate": {
			bootstrapUser, bootstrapGroup, request{signer: kubeletServing, template: node(withDNS), usages: servingUsages}, "", "",
		},
		"a node, for its serving certificate":  {"system:node:a", nodesGroup, request{signer: kubeletServing, template: node(withDNS), usages: servingUsages}, "", ""},
		"a node, for itself by another signer": {"system:node:a", nodesGroup, request{signer: apiClient, template: node(), usages: clientUsages}, "", ""},
		"a node, for an unknown signer":        {"system:node:a", nodesGroup, request{signer: "example.com/nodes", template: node(), usages: clientUsages}, "", ""},
	}
	onEach(t, func(t *testing.T, s *server) {
		for name, test := range tests {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				client := s.clientAs(t, "")
				csr := test.create(t, s.clientAs(t, test.user, test.group, "system:authenticated"))
				if test.approved == "" {
					s.awaitControllers(t)
					if got := read(t, client, csr.Name).Status; len(got.Conditions) > 0 || len(got.Certificate) > 0 {
						t.Errorf("the CSR was approved or denied: %v", got.Conditions)
					}
					return
				}
				want := test.approved
				if s.namesRules {
					want = strings.TrimSuffix(want, ".") + fmt.Sprintf(", by the rule %q.", test.rule)
				}
				if diff := cmp.Diff(want, s.outcome(t, awaitResult(t, client, csr.Name))[0]); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
			})
		}
	})
}

func TestManualDecisions(t *testing.T) {
	onEach(t, func(t *testing.T, s *server) {
		client := s.clientAs(t, "")
		bootstrapper := s.clientAs(t, bootstrapUser, bootstrapGroup, "system:authenticated")
		// Use an invalid node name. With a valid one, the CSR could be approved before the test denies it.
		denied := request{signer: kubeletClient, template: node(withCommonName("ann")), usages: []certificatesv1.KeyUsage{digitalSignature, clientAuth}}.create(t, bootstrapper)
		decide(t, client, denied, certificatesv1.CertificateDenied)
		elsewhere := request{signer: "example.com/nodes", template: node(), usages: []certificatesv1.KeyUsage{clientAuth}}.create(t, bootstrapper)
		decide(t, client, elsewhere, certificatesv1.CertificateApproved)
		s.awaitControllers(t)
		for _, csr := range []*certificatesv1.CertificateSigningRequest{denied, elsewhere} {
			if got := read(t, client, csr.Name); len(got.Status.Conditions) != 1 || len(got.Status.Certificate) > 0 {
				t.Errorf("a controller changed the CSR: %v", got.Status.Conditions)
			}
		}
	})
}

// awaitControllers creates a CSR and waits for its certificate, which shows that the controllers have seen all earlier CSRs.
func (s *server) awaitControllers(t *testing.T) {
	t.Helper()
	later := request{signer: kubeletClient, template: node(func(r *x509.CertificateRequest) { r.Subject.CommonName = "system:node:later" }),
		usages: []certificatesv1.KeyUsage{digitalSignature, clientAuth}}.create(t, s.clientAs(t, bootstrapUser, bootstrapGroup, "system:authenticated"))
	awaitResult(t, s.clientAs(t, ""), later.Name)
}

func read(t *testing.T, client kubernetes.Interface, name string) *certificatesv1.CertificateSigningRequest {
	t.Helper()
	csr, err := client.CertificatesV1().CertificateSigningRequests().Get(t.Context(), name, metav1.GetOptions{})
	require.NoError(t, err)
	return csr
}
