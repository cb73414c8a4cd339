// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"bytes"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/printable"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// post calls a subresource of the CA "web", such as "csr?newKey=true".
func (f *fixture) post(t *testing.T, target string, body []byte) ([]byte, error) {
	subresource, _, _ := strings.Cut(target, "?")
	endpoint := Intermediates{Catalog: f.Catalog, Store: f, Clock: f.clock}.Subresources()[subresource].(pemEndpoint)
	return endpoint.respond(t.Context(), "web", httptest.NewRequest(http.MethodPost, "/"+target, bytes.NewReader(body)))
}

// certify requests a CSR, and returns a function that issues certificates for it.
func (f *fixture) certify(t *testing.T, root certs.CA, query string) func(edit func(*x509.Certificate)) []byte {
	t.Helper()
	response, err := f.post(t, "csr?"+query, nil)
	require.NoError(t, err)
	block, _ := pem.Decode(response)
	csr, err := x509.ParseCertificateRequest(block.Bytes)
	require.NoError(t, err)
	return func(edit func(*x509.Certificate)) []byte {
		template := &x509.Certificate{
			RawSubject: csr.RawSubject, IsCA: true, KeyUsage: certs.RootKeyUsage, NotBefore: begin, NotAfter: begin.Add(100 * day),
		}
		edit(template)
		certificate, err := root.Issue(template, csr.PublicKey, nil)
		require.NoError(t, err)
		return userfile.EncodeCertificates(root.Root(), certificate)
	}
}

func unchanged(*x509.Certificate) {}

func TestImportedKeysPassThroughTheRing(t *testing.T) {
	f, root := newFixture(t), newRing(t, "root", nil).Active().CA
	wantPhases := func(elapsed time.Duration, want ...pkiv1alpha1.KeyPhase) {
		t.Helper()
		f.reconcileAt(t, elapsed)
		f.wantPublished(t, want...)
	}
	f.setSpec(t, "web", pkiv1alpha1.CertificateAuthoritySpec{RotateKeyID: f.rings["web"].Active().ID()})
	wantPhases(0, "Active", "Pending")

	// The imported key takes the place of the generated one, and waits until its certificate is valid.
	issue := f.certify(t, root, "subject=CN=Issuing&keyType=ed25519")
	_, err := f.post(t, "import?publishFor=1h", issue(func(c *x509.Certificate) { c.NotBefore = begin.Add(2 * time.Hour) }))
	require.NoError(t, err)
	wantPhases(0, "Active", "Pending")
	wantPhases(90*time.Minute, "Active", "Pending")
	wantPhases(2*time.Hour, "Retiring", "Active")

	_, err = f.post(t, "import", issue(func(c *x509.Certificate) { c.NotAfter = begin.Add(200 * day) }))
	require.NoError(t, err)
	if got := f.rings["web"].Active().NotAfter(); !got.Equal(begin.Add(200 * day)) {
		t.Errorf("the key expires at %s after its renewal", got)
	}
	if _, err = f.post(t, "import", issue(func(c *x509.Certificate) { c.RawSubject = root.Root().RawSubject })); !apierrors.IsBadRequest(err) {
		t.Errorf("importing another subject for the Active key returned %v", err)
	}

	// A leak of the previous key spares the Active one, but not the sharing key.
	before := f.rings["web"]
	f.setSpec(t, "web", pkiv1alpha1.CertificateAuthoritySpec{ReplaceKeyIDs: []string{before.Keys[0].ID()}})
	wantPhases(3*time.Hour, "Active")
	if after := f.rings["web"]; after.Active().ID() != before.Active().ID() || bytes.Equal(after.SharingKey, before.SharingKey) {
		t.Error("want the same Active key, and a new sharing key")
	}

	// The successor of an expired key does not wait for a day.
	wantPhases(201*day, "Active")
	_, err = f.post(t, "import", f.certify(t, root, "")(func(c *x509.Certificate) { c.NotAfter = begin.Add(400 * day) }))
	require.NoError(t, err)
	wantPhases(201*day, "Active", "Pending")
	wantPhases(201*day+time.Minute, "Retiring", "Active")
}

