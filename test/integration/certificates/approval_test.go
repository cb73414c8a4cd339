// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"context"
	"crypto/x509/pkix"
	"fmt"
	"strings"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/cache"
	cachetesting "k8s.io/client-go/tools/cache/testing"
	"k8s.io/client-go/tools/record"

	"github.com/pinnace-io/pinnace/internal/pki/csr"
	"github.com/pinnace-io/pinnace/internal/pki/csr/approver"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const approving = `
signers:
- signerName: kubernetes.io/kube-apiserver-client
  authority: pinnace
  approval:
  - name: own-name
    expression: csr.subject.commonName == request.username
    messageExpression: "csr.subject.commonName == 'bob' ? 'request CN=' + request.username : ''"
  - name: robots
    expression: "'robots' in request.groups && csr.subject.commonName.startsWith('robot-')"
- signerName: kubernetes.io/kube-apiserver-client-kubelet
  authority: pinnace
  approval:
  - name: renewals
    subresource: selfnodeclient
  - name: new-nodes
    subresource: nodeclient
`

func TestApprovalByRule(t *testing.T) {
	t.Parallel()
	s := start(t, approving)
	requester := &rbacv1.ClusterRoleBinding{
		Name:     "requesters",
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "pinnace:certificate-requester"},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: "Group", Name: "system:authenticated"}},
	}
	bootstrapper := &rbacv1.ClusterRoleBinding{
		Name:     "bootstrappers",
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "system:certificates.k8s.io:certificatesigningrequests:nodeclient"},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: "Group", Name: "bootstrappers"}},
	}
	if _, err := s.client.RbacV1().ClusterRoleBindings().Create(t.Context(), requester, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	// Poll, because the authorizer sees a new binding only after a short delay.
	require.Poll(t, func() string {
		review, err := s.client.AuthorizationV1().SubjectAccessReviews().Create(t.Context(), &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			Groups:             []string{"system:authenticated"},
			ResourceAttributes: &authorizationv1.ResourceAttributes{Verb: "create", Group: certificatesv1.GroupName, Resource: "certificatesigningrequests"},
		}}, metav1.CreateOptions{})
		if err != nil {
			return err.Error()
		}
		if !review.Status.Allowed {
			return "users cannot create CSRs yet"
		}
		return ""
	})
	kubelet := func(node string) request {
		csr := newRequest(t, "", pkix.Name{CommonName: "system:node:" + node, Organization: []string{"system:nodes"}})
		csr.Spec.SignerName = certificatesv1.KubeAPIServerClientKubeletSignerName
		return csr
	}
	person := func(name string) request { return newRequest(t, "", pkix.Name{CommonName: name}) }
	for _, test := range []struct {
		name string
		request
		user, group string
		// The want field is empty if the CSR needs manual approval. In that case, the event field holds the expected Event.
		want, event string
	}{
		{"another user's name", person("bob"), "alice", "people", "", `waiting for manual approval; rule "own-name": request CN=alice`},
		{"a user requests a robot's name", person("robot-1"), "alice", "people", "", "waiting for manual approval"},
		{
			"a node without permission", kubelet("b"), "alice", "people", "",
			`waiting for manual approval; for rule "new-nodes", alice may not create certificatesigningrequests/nodeclient`,
		},
		{"the requester's own name", person("alice"), "alice", "people", `Approved True AutoApproved: Auto approving, by the rule "own-name".; Issued`, ""},
		{"a robot", person("robot-1"), "factory", "robots", `Approved True AutoApproved: Auto approving, by the rule "robots".; Issued`, ""},
		{
			"a node that gets permission later", kubelet("a"), "token", "bootstrappers",
			`Approved True AutoApproved: Auto approving kubelet client certificate after SubjectAccessReview, by the rule "new-nodes".; Issued`, "",
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			test.request.GenerateName = "csr-"
			csr, err := s.as(t, test.user, test.group).CertificatesV1().CertificateSigningRequests().
				Create(t.Context(), test.request.CertificateSigningRequest, metav1.CreateOptions{})
			require.NoError(t, err)
			if test.group == "bootstrappers" {
				if _, err := s.client.RbacV1().ClusterRoleBindings().Create(t.Context(), bootstrapper, metav1.CreateOptions{}); err != nil {
					t.Fatal(err)
				}
			}
			if test.want != "" {
				csr = s.await(t, csr.Name, "a certificate", hasCertificate)
			}
			if got := statusOf(csr); got != test.want {
				t.Errorf("the status is %q, want %q", got, test.want)
			}
			if test.event == "" {
				return
			}
			require.Poll(t, func() string {
				if events := s.eventsOf(t, csr.Name, 1000); len(events) == 0 || !strings.HasPrefix(events[0], "WaitingForApproval") || !strings.HasSuffix(events[0], test.event) {
					return fmt.Sprintf("events: %q", events)
				}
				return ""
			})
		})
	}
	// The approver has handled newer CSRs, so it has also seen the older ones that must stay pending.
	all, err := s.requests.List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	waiting := 0
	for i := range all.Items {
		if statusOf(&all.Items[i]) == "" {
			waiting++
		}
	}
	if waiting != 3 {
		t.Errorf("%d CSRs need manual approval, want 3", waiting)
	}
}

// The approver must not apply its decision to a CSR that was recreated with the same name.
func TestApprovalOfRecreatedCSR(t *testing.T) {
	t.Parallel()
	s := start(t, "", "--controllers=")
	evaluated := s.create(t, newRequest(t, "request", pkix.Name{CommonName: "kubernetes-admin"}))
	require.NoError(t, s.requests.Delete(t.Context(), evaluated.Name, metav1.DeleteOptions{}))
	s.create(t, newRequest(t, "request", pkix.Name{CommonName: "mallory"}))

	// Simulate a stale informer cache that still contains the deleted CSR.
	source := cachetesting.NewFakeControllerSource()
	source.Add(evaluated)
	informer := cache.NewSharedInformer(source, evaluated, 0)
	config, err := signers.Read([]byte(`{"apiVersion": "pinnace.dev/v1alpha1", "kind": "SignersConfiguration", "authorities": [{"name": "a"}], "signers": [
		{"signerName": "kubernetes.io/kube-apiserver-client", "authority": "a", "approval": [{"name": "own-name", "expression": "csr.subject.commonName == request.username"}]}]}`))
	require.NoError(t, err)
	made, err := signing.New(t.Context(), config, signing.Options{Dir: t.TempDir()})
	require.NoError(t, err)
	results := &approvalRecorder{CertificateSigningRequestInterface: s.requests, approvals: make(chan error, 10)}
	controller := approver.New(approver.Config{Reviews: s.client.AuthorizationV1().SubjectAccessReviews(),
		Requests: results, Informer: informer, Signers: func() *signing.Signers { return made },
		Events: csr.NewEvents(record.NewFakeRecorder(10)), Metrics: csr.NewMetrics()})
	ctx, end := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go informer.RunWithContext(ctx)
	go func() {
		defer close(ended)
		controller.Run(ctx)
	}()
	defer func() { end(); <-ended }()
	select {
	case err := <-results.approvals:
		if err == nil {
			t.Error("the approval of a deleted CSR succeeded")
		}
	case <-time.After(require.Timeout):
		t.Fatal("the CSR was never evaluated")
	}
	left, err := s.requests.Get(t.Context(), "request", metav1.GetOptions{})
	require.NoError(t, err)
	if status := statusOf(left); status != "" {
		t.Errorf("the recreated CSR has status %s, want it to be pending", status)
	}
}
