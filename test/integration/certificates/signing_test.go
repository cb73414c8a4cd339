// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"crypto/x509/pkix"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	authenticationv1 "k8s.io/api/authentication/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// whoami sends a request with the given client certificate, and returns the user that the server authenticated.
func (s *server) whoami(t *testing.T, certificate, key []byte) authenticationv1.UserInfo {
	t.Helper()
	config := rest.AnonymousClientConfig(s.config)
	config.CertData, config.KeyData = certificate, key
	client, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	review, err := client.AuthenticationV1().SelfSubjectReviews().Create(t.Context(), &authenticationv1.SelfSubjectReview{}, metav1.CreateOptions{})
	require.NoError(t, err)
	return review.Status.UserInfo
}

func TestApproveAndSign(t *testing.T) {
	t.Parallel()
	s := start(t, "")
	alice := newRequest(t, "alice", pkix.Name{CommonName: "alice", Organization: []string{"developers"}})
	csr := s.create(t, alice)
	other := newRequest(t, "elsewhere", pkix.Name{CommonName: "alice"})
	other.Spec.SignerName = "example.com/elsewhere"
	elsewhere := s.create(t, other)
	refused := newRequest(t, "server", pkix.Name{CommonName: "alice"})
	refused.Spec.Usages = []certificatesv1.KeyUsage{certificatesv1.UsageServerAuth}
	serving := s.create(t, refused)
	denied := s.create(t, newRequest(t, "denied", pkix.Name{CommonName: "alice"}))

	s.decide(t, elsewhere, certificatesv1.CertificateApproved, time.Time{})
	s.decide(t, denied, certificatesv1.CertificateDenied, time.Time{})
	s.decide(t, serving, certificatesv1.CertificateApproved, time.Time{})
	s.decide(t, csr, certificatesv1.CertificateApproved, time.Time{})

	issued := s.await(t, "alice", "a certificate", hasCertificate)
	user := s.whoami(t, issued.Status.Certificate, alice.key)
	if user.Username != "alice" || !slices.Contains(user.Groups, "developers") {
		t.Errorf("the certificate is for %s in %v, want alice in developers", user.Username, user.Groups)
	}

	const refusal = "Approved True Checked: ; Failed True SignerValidationFailure: "
	if got := statusOf(s.await(t, "server", "failed", hasFailed)); len(got) <= len(refusal) || got[:len(refusal)] != refusal {
		t.Errorf("the failed CSR has status %s, want prefix %q", got, refusal)
	}
	// The controllers have already processed these two CSRs, because they were created before Alice's CSR.
	for name, want := range map[string]string{"elsewhere": "Approved True Checked: ", "denied": "Denied True Checked: "} {
		left, err := s.requests.Get(t.Context(), name, metav1.GetOptions{})
		require.NoError(t, err)
		if got := statusOf(left); got != want {
			t.Errorf("%s has %q, want %q", name, got, want)
		}
	}
	for name, want := range map[string]string{
		"alice": "Issued: CA pinnace issued certificate ", "server": "SignerValidationFailure: Signer kubernetes.io/kube-apiserver-client refused the request: ",
		"elsewhere": "WaitingForSigner: Signer example.com/elsewhere is not configured; ",
	} {
		require.Poll(t, func() string { return cmp.Diff([]string{want}, s.eventsOf(t, name, len(want))) })
	}
}

func TestDroppedNamesAreReported(t *testing.T) {
	t.Parallel()
	s := start(t, "signers: [{signerName: example.com/people, authority: pinnace}]")
	uid := pkix.AttributeTypeAndValue{Type: []int{0, 9, 2342, 19200300, 100, 1, 1}, Value: "u1001"}
	csr := newRequest(t, "ann", pkix.Name{CommonName: "ann", ExtraNames: []pkix.AttributeTypeAndValue{uid}})
	csr.Spec.SignerName = "example.com/people"
	s.decide(t, s.create(t, csr), certificatesv1.CertificateApproved, time.Time{})
	s.await(t, "ann", "a certificate", hasCertificate)
	require.Poll(t, func() string {
		events, err := s.client.CoreV1().Events(metav1.NamespaceDefault).List(t.Context(), metav1.ListOptions{FieldSelector: "type=Warning,reason=NamesDropped"})
		require.NoError(t, err)
		if len(events.Items) == 0 {
			return "no NamesDropped Event"
		}
		return cmp.Diff("The certificate omits names that signer example.com/people does not allow: UID=u1001", events.Items[0].Message)
	})
}

// eventsOf returns the text of each Event for a CSR, truncated to maxLength. It uses the same selector as "kubectl describe".
func (s *server) eventsOf(t *testing.T, name string, maxLength int) []string {
	t.Helper()
	events, err := s.client.CoreV1().Events(metav1.NamespaceDefault).List(t.Context(), metav1.ListOptions{
		FieldSelector: "involvedObject.kind=CertificateSigningRequest,involvedObject.name=" + name,
	})
	require.NoError(t, err)
	var told []string
	for _, event := range events.Items {
		text := event.Reason + ": " + event.Message
		told = append(told, text[:min(maxLength, len(text))])
	}
	return told
}
