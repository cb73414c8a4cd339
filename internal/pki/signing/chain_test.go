// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing_test

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// twoLevelCA returns a root CA, customized by changeRoot, and an unconstrained intermediate CA with the subject O=a.
func twoLevelCA(t *testing.T, changeRoot func(*x509.Certificate)) (root, issuing servercerts.KeyPair) {
	t.Helper()
	root = makeCA(t, nil, "ECDSA P-384", changeRoot)
	return root, makeCA(t, &root, "Ed25519", func(c *x509.Certificate) { c.Subject = pkix.Name{Organization: []string{"a"}} })
}

func loadChain(t *testing.T, certificates, key string) (*signing.Signers, error) {
	t.Helper()
	dir := t.TempDir()
	write(t, dir, "ca.crt", []byte(certificates))
	write(t, dir, "ca.key", []byte(key))
	config := signers.Default()
	config.Authorities = []signers.Authority{{Name: "x", CertificateFile: dir + "/ca.crt", KeyFile: dir + "/ca.key"}}
	config.Signers = []signers.Signer{{SignerName: "example.com/robots", Authority: "x"}, {SignerName: apiServerClient, Authority: "x"}}
	return signing.New(t.Context(), config, signing.Options{})
}

func TestChainFileLayouts(t *testing.T) {
	t.Parallel()
	rootCA, issuingCA := twoLevelCA(t, func(c *x509.Certificate) { c.NotAfter = time.Now().AddDate(0, 0, 20) })
	oddRoot, _ := twoLevelCA(t, func(c *x509.Certificate) { c.ExtraExtensions = []pkix.Extension{extension(true, 1, 2, 3)} })
	renamedRoot, _ := twoLevelCA(t, func(c *x509.Certificate) { c.Subject.CommonName = "renamed" })
	root, issuing, key := string(rootCA.CertPEM), string(issuingCA.CertPEM), string(issuingCA.KeyPEM)
	for name, tt := range map[string]struct{ certificates, key, wantErr string }{
		"plain":                      {issuing + root, key, ""},
		"BOM":                        {"\ufeff" + issuing + "\ufeff" + root, "\ufeff" + key, ""},
		"no newline":                 {strings.TrimSpace(issuing) + root, key, ""},
		"root first":                 {root + issuing, key, ""},
		"duplicate":                  {issuing + issuing + root, key, ""},
		"one file":                   {key + issuing + root, key + issuing + root, ""},
		"truncated":                  {issuing + root[:200], key, fmt.Sprintf("line %d: ", strings.Count(issuing, "\n")+1)},
		"unknown critical extension": {issuing + string(oddRoot.CertPEM), key, "[1.2.3]"},
		"same key, other name":       {issuing + string(renamedRoot.CertPEM), key, "the issuer name differs"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, err := loadChain(t, tt.certificates, tt.key)
			if tt.wantErr != "" {
				if !strings.Contains(fmt.Sprint(err), tt.wantErr) {
					t.Errorf("got error %v, want %q", err, tt.wantErr)
				}
				return
			}
			require.NoError(t, err)
			expiry := rootCA.Certificate.NotAfter
			for signer := range s.All() {
				chain, err := sign(s, request{signerName: signer.Name()}.csr(t))
				require.NoError(t, err)
				if len(chain) != 2 || !chain[1].Equal(issuingCA.Certificate) || !chain[0].NotAfter.Equal(expiry) {
					t.Errorf("%s issued %d certificates until %s, want 2 until the root expires at %s", signer.Name(), len(chain), chain[0].NotAfter, expiry)
				}
			}
			if got := s.Authorities()[0].NotAfter; !got.Equal(expiry) {
				t.Errorf("the reported expiry is %s, want %s", got, expiry)
			}
		})
	}
}

