// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pki

import (
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/offlineroot"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// caFile returns the key and the chain of a CA whose certificate is valid from a day ago for a year, unless change
// says otherwise. Without a parent, it is a root.
func caFile(t *testing.T, key crypto.Signer, parent *certs.CA, change func(*x509.Certificate)) []byte {
	t.Helper()
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "First"}, IsCA: true, BasicConstraintsValid: true, KeyUsage: certs.RootKeyUsage,
		NotBefore: time.Now().Add(-day), NotAfter: time.Now().Add(365 * day),
	}
	change(template)
	issuer := certs.CA{Chain: []*x509.Certificate{template}, Signer: key}
	var rest []byte
	if parent != nil {
		issuer = *parent
		rest = userfile.EncodeCertificates(parent.Chain...)
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.Chain[0], key.Public(), issuer.Signer)
	require.NoError(t, err)
	block, err := certs.MarshalKey(key, certs.PKCS8)
	require.NoError(t, err)
	return slices.Concat(pem.EncodeToMemory(&block), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), rest)
}

func newCAKey(t *testing.T) crypto.Signer {
	t.Helper()
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	return key
}

func newParent(t *testing.T) *certs.CA {
	t.Helper()
	root, err := certs.NewRoot(certs.DefaultRoot("Root", time.Now().Add(-400*day), 1), newCAKey(t))
	require.NoError(t, err)
	return &root
}

func startWithCAFile(t *testing.T, content []byte, args ...string) (_ *restorableServer, replace func([]byte)) {
	t.Helper()
	file := writeFile(t, content)
	signers := corpSigners(t, fmt.Sprintf("certificateFile: %s, keyFile: %[1]s", file))
	s := startRestorableServer(t, append(args, signers)...)
	s.awaitKeys(t, "corp", active)
	return s, func(content []byte) { require.NoError(t, atomicfile.Write(file, content, 0o600)) }
}

func TestIntermediateGetsAnotherKeyIdentifier(t *testing.T) {
	t.Parallel()
	key, root, listeners := newCAKey(t), newParent(t), &acmeListeners{}
	s, replace := startWithCAFile(t, caFile(t, key, root, func(c *x509.Certificate) {
		c.SubjectKeyId = []byte("old")
		c.NotBefore = time.Now().Add(-300 * day)
		c.NotAfter = time.Now().Add(40 * day)
	}), append(listeners.flags(t), "--acme-serving-signer="+deviceSigner)...)
	spec := webCredential()
	spec.SignerName = deviceSigner
	account, _ := s.newAccount(t, listeners, spec)
	ordered := mustOrder(t, account)
	revoked, dir := s.enroll(t, webOrder()), t.TempDir()
	s.enrollMachine(t, dir+"/web")

	reissued := caFile(t, key, root, func(c *x509.Certificate) { c.SubjectKeyId = []byte("new") })
	replace(reissued)
	s.awaitOutput(t, "ca list", time.Now().Add(365*day).UTC().Format("2006-01"))
	s.succeeds(t, "certificate list --state=retired", "No certificates")
	s.mustRevoke(t, revoked.credential)
	if !onCRL(t, s.crls(t, "corp"), revoked.credential) {
		t.Error("the CRL lacks a certificate with the old identifier")
	}

	// OpenSSL matches a CRL by the identifier, so the machine must not keep its certificate.
	if !isDueNow(t, account, ordered) {
		t.Error("an ACME client is told to keep a certificate with the old identifier")
	}
	wantMessages(t, runOnMachine(t, "pinnace certificate renew "+dir+"/web"), "Renewed")
	offlineroot.OpenSSL(t, nil, "verify", "-crl_check", "-CRLfile", writeFile(t, s.crls(t, "corp")),
		"-CAfile", dir+"/web-ca.crt", "-untrusted", dir+"/web.crt", dir+"/web.crt")
	if output := runOnMachine(t, "pinnace certificate renew "+dir+"/web"); strings.Contains(output, "Renewed") {
		t.Errorf("the machine renews again: %s", output)
	}
}

func TestRestartChangesNoVerdictOnARoot(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	key := newCAKey(t)
	rename := func(c *x509.Certificate) { c.Subject.CommonName = "Second" }
	dropCRLs := func(c *x509.Certificate) { c.KeyUsage = x509.KeyUsageCertSign }
	s, replace := startWithCAFile(t, caFile(t, key, nil, func(*x509.Certificate) {}))
	m, bundle := s.enroll(t, webOrder()), s.trustBundle(t, deviceSigner)
	for _, test := range []struct {
		content []byte
		cause   string
	}{
		{caFile(t, key, nil, rename), "must keep its subject"},
		{caFile(t, key, nil, dropCRLs), "keyCertSign and cRLSign"},
		{caFile(t, key, newParent(t), rename), "must keep its subject"},
	} {
		replace(test.content)
		s.awaitOutput(t, "ca list", test.cause)
		s.kill(t)
		s.start(t)
		m = s.mustRenew(t, m)
		s.succeeds(t, "ca list", test.cause)
		require.NoError(t, ts.DiffError(string(bundle), string(s.trustBundle(t, deviceSigner))))
	}

	// The previous key is gone, so the server cannot go on with it.
	s.kill(t)
	replace(caFile(t, newCAKey(t), nil, dropCRLs))
	_, output := ts.RunFailing(t, slices.Concat([]string{"standalone", "--data-dir=" + s.dir, "--secure-port=0"}, s.args)...)
	wantMessages(t, output, "keyCertSign and cRLSign", "put the previous files back")

	replace(caFile(t, key, nil, func(c *x509.Certificate) { c.NotAfter = time.Now().Add(900 * day) }))
	s.start(t)
	s.awaitOutput(t, "ca list", time.Now().Add(900*day).UTC().Format("2006-01"))
	s.mustRenew(t, m)
}
