// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/client-go/rest"
	"software.sslmate.com/src/go-pkcs12"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func TestDefaultSignersAndBootstrapTokens(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts a server with flags")
	dir := t.TempDir()
	ts.StartEnvironment(t, &envtest.Environment{DataDir: dir, Args: []string{"--enable-bootstrap-token-auth"}})
	admin := session{kubeconfig: filepath.Join(dir, "admin.kubeconfig")}
	for name, test := range map[string]func(*testing.T, session){
		"client signer": testClientSigner, "keystores": testKeystores, "CRLs": testCRLFiles, "bad extras": testBadExtras,
		"bootstrap token": testBootstrapToken, "bootstrap Secret": testBootstrapSecret,
	} {
		t.Run(name, func(t *testing.T) { test(t, admin.forSubtest(t)) })
	}
}

func testClientSigner(t *testing.T, s session) {
	s.ok("certificate request @admin --signer=pinnace.dev/client --common-name=admin --organization=system:masters --approve", "Issued")
	if got := s.verify("admin"); !slices.Equal(got.ExtKeyUsage, []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}) ||
		!strings.HasPrefix(got.Issuer.CommonName, "pinnace-client-ca") {
		t.Errorf("the certificate has the usages %v and the issuer %s", got.ExtKeyUsage, got.Issuer)
	}
	config := rest.AnonymousClientConfig(s.restConfig())
	config.CertFile, config.KeyFile = s.path("admin.crt"), s.path("admin.key")
	ts.WantCode(t, ts.Send(t, ts.Request{Config: config, Method: http.MethodGet, Path: "/api"}), http.StatusUnauthorized)
	s.fails("certificate request @server --signer=pinnace.dev/client --dns=a.test --usage=server-auth --approve", "refused")

	// The commands choose this signer for a certificate that is only for a client.
	s.ok("certificate request @chosen --dns=chosen.test --usage=client-auth --approve -o json", `"signerName": "pinnace.dev/client"`)
	s.ok("certificate request @named --dns=named.test --signer=pinnace.dev/client --approve", "Issued")
}

func testKeystores(t *testing.T, s session) {
	check := func() {
		t.Helper()
		pair, err := userfile.ReadKeyPair(s.path("web.pem"), s.path("web.pem"))
		require.NoError(t, err)
		_, stored, err := pkcs12.Decode([]byte(s.read("web.p12")), "sesame")
		require.NoError(t, err)
		if leaf := s.verify("web"); !leaf.Equal(pair.Leaf) || !leaf.Equal(stored) {
			t.Error("a keystore does not have the installed certificate")
		}
		for _, name := range []string{"web.pem", "web.p12"} {
			if info, err := os.Lstat(s.path(name)); err != nil || info.Mode() != 0o600 {
				t.Errorf("%s does not have mode 0600: %v, %v", name, info, err)
			}
		}
	}
	const renew = "certificate renew @web --approve --reload-command=pwd"
	ts.WriteFile(t, s.path("password"), "sesame\n")
	s.ok("certificate request @web --dns=keystores.test --approve --pem --pkcs12-password-file=@password", `PEM +\S+web.pem\n +PKCS #12 +\S+web.p12\n$`)
	check()
	s.ok(renew, `^\S+web.crt is due`)
	for _, flags := range []string{" --force", " --force --new-key --key-type=ed25519"} {
		s.ok(renew+flags, "^/[^\n]*\nRenewed")
		check()
	}
	require.NoError(t, os.Remove(s.path("web.p12")))
	s.ok(renew, `^/[^\n]*\nUpdated \S+web.p12\n\S+ is due`)
	check()

	// A lost password must not let the certificate expire.
	require.NoError(t, os.Remove(s.path("password")))
	s.fails(renew+" --force", `cannot write \S+web.p12.*Renewed`)
	s.ok(renew+" --pkcs12-password-file=", "is due")
	s.ok(renew, "is due")
}

// crlEntries returns the number of revoked certificates in each CRL of a file.
func (s session) crlEntries(name string) (counts []int) {
	s.t.Helper()
	for block, rest := pem.Decode([]byte(s.read(name))); block != nil; block, rest = pem.Decode(rest) {
		crl, err := x509.ParseRevocationList(block.Bytes)
		require.NoError(s.t, err)
		counts = append(counts, len(crl.RevokedCertificateEntries))
	}
	return counts
}

func testCRLFiles(t *testing.T, s session) {
	awaitPeers := func(want ...int) {
		t.Helper()
		require.Eventually(t, func() error { return ts.DiffError(want, s.crlEntries("web-peers.crl")) })
		require.Eventually(t, func() error { return ts.DiffError(len(want), strings.Count(s.read("web-peers.crt"), "BEGIN")) })
		require.Eventually(t, func() error {
			reloaded, _ := os.ReadFile(s.path("reloaded"))
			return ts.DiffError(s.read("web-peers.crl"), string(reloaded))
		})
	}
	// Use the signer of the server's own CA, so that the rotation does not affect the test of the client signer.
	const signer = "kubernetes.io/kube-apiserver-client"
	s.ok("certificate request @ada --common-name=ada --approve --signer="+signer, "Issued")
	s.ok("certificate request @web --dns=crls.test --approve --crl --peer-signer="+signer, `web-ca.crl\n.*web-peers.crt\n.*web-peers.crl\n$`)
	require.NoError(t, ts.DiffError(s.read("ada-ca.crt"), s.read("web-peers.crt")))
	require.NoError(t, ts.DiffError([]int{0}, s.crlEntries("web-ca.crl")))
	s.ok("certificate renew @web --reload-command=false", `^\S+web.crt is due`)

	watch := s.start("certificate renew @web --watch --crl-interval=1s", "--reload-command=cp @web-peers.crl @reloaded")
	watch.await("is due")
	s.ok("certificate revoke @ada.crt", "Revoked")
	awaitPeers(1)
	s.ok("ca rotate pinnace", "Published")
	awaitPeers(1, 0)
	require.NoError(t, os.Remove(s.path("web-ca.crl")))
	watch.await(`Updated \S+web-ca.crl`)
	watch.interrupt()
	watch.exits(0, `Updated \S+web-peers.crt`)
}

func testBadExtras(t *testing.T, s session) {
	const request = "certificate request @web --dns=bad.test --approve "
	s.fails(request+"--peer-signer=pinnace-client", "must have the form example.com/name")
	s.fails(request+"--peer-signer=pinnace.dev/clients", "no trust bundle is published for signer pinnace.dev/clients")
	s.fails(request+"--pkcs12-password-file=@missing", "cannot write .*no such file")
	ts.WriteFile(t, s.path("web.pem"), "notes")
	s.fails(request+"--pem", "web.pem would be overwritten")
	if _, err := os.Stat(s.path("web.crt")); err == nil {
		t.Error("a certificate was issued despite the errors")
	}
	s.ok(request, `web-ca.crt\n$`)
	s.fails("certificate renew @web --watch --crl-interval=0s", "between 1s and 5m")
}
