// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"crypto/x509/pkix"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const cleaned = `
signers:
- signerName: kubernetes.io/kube-apiserver-client
  authority: pinnace
- signerName: example.com/short
  authority: pinnace
  retention: {denied: 1m, issued: 1m, unissued: 1m}
retention: {pending: 1m}
`

// TestCleaning checks which CSRs the cleaner deletes, given their state and age. It takes at least a minute, because that is the
// shortest configurable retention.
func TestCleaning(t *testing.T) {
	t.Parallel()
	s := start(t, cleaned, "--controllers=csrcleaner")
	approved, denied := certificatesv1.CertificateApproved, certificatesv1.CertificateDenied
	var stay []string
	for _, test := range []struct {
		name, signer string
		verdict      certificatesv1.RequestConditionType
		ago          time.Duration
		// expiresIn is the certificate's remaining lifetime. Zero means that the CSR has no certificate.
		expiresIn time.Duration
		// issueDelay is the delay between approval and issuance.
		issueDelay time.Duration
		stays      bool
	}{
		{name: "pending", signer: "example.com/unknown"},
		{name: "denied", verdict: denied, ago: 61 * time.Minute},
		{name: "denied-a-while-ago", verdict: denied, ago: 30 * time.Minute, stays: true},
		{name: "denied-by-the-signer-with-short-times", signer: "example.com/short", verdict: denied, ago: 30 * time.Minute},
		{name: "unissued", verdict: approved, ago: 25 * time.Hour},
		{name: "unissued-a-while-ago", verdict: approved, ago: 23 * time.Hour, stays: true},
		{name: "issued", verdict: approved, ago: 61 * time.Minute, expiresIn: time.Hour},
		{name: "issued-late", verdict: approved, ago: 61 * time.Minute, issueDelay: time.Hour, expiresIn: time.Hour, stays: true},
		{name: "issued-a-while-ago", verdict: approved, ago: 30 * time.Minute, expiresIn: time.Hour, stays: true},
		{name: "expired", verdict: approved, ago: 30 * time.Minute, expiresIn: -time.Second},
		{name: "expiring", verdict: approved, ago: 30 * time.Minute, expiresIn: 10 * time.Second},
	} {
		request := newRequest(t, test.name, pkix.Name{CommonName: "alice"})
		if test.signer != "" {
			request.Spec.SignerName = test.signer
			request.Spec.Usages = []certificatesv1.KeyUsage{certificatesv1.UsageClientAuth}
		}
		csr := s.create(t, request)
		if test.verdict != "" {
			csr = s.decide(t, csr, test.verdict, time.Now().Add(-test.ago))
		}
		if test.expiresIn != 0 {
			// Like a signer, backdate the certificate by five minutes.
			begin := time.Now().Add(test.issueDelay - test.ago - 5*time.Minute)
			csr.Status.Certificate = gen.CertificateBetween(t, begin, time.Now().Add(test.expiresIn))
			if _, err := s.requests.UpdateStatus(t.Context(), csr, metav1.UpdateOptions{}); err != nil {
				t.Fatal(err)
			}
		}
		if test.stays {
			stay = append(stay, test.name)
		}
	}
	slices.Sort(stay)
	var begin time.Time
	require.Poll(t, func() string {
		list, err := s.requests.List(t.Context(), metav1.ListOptions{})
		if err != nil {
			return err.Error()
		}
		var left []string
		for i := range list.Items {
			left = append(left, list.Items[i].Name)
			if list.Items[i].Name == "pending" {
				begin = list.Items[i].CreationTimestamp.Time
			}
		}
		return cmp.Diff(stay, left)
	})
	if waited := time.Since(begin); waited < time.Minute {
		t.Errorf("the pending CSR was deleted after %s, want at least a minute", waited)
	}
}