func TestChainOfTheServerCA(t *testing.T) {
	t.Parallel()
	root, own := twoLevelCA(t, func(c *x509.Certificate) { c.NotAfter = time.Now().AddDate(0, 0, 20) })
	own.Issuers = []*x509.Certificate{root.Certificate}
	chain, err := sign(newSigners(t, asUpstream, signing.Options{Own: own}), request{signerName: apiServerClient}.csr(t))
	require.NoError(t, err)
	if got, want := chain[0].NotAfter, root.Certificate.NotAfter; !got.Equal(want) {
		t.Errorf("the certificate expires at %s, want the root's expiry %s", got, want)
	}
}

func TestIntermediatesThatClientsReject(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write(t, dir, "root.key", keyPEM(t, keys["ECDSA P-384"]()))
	write(t, dir, "ca.key", keyPEM(t, keys["ECDSA P-521"]()))
	write(t, dir, "ca.ext", []byte("basicConstraints=critical,CA:TRUE\nauthorityKeyIdentifier=keyid,issuer:always"))
	create := func(args, file string) string {
		openssl(t, dir, args+" -out "+file)
		content, err := os.ReadFile(filepath.Join(dir, file))
		require.NoError(t, err)
		return string(content)
	}
	const (
		selfSign = "req -x509 -key root.key -subj /CN=root"
		issue    = "x509 -req -in ca.csr -CA root.crt -CAkey root.key -set_serial 2 -extfile ca.ext"
	)
	root := create(selfSign, "root.crt")
	create("req -new -key ca.key -subj /CN=issuing", "ca.csr")
	issuing := create(issue, "ca.crt")
	for refusal, chain := range map[string]string{
		"":                         issuing + root,
		"authority key identifier": issuing + create(selfSign, "reissued.crt"),
		"ECDSA-SHA1":               create(issue+" -sha1", "sha1.crt"),
	} {
		s, err := loadChain(t, chain, string(keyPEM(t, keys["ECDSA P-521"]())))
		require.NoError(t, err)
		_, err = sign(s, request{}.csr(t))
		checkRefusal(t, err, refusal)
	}
}

// x509.Certificate.Verify accepts every certificate in this test, so any refusal comes from verifyStrictly.
func TestConstraintsOfTheRoot(t *testing.T) {
	t.Parallel()
	directory := directoryConstraint(t)
	directory.Critical = false
	organization := func(c *x509.Certificate) { c.ExtraExtensions = []pkix.Extension{directory} }
	domain := func(c *x509.Certificate) {
		names := []string{"example.com"}
		c.PermittedDNSDomains, c.PermittedEmailAddresses, c.PermittedURIDomains = names, names, names
	}
	for name, tt := range map[string]struct {
		root                   func(*x509.Certificate)
		subject, sans, refusal string
	}{
		"in the directory":      {organization, "/O=A/CN=x", "", ""},
		"outside the directory": {organization, "/O=Other/CN=x", "", "is not permitted"},
		"in another order":      {organization, "/CN=x/O=a", "", "is not permitted"},
		"in the domain":         {domain, "/CN=a.example.com", "email:a@example.com,URI:spiffe://example.com/a", ""},
		"CN as a host name":     {domain, "/CN=a.example.org", "", `CN "a.example.org" is not permitted`},
		"CN beside a DNS SAN":   {domain, "/CN=jane.doe", "DNS:example.com", ""},
		"email in a subdomain":  {domain, "/CN=x", "email:a@b.example.com", "is not permitted"},
		"URI in a subdomain":    {domain, "/CN=x", "URI:spiffe://b.example.com/a", "is not permitted"},
		"any purpose":           {func(c *x509.Certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageAny} }, "/CN=x", "", "do not include clientAuth"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			root, issuing := twoLevelCA(t, tt.root)
			s, err := loadChain(t, string(issuing.CertPEM)+string(root.CertPEM), string(issuing.KeyPEM))
			require.NoError(t, err)
			_, err = sign(s, opensslCSR(t, tt.subject, tt.sans))
			checkRefusal(t, err, tt.refusal)
		})
	}
}
