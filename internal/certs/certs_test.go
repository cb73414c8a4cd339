// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"bytes"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

var now = time.Date(2030, time.January, 1, 0, 0, 0, 0, time.UTC)

func newRoot(t *testing.T, maxPathLen int) CA {
	t.Helper()
	key, err := GenerateKey()
	require.NoError(t, err)
	ca, err := NewRoot(DefaultRoot("web-ca", now, maxPathLen), key)
	require.NoError(t, err)
	return ca
}

func TestRootProfile(t *testing.T) {
	for _, maxPathLen := range []int{-1, 0, 1} {
		ca := newRoot(t, maxPathLen)
		c := ca.Certificate()
		require.NoError(t, c.CheckSignatureFrom(ca.Root()))
		if c.Subject.String() != "CN=web-ca" || !c.IsCA || c.MaxPathLen != maxPathLen || KeyTypeOf(c.PublicKey) != (KeyType{x509.ECDSA, 256}) {
			t.Errorf("got subject %s, CA:%t, path length %d (want %d), key %s", c.Subject, c.IsCA, c.MaxPathLen, maxPathLen, KeyTypeOf(c.PublicKey))
		}
		if !c.NotBefore.Equal(now.Add(-5*time.Minute)) || !ca.NotAfter().Equal(now.AddDate(0, 0, 3650)) {
			t.Errorf("valid from %s to %s, want 3650 days, backdated by 5 minutes", c.NotBefore, c.NotAfter)
		}
		if c.KeyUsage != x509.KeyUsageCertSign|x509.KeyUsageCRLSign|x509.KeyUsageDigitalSignature || len(c.SubjectKeyId) != 20 || len(c.Extensions) != 3 {
			t.Errorf("got key usage %b, key identifier %x and %d extensions", c.KeyUsage, c.SubjectKeyId, len(c.Extensions))
		}
		if bits := c.SerialNumber.BitLen(); bits < 64 || bits > 128 {
			t.Errorf("the serial number has %d bits, want about 128", bits)
		}
	}
}

type failingSigner struct{ crypto.Signer }

func (failingSigner) Sign(io.Reader, []byte, crypto.SignerOpts) ([]byte, error) {
	return nil, errors.New("signing failed")
}

func TestIssue(t *testing.T) {
	ca, public := newRoot(t, 0), newRoot(t, 0).Signer.Public()
	leaf, err := ca.Issue(&x509.Certificate{NotAfter: now.AddDate(20, 0, 0)}, public, nil)
	require.NoError(t, err)
	require.NoError(t, leaf.CheckSignatureFrom(ca.Certificate()))
	if !leaf.NotAfter.Equal(ca.NotAfter()) || leaf.IsCA || !leaf.BasicConstraintsValid || !bytes.Equal(leaf.AuthorityKeyId, ca.Certificate().SubjectKeyId) {
		t.Errorf("got %+v, want a leaf that identifies its CA and expires with it", leaf)
	}

	extension := pkix.Extension{Id: []int{1, 2, 3}}
	_, parseErr := ca.Issue(&x509.Certificate{ExtraExtensions: []pkix.Extension{extension, extension}}, public, nil)
	_, signErr := NewRoot(RootConfig{}, failingSigner{ca.Signer})
	_, serialErr := NewRoot(RootConfig{Random: strings.NewReader("")}, ca.Signer)
	_, curveErr := KeyType{x509.ECDSA, 255}.Generate()
	_, algorithmErr := KeyTypeOf(nil).Generate()
	_, encodeErr := EncodeKey(failingSigner{}, PKCS8)
	for want, err := range map[string]error{
		"duplicate extension": parseErr, "signing failed": signErr, "serial number: EOF": serialErr,
		"unsupported key: ECDSA with 255 bits": curveErr, "unknown algorithm": algorithmErr, "unknown key type": encodeErr,
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got error %v, want %q", err, want)
		}
	}
}

func TestKeyTypesAndFormats(t *testing.T) {
	for keyType, prefixes := range map[KeyType][]string{
		{x509.ECDSA, 384}:   {PKCS8: "", SEC1: "EC ", Traditional: "EC "},
		{x509.RSA, 1024}:    {PKCS8: "", SEC1: "", Traditional: "RSA "}, // a short RSA key is faster to generate
		{x509.Ed25519, 256}: {PKCS8: "", SEC1: "", Traditional: ""},
	} {
		key, err := keyType.Generate()
		require.NoError(t, err)
		if got := KeyTypeOf(key.Public()); got != keyType {
			t.Errorf("generated %s, want %s", got, keyType)
		}
		ca, err := NewRoot(DefaultRoot("web-ca", now, 0), key)
		require.NoError(t, err)
		for format, prefix := range prefixes {
			encoded, err := EncodeKey(key, KeyFormat(format))
			require.NoError(t, err)
			if want := "-----BEGIN " + prefix + "PRIVATE KEY-----"; !bytes.HasPrefix(encoded, []byte(want)) {
				t.Errorf("%s in format %d starts with %.32s, want %s", keyType, format, encoded, want)
			}
			_, err = tls.X509KeyPair(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Root().Raw}), encoded)
			require.NoError(t, err)
		}
	}
}
