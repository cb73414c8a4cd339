// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto/x509/pkix"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"

	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// newIssuance returns a request for a server certificate, and its private key.
func newIssuance(t *testing.T, signer string, subject pkix.Name) (*pkiv1alpha1.CertificateIssuance, []byte) {
	t.Helper()
	keyPEM, err := keyutil.MakeEllipticPrivateKeyPEM()
	require.NoError(t, err)
	key, err := keyutil.ParsePrivateKeyPEM(keyPEM)
	require.NoError(t, err)
	request, err := cert.MakeCSR(key, &subject, []string{"web.test"}, nil)
	require.NoError(t, err)
	return &pkiv1alpha1.CertificateIssuance{Spec: pkiv1alpha1.CertificateIssuanceSpec{
		SignerName: signer, Request: request, Usages: []certificatesv1.KeyUsage{certificatesv1.UsageDigitalSignature, certificatesv1.UsageServerAuth},
	}}, keyPEM
}

func (s server) issueDirectly(t *testing.T, signer string) (credential, error) {
	t.Helper()
	request, keyPEM := newIssuance(t, signer, pkix.Name{})
	response, err := s.pki.CertificateIssuances().Create(t.Context(), request, metav1.CreateOptions{})
	if err != nil {
		return credential{}, err
	}
	return newCredential(t, response.Status.Certificate, keyPEM), nil
}

