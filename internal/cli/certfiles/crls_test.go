// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type testCA struct {
	*x509.Certificate
	t   *testing.T
	key crypto.Signer
}

// newTestCA returns a root if parent is nil.
func newTestCA(t *testing.T, name string, parent *testCA) *testCA {
	t.Helper()
	key, err := certs.GenerateKey()
	require.NoError(t, err)
	ca := &testCA{t: t, key: key, Certificate: &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
	}}
	if parent == nil {
		parent = ca
	}
	der, err := x509.CreateCertificate(rand.Reader, ca.Certificate, parent.Certificate, key.Public(), parent.key)
	require.NoError(t, err)
	ca.Certificate, err = x509.ParseCertificate(der)
	require.NoError(t, err)
	return ca
}

// crl returns a CRL with a lifetime of 24 hours.
func (ca *testCA) crl(number int64, age time.Duration, serials ...int64) *x509.RevocationList {
	ca.t.Helper()
	signed := time.Now().Add(-age)
	template := &x509.RevocationList{Number: big.NewInt(number), ThisUpdate: signed, NextUpdate: signed.Add(24 * time.Hour)}
	for _, serial := range serials {
		template.RevokedCertificateEntries = append(template.RevokedCertificateEntries, x509.RevocationListEntry{SerialNumber: big.NewInt(serial), RevocationTime: signed})
	}
	der, err := x509.CreateRevocationList(rand.Reader, template, ca.Certificate, ca.key)
	require.NoError(ca.t, err)
	crl, err := x509.ParseRevocationList(der)
	require.NoError(ca.t, err)
	return crl
}

func encodeCRLs(crls []*x509.RevocationList) (content []byte) {
	for _, crl := range crls {
		content = append(content, pem.EncodeToMemory(&pem.Block{Type: crlBlockType, Bytes: crl.Raw})...)
	}
	return content
}

func TestUpdatePeers(t *testing.T) {
	t.Parallel()
	type crls = []*x509.RevocationList
	type cas = []*x509.Certificate
	a, b, otherKey := newTestCA(t, "a", nil), newTestCA(t, "b", nil), newTestCA(t, "a", nil)
	staff, onlyA, both := newTestCA(t, "staff", a), cas{a.Certificate}, cas{a.Certificate, b.Certificate}
	const hour = time.Hour
	for name, test := range map[string]struct {
		storedRoots, roots cas
		stored, served     crls
		firstUse           bool
		// want lists the issuer and number of each CRL afterwards, and the updated files.
		want, wantMessage string
	}{
		"missing files":      {roots: both, served: crls{a.crl(1, 0), b.crl(2, 0)}, firstUse: true, want: "a1 b2 .crl .crt"},
		"only signed again":  {onlyA, onlyA, crls{a.crl(1, 5*hour, 5)}, crls{a.crl(2, 0, 5)}, false, "a1", ""},
		"a quarter is over":  {onlyA, onlyA, crls{a.crl(1, 7*hour, 5)}, crls{a.crl(2, 0, 5)}, false, "a2 .crl", ""},
		"a revocation":       {onlyA, onlyA, crls{a.crl(1, 0, 5)}, crls{a.crl(2, 0, 5, 6)}, false, "a2 .crl", ""},
		"an older CRL":       {onlyA, onlyA, crls{a.crl(2, 9*hour, 5)}, crls{a.crl(1, 0)}, false, "a2", "the server's is older"},
		"older and newer":    {both, both, crls{a.crl(2, 0), b.crl(1, 0)}, crls{a.crl(1, 0), b.crl(2, 0, 5)}, false, "a2 b2 .crl", ""},
		"stored has expired": {onlyA, onlyA, crls{a.crl(9, 25*hour)}, crls{a.crl(1, 0)}, false, "a1 .crl", ""},
		"a new key":          {onlyA, both, crls{a.crl(1, 0)}, crls{a.crl(1, 0), b.crl(1, 0)}, false, "a1 b1 .crl .crt", ""},
		"a retired key":      {both, onlyA, crls{a.crl(1, 0), b.crl(1, 0)}, crls{a.crl(1, 0)}, false, "a1 .crl .crt", "removing CN=b"},
		"a wrong signature":  {onlyA, both, crls{a.crl(1, 0)}, crls{b.crl(1, 0), otherKey.crl(2, 0)}, false, "a1", "no trusted certificate verifies"},
		"served has expired": {onlyA, onlyA, crls{a.crl(1, 0)}, crls{a.crl(2, 25*hour, 5)}, false, "a1", "check the clocks"},
		"not yet valid":      {onlyA, onlyA, crls{a.crl(1, 0)}, crls{a.crl(2, -hour, 5)}, false, "a1", "check the clocks"},
		"foreign roots":      {both, onlyA, nil, crls{a.crl(1, 0)}, true, "", "would be overwritten"},
		"foreign CRLs":       {onlyA, onlyA, crls{b.crl(1, 0)}, crls{a.crl(1, 0)}, true, "b1", "would be overwritten"},

		"an unknown intermediate": {nil, onlyA, nil, crls{staff.crl(1, 0)}, true, "", "append its certificate"},
		"an added intermediate":   {cas{staff.Certificate}, onlyA, nil, crls{staff.crl(1, 0)}, true, "staff1 .crl .crt", "no valid CRL of CN=a"},
		"an added CRL of the root": {
			cas{a.Certificate, staff.Certificate}, onlyA, crls{a.crl(7, 9*hour), staff.crl(1, 0)}, crls{staff.crl(2, 0, 5)}, false, "staff2 a7 .crl", "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, message := Set(filepath.Join(t.TempDir(), "web")), ""
			if test.storedRoots != nil {
				write(t, s.PeerRoots(), userfile.EncodeCertificates(test.storedRoots...), 0o644)
				write(t, s.PeerCRL(), encodeCRLs(test.stored), 0o644)
			}
			if !test.firstUse {
				require.NoError(t, s.UpdateExtras(t.Context(), func(e *Extras) { e.PeerSigners = []string{"example.com/a"} }))
			}
			updated, err := s.UpdatePeers(t.Context(), CRLUpdate{
				CRLs: test.served, Roots: test.roots,
				Warn: func(format string, args ...any) { message += fmt.Sprintf(format, args...) },
			})
			if err != nil {
				message += err.Error()
			}
			var got []string
			content, _ := os.ReadFile(s.PeerCRL())
			stored, _ := parseCRLs(content)
			for _, crl := range stored {
				got = append(got, crl.Issuer.CommonName+crl.Number.String())
			}
			for _, path := range updated {
				got = append(got, filepath.Ext(path))
			}
			if diff := cmp.Diff(test.want, strings.Join(got, " ")); diff != "" {
				t.Errorf("CRLs and updates (-want +got):\n%s", diff)
			}
			if !strings.Contains(message, test.wantMessage) || (test.wantMessage == "" && message != "") {
				t.Errorf("got the message %q, want %q", message, test.wantMessage)
			}
		})
	}
}

