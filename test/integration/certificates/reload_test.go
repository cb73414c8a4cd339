// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func replaceCA(t *testing.T, dir string) *x509.Certificate {
	t.Helper()
	made, err := servercerts.Ensure(t.Context(), servercerts.Config{Dir: filepath.Join(t.TempDir(), "pki")})
	require.NoError(t, err)
	for name, content := range map[string][]byte{"ca.crt": made.CA.CertPEM, "ca.key": made.CA.KeyPEM} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	return made.CA.Certificate
}

// A reloaded configuration also applies to existing CSRs.
func TestReload(t *testing.T) {
	t.Parallel()
	s := start(t, "signers: []")
	for _, name := range []string{"a", "b", "c", "d"} {
		request := newRequest(t, name, pkix.Name{CommonName: "alice"})
		request.Spec.SignerName = "example.com/people"
		csr := s.create(t, request)
		if name == "a" {
			s.decide(t, csr, certificatesv1.CertificateApproved, time.Time{})
		}
	}
	issuedBy := func(name string, authority *x509.Certificate) {
		t.Helper()
		issued := s.await(t, name, "a certificate", hasCertificate)
		chain, err := cert.ParseCertsPEM(issued.Status.Certificate)
		require.NoError(t, err)
		if err := chain[0].CheckSignatureFrom(authority); err != nil {
			t.Errorf("%s is signed by another CA: %v", name, err)
		}
	}

	dir := t.TempDir()
	first := replaceCA(t, dir)
	with := func(approval string) string {
		return strings.ReplaceAll(`
authorities: [{name: people, certificateFile: DIR/ca.crt, keyFile: DIR/ca.key}]
signers: [{signerName: example.com/*, authority: people, approval: [`, "DIR", dir) + approval + "]}]"
	}
	s.configure(t, with(`{name: b, expression: request.username == 'nobody'}`))
	issuedBy("a", first)

	// An invalid configuration approves nothing new, and the signer keeps signing.
	s.configure(t, with(`{name: b, expression: "true"}, {name: c, expresion: "true"}`))
	require.Poll(t, func() string {
		exported, err := s.client.Discovery().RESTClient().Get().AbsPath("/metrics").DoRaw(t.Context())
		if err != nil || !strings.Contains(string(exported), `pinnace_signers_config_reloads_total{status="failure"} `) {
			return fmt.Sprintf("the invalid configuration has not been loaded: %v", err)
		}
		return ""
	})
	request, err := s.requests.Get(t.Context(), "b", metav1.GetOptions{})
	if err != nil || statusOf(request) != "" {
		t.Errorf("the invalid configuration approved a CSR: %v, %s", err, statusOf(request))
	}
	csr, err := s.requests.Get(t.Context(), "c", metav1.GetOptions{})
	require.NoError(t, err)
	s.decide(t, csr, certificatesv1.CertificateApproved, time.Time{})
	issuedBy("c", first)

	// Keep the last valid configuration, but replace the CA in the files that it references.
	second := replaceCA(t, dir)
	s.configure(t, with(`{name: b, expression: "true"}`))
	issuedBy("b", second)
	issuedBy("d", second)
}