func TestSubresourcesRefuseBadRequests(t *testing.T) {
	f, root := newFixture(t), newRing(t, "root", nil).Active().CA
	discarded := f.certify(t, root, "")(unchanged)
	issue := f.certify(t, root, "newKey=true")
	good, revision := issue(unchanged), f.rings["web"].Revision
	for _, test := range []struct {
		target string
		body   []byte
		want   string
	}{
		{"csr?dryRun=All", nil, `parameter "dryRun"`},
		{"csr?keyType=rsa-512", nil, "keyType must be"},
		{"csr?keyType=ed25519", nil, "still waits for its certificate"},
		{"csr?subject=x", nil, "invalid subject"},
		{"import?publishFor=-1s", good, "not negative"},
		{"import?publishFor=2400h", good, "before it would start to sign"},
		{"import", nil, "no PEM certificate"},
		{"import", make([]byte, maxImportBytes+1), "the limit is"},
		{"import", bytes.Repeat(good, maxImportCertificates), "at most 20"},
		{"import", discarded, "wrong key"},
		{"import", bytes.TrimPrefix(good, userfile.EncodeCertificates(root.Root())), "broken chain"},
		{"import", issue(func(c *x509.Certificate) { c.IsCA = false }), "is a leaf"},
		{"import", issue(func(c *x509.Certificate) { c.NotAfter = begin }), "expired at"},
	} {
		if _, err := f.post(t, test.target, test.body); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: got %v, want %q", test.target, err, test.want)
		}
	}
	if got := f.rings["web"].Revision; got != revision {
		t.Errorf("the ring has changed from revision %d to %d", revision, got)
	}
}

func TestWithFiles(t *testing.T) {
	root := newRing(t, "root", nil).Active().CA
	a := Authority{Ring: newRing(t, "first", &root)}
	first, second := a.Ring.Active().CA, newRing(t, "second", &root).Active().CA
	withoutRoot := certs.CA{Chain: second.Chain[:1], Signer: second.Signer}
	for _, step := range []struct {
		name      string
		files     certs.CA
		atStartup bool
		revision  int64
		active    certs.CA
	}{
		{"unchanged", first, true, 0, first},
		{"a new key", withoutRoot, true, 1, second},
		{"the same files", withoutRoot, true, 1, second},
		{"an outdated replica", first, true, 1, second},
		{"a rollback", first, false, 2, first},
	} {
		a.Ring = a.WithFiles(step.files, step.atStartup, begin)
		if a.Ring.Revision != step.revision || !a.Ring.Active().Equal(step.active) {
			t.Fatalf("%s: %s signs in revision %d", step.name, a.Ring.Active().Certificate().Subject, a.Ring.Revision)
		}
	}
	a.Ring = a.Ring.Without(second.ID())
	var phases []keyring.Phase
	for _, key := range a.WithFiles(second, false, begin).Keys {
		phases = append(phases, key.Phase)
	}
	if diff := cmp.Diff([]keyring.Phase{keyring.Active}, phases); diff != "" {
		t.Errorf("a retired key is back (-want +got):\n%s", diff)
	}
}

func TestAnotherKeyIdentifierWaitsUntilTheCertificateIsDue(t *testing.T) {
	root, key := newRing(t, "root", nil).Active().CA, newRing(t, "unused", nil).Active().Signer
	certify := func(identifier string, lifetime time.Duration) keyring.Key {
		template := &x509.Certificate{
			Subject: pkix.Name{CommonName: "Issuing"}, SubjectKeyId: []byte(identifier), IsCA: true, BasicConstraintsValid: true,
			KeyUsage: certs.RootKeyUsage, NotBefore: begin, NotAfter: begin.Add(lifetime),
		}
		der, err := x509.CreateCertificate(rand.Reader, template, root.Root(), key.Public(), root.Signer)
		require.NoError(t, err)
		certificate, err := x509.ParseCertificate(der)
		require.NoError(t, err)
		return keyring.Key{Chain: []*x509.Certificate{certificate, root.Root()}, Signer: key, Phase: keyring.Active}
	}
	a := Authority{Ring: keyring.Ring{Keys: []keyring.Key{certify("old", 100*day)}}}
	for elapsed, want := range map[time.Duration]bool{79 * day: false, 80 * day: true, 101 * day: true} {
		err := a.CheckChain(certify("new", 200*day), begin.Add(elapsed))
		if (err == nil) != want || (err != nil && !strings.Contains(err.Error(), printable.Time(begin.Add(80*day)))) {
			t.Errorf("after %s: got %v, want accepted=%t, or else the time of that", elapsed, err, want)
		}
	}
}