// allow gives a group permissions, and waits until they take effect.
func (s server) allow(t *testing.T, group string, rules ...rbacv1.PolicyRule) {
	t.Helper()
	meta := metav1.ObjectMeta{Name: ts.UniqueName("allow")}
	rules = append(rules, rbacv1.PolicyRule{NonResourceURLs: []string{"/" + meta.Name}, Verbs: []string{"get"}})
	_, err := s.kube.RbacV1().ClusterRoles().Create(t.Context(), &rbacv1.ClusterRole{ObjectMeta: meta, Rules: rules}, metav1.CreateOptions{})
	require.NoError(t, err)
	_, err = s.kube.RbacV1().ClusterRoleBindings().Create(t.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: meta, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: meta.Name}, Subjects: []rbacv1.Subject{{Kind: "Group", Name: group}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	member := s.as("member", group)
	require.Eventually(t, func() error {
		if _, err := member.get(t, "/"+meta.Name); !apierrors.IsNotFound(err) {
			return fmt.Errorf("want 404, got: %w", err)
		}
		return nil
	})
}

func (s server) countRecords(t *testing.T) int {
	t.Helper()
	list, err := s.pki.IssuedCertificates().List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	return len(list.Items)
}

type warnings []string

func (w *warnings) HandleWarningHeader(_ int, _, text string) { *w = append(*w, text) }

func TestDirectIssuance(t *testing.T) {
	t.Parallel()
	const signer = "example.com/web"
	auditLog := filepath.Join(t.TempDir(), "audit.log")
	s := start(t, &envtest.Environment{Args: []string{"--audit-log-path=" + auditLog, "--controllers=*,-csrapproving", signersFlag(t, `
authorities: [{name: web}]
signers: [{signerName: example.com/web, authority: web, selfRenewal: true, approval: [{name: all, expression: "true"}]}]`)}})
	ctx := t.Context()

	var got warnings
	config := rest.CopyConfig(s.config)
	config.WarningHandler = &got
	request, keyPEM := newIssuance(t, signer, pkix.Name{CommonName: "web.test", ExtraNames: []pkix.AttributeTypeAndValue{{Type: []int{2, 5, 4, 12}, Value: "boss"}}})
	request.Name, request.Status.SerialNumber = "web", "01"
	dry, err := connect(config).pki.CertificateIssuances().Create(ctx, request, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	require.NoError(t, err)
	if !cmp.Equal(dry.Status, pkiv1alpha1.CertificateIssuanceStatus{}) || s.countRecords(t) != 0 {
		t.Errorf("a dry run returned %+v or stored a record", dry.Status)
	}
	response, err := connect(config).pki.CertificateIssuances().Create(ctx, request, metav1.CreateOptions{})
	require.NoError(t, err)
	issued := newCredential(t, response.Status.Certificate, keyPEM)
	require.NoError(t, verify(issued, s.trustBundle(t, signer)))
	if response.Status.SerialNumber != issued.serial() || !response.Status.SelfRenewal {
		t.Errorf("got the status %+v, want serial number %s and self-renewal", response.Status, issued.serial())
	}
	if len(got) != 2 || !strings.Contains(got[0], "boss") || !strings.Contains(got[1], "boss") {
		t.Errorf("got the warnings %q, want one about the title for each request", got)
	}
	record, err := s.pki.IssuedCertificates().Get(ctx, issued.serial(), metav1.GetOptions{})
	require.NoError(t, err)
	if spec := record.Spec; spec.Request != (pkiv1alpha1.RequestReference{Name: "web", Direct: true}) || spec.SelfRenewal == nil || spec.SelfRenewal.Origin != issued.serial() {
		t.Errorf("unexpected record: %+v", spec)
	}

	t.Run("audit and metrics", func(t *testing.T) {
		require.Eventually(t, func() error {
			for line := range strings.Lines(string(readFile(t, auditLog))) {
				var event auditv1.Event
				if json.Unmarshal([]byte(line), &event) == nil && event.Annotations["pki.pinnace.dev/serial-number"] == issued.serial() {
					return ts.DiffError("requester", event.Annotations["pki.pinnace.dev/approved-by"])
				}
			}
			return errors.New("no audit event has the serial number")
		})
		want := `pinnace_certificate_issuances_total{result="Issued",signer="example.com/web"}`
		if metrics, err := s.get(t, "/metrics"); err != nil || !strings.Contains(string(metrics), want) {
			t.Errorf("the metrics lack %s: %v", want, err)
		}
	})
	t.Run("rules need the approving controller", func(t *testing.T) {
		request := request.DeepCopy()
		request.Spec.RequireApprovalRule = true
		if _, err := s.pki.CertificateIssuances().Create(ctx, request, metav1.CreateOptions{}); !apierrors.HasStatusCause(err, pkiv1alpha1.CauseApprovalRequired) {
			t.Errorf("got %v, want ApprovalRequired", err)
		}
	})
	t.Run("an approver needs the right to create", func(t *testing.T) {
		s.allow(t, "approvers", mayUpdateApproval, mayApprove("example.com/*"))
		if _, err := s.as("ann", "approvers").issueDirectly(t, signer); !apierrors.IsForbidden(err) {
			t.Errorf("got %v, want 403", err)
		}
	})
	t.Run("invalid", func(t *testing.T) {
		_, err := s.pki.CertificateIssuances().Create(ctx, &pkiv1alpha1.CertificateIssuance{Name: "a/b"}, metav1.CreateOptions{})
		for _, want := range []string{`CertificateIssuance.pki.pinnace.dev "a/b" is invalid`, "spec.request", "spec.usages", "spec.signerName", "metadata.name"} {
			if !apierrors.IsInvalid(err) || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
	})
	t.Run("compromised key", func(t *testing.T) {
		s.mustRevoke(t, issued)
		if _, err := s.pki.CertificateIssuances().Create(ctx, request, metav1.CreateOptions{}); !apierrors.HasStatusCause(err, signing.KeyCompromisedReason) {
			t.Errorf("got %v, want KeyCompromised", err)
		}
	})
	if count := s.countRecords(t); count != 1 {
		t.Errorf("there are %d records, want 1", count)
	}
}

// Each replica must use the new key as soon as the status shows it, and not only after its next poll.
func TestDirectIssuanceOnReplicas(t *testing.T) {
	t.Parallel()
	replicas, _ := startReplicas(t)
	leader, previous := replicas[0], ""
	for range 3 {
		var key pkiv1alpha1.AuthorityKey
		require.Eventually(t, func() error {
			if key = leader.awaitKeys(t, "pinnace-serving", active)[0]; key.ID == previous {
				return errors.New("the key has not been replaced")
			}
			return nil
		})
		for _, replica := range []server{replicas[1], leader} {
			issued, err := replica.issueDirectly(t, servingSigner)
			require.NoError(t, err)
			require.NoError(t, verify(issued, []byte(key.Root)))
		}
		previous = key.ID
		leader.patchAuthority(t, "pinnace-serving", replaceNow, key.ID)
	}
}

func TestDirectIssuanceWithKubectl(t *testing.T) {
	t.Parallel()
	env := &envtest.Environment{}
	s := start(t, env)
	request, _ := newIssuance(t, servingSigner, pkix.Name{})
	request.APIVersion, request.Kind = pkiv1alpha1.SchemeGroupVersion.String(), "CertificateIssuance"
	manifest, err := json.Marshal(request)
	require.NoError(t, err)
	output := ts.NewKubectl(t, "default").MustRun(t, string(manifest),
		"--kubeconfig="+env.KubeconfigPath, "create", "-f", "-", "-o", "go-template={{base64decode .status.certificate}}")
	require.NoError(t, verify(newCredential(t, []byte(output), nil), s.trustBundle(t, servingSigner)))
}
