// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func opensslVerify(t *testing.T, c credential, roots []byte, args ...string) string {
	t.Helper()
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Skip("openssl is not installed")
	}
	args = append(append([]string{"verify", "-crl_check", "-CAfile", writeFile(t, roots)}, args...), writeFile(t, c.certPEM))
	output, _ := exec.CommandContext(t.Context(), "openssl", args...).CombinedOutput() // callers check the output instead of the exit code
	return string(output)
}

func wantOpenSSL(t *testing.T, c credential, roots []byte, want string, args ...string) {
	t.Helper()
	if got := opensslVerify(t, c, roots, args...); !strings.Contains(got, want) {
		t.Errorf("openssl verify of %s: got %q, want %q", c.Subject, got, want)
	}
}

func download(t *testing.T, url string) (int, []byte) {
	t.Helper()
	response, err := http.Get(url)
	require.NoError(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	return response.StatusCode, body
}

func TestCRL(t *testing.T) {
	t.Parallel()
	ts.SkipUnlessLinux(t, "loopback addresses other than 127.0.0.1")
	// No other test uses this loopback address, so the port stays free after the listener is closed.
	listener, err := net.Listen("tcp", "127.0.0.25:0")
	require.NoError(t, err)
	address := listener.Addr().String()
	require.NoError(t, listener.Close())
	s := start(t, &envtest.Environment{Args: []string{"--crl-address=" + address, signersFlag(t, fmt.Sprintf(`
authorities: [{name: ecdsa}, {name: rsa, keyAlgorithm: RSA, keySize: 2048}, {name: ed25519, keyAlgorithm: Ed25519}]
signers:
- {signerName: example.com/ecdsa, authority: ecdsa, crlBaseURL: "http://%[1]s"}
- {signerName: example.com/rsa, authority: rsa, crlBaseURL: "http://%[1]s/"}
- {signerName: example.com/ed25519, authority: ed25519, crlBaseURL: "http://%[1]s"}
- {signerName: example.org/*, authority: ecdsa}`, address))}})

	for _, authority := range []string{"ecdsa", "rsa", "ed25519"} {
		signer := "example.com/" + authority
		good, bad, roots := s.issue(t, signer, "good.test"), s.issue(t, signer, "bad.test"), s.trustBundle(t, signer)
		fetch := func() *x509.RevocationList {
			_, der := download(t, bad.CRLDistributionPoints[0])
			crl, err := x509.ParseRevocationList(der)
			require.NoError(t, err)
			return crl
		}
		before := fetch()
		s.mustRevoke(t, bad)
		after := fetch()
		if entries := after.RevokedCertificateEntries; len(entries) != 1 || entries[0].ReasonCode != 1 || after.Number.Cmp(before.Number) <= 0 {
			t.Errorf("%s: CRL %s after %s has %+v, want a higher number and one keyCompromise", authority, after.Number, before.Number, entries)
		}
		for _, args := range [][]string{{"-CRLfile", writeFile(t, s.crls(t, authority))}, {"-crl_download"}} {
			wantOpenSSL(t, good, roots, ": OK", args...)
			wantOpenSSL(t, bad, roots, "certificate revoked", args...)
		}
	}

	if code, _ := download(t, "http://"+address+"/0000000000000000.crl"); code != http.StatusNotFound {
		t.Errorf("an unknown key: got %d, want 404", code)
	}
	if err := s.pki.RESTClient().Get().Resource("certificateauthorities").Name("nope").SubResource("crl").Do(t.Context()).Error(); !apierrors.IsNotFound(err) {
		t.Errorf("an unknown CA: got %v, want NotFound", err)
	}
	if want, got := s.trustBundle(t, "example.com/ecdsa"), s.trustBundle(t, "example.org/pinnace-wildcard"); string(got) != string(want) {
		t.Errorf("the wildcard signer's bundle is\n%s\nwant\n%s", got, want)
	}
}