func TestVersion1CRLIsKept(t *testing.T) {
	t.Parallel()
	root, s := newTestCA(t, "root", nil), Set(filepath.Join(t.TempDir(), "web"))
	staff := newTestCA(t, "staff", root)
	algorithm := pkix.AlgorithmIdentifier{Algorithm: asn1.ObjectIdentifier{1, 2, 840, 10045, 4, 3, 2}}
	signed := []any{algorithm, asn1.RawValue{FullBytes: root.RawSubject}, time.Now().UTC(), time.Now().Add(time.Hour).UTC()}
	der, err := asn1.Marshal([]any{signed, algorithm, asn1.BitString{}})
	require.NoError(t, err)
	version1, served := &x509.RevocationList{Raw: der}, staff.crl(1, 0)
	write(t, s.PeerCRL(), encodeCRLs([]*x509.RevocationList{version1}), 0o644)
	write(t, s.PeerRoots(), userfile.EncodeCertificates(staff.Certificate), 0o644)
	_, err = s.UpdatePeers(t.Context(), CRLUpdate{CRLs: []*x509.RevocationList{served}, Roots: []*x509.Certificate{root.Certificate}, Warn: t.Errorf})
	require.NoError(t, err)
	got, _ := os.ReadFile(s.PeerCRL())
	if diff := cmp.Diff(string(encodeCRLs([]*x509.RevocationList{served, version1})), string(got)); diff != "" {
		t.Errorf("CRLs (-want +got):\n%s", diff)
	}
}

func TestUpdateCRLUsesTheChain(t *testing.T) {
	t.Parallel()
	root, s := newTestCA(t, "root", nil), Set(filepath.Join(t.TempDir(), "web"))
	staff := newTestCA(t, "staff", root)
	update := CRLUpdate{CRLs: []*x509.RevocationList{staff.crl(1, 0)}, Roots: []*x509.Certificate{root.Certificate}, Warn: t.Logf}
	_, err := s.UpdateCRL(t.Context(), update)
	wantError(t, err, "no trusted certificate verifies")
	write(t, s.Certificate(), userfile.EncodeCertificates(staff.Certificate), 0o644)
	if updated, err := s.UpdateCRL(t.Context(), update); err != nil || len(updated) != 1 {
		t.Errorf("updated %q, want the CRL: %v", updated, err)
	}
}
