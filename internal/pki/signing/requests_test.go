// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing_test

import (
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"net"
	"net/url"
	"path/filepath"
	"sync"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// keys are generated once, because RSA key generation is slow.
var keys = map[string]func() crypto.Signer{
	"RSA 1024":    cachedKey(x509.RSA, 1024),
	"RSA 2048":    cachedKey(x509.RSA, 2048),
	"ECDSA P-224": cachedKey(x509.ECDSA, 224),
	"ECDSA P-256": cachedKey(x509.ECDSA, 256),
	"ECDSA P-384": cachedKey(x509.ECDSA, 384),
	"ECDSA P-521": cachedKey(x509.ECDSA, 521),
	"Ed25519":     cachedKey(x509.Ed25519, 256),
}

func cachedKey(algorithm x509.PublicKeyAlgorithm, bits int) func() crypto.Signer {
	return sync.OnceValue(func() crypto.Signer {
		key, err := certs.KeyType{Algorithm: algorithm, Bits: bits}.Generate()
		if err != nil {
			panic(err)
		}
		return key
	})
}

// request describes a CSR. The zero value requests a client certificate from example.com/robots.
type request struct {
	signerName string
	subject    pkix.Name
	dnsNames   []string
	ips        []string
	uris       []string
	emails     []string
	extensions []pkix.Extension
	usages     []certificatesv1.KeyUsage
	seconds    int32
	key        string
	username   string
	groups     []string
	extra      map[string]certificatesv1.ExtraValue
}

func (r request) csr(t testing.TB) *certificatesv1.CertificateSigningRequest {
	t.Helper()
	if r.key == "" {
		r.key = "ECDSA P-256"
	}
	if r.signerName == "" {
		r.signerName = "example.com/robots"
	}
	if r.subject.String() == "" && !signers.IsKubernetes(r.signerName) && len(r.dnsNames) == 0 {
		r.subject.CommonName = "robot"
	}
	if r.usages == nil {
		r.usages = []certificatesv1.KeyUsage{certificatesv1.UsageClientAuth}
	}
	template := &x509.CertificateRequest{Subject: r.subject, DNSNames: r.dnsNames, EmailAddresses: r.emails, ExtraExtensions: r.extensions}
	for _, ip := range r.ips {
		template.IPAddresses = append(template.IPAddresses, net.ParseIP(ip))
	}
	for _, text := range r.uris {
		uri, err := url.Parse(text)
		require.NoError(t, err)
		template.URIs = append(template.URIs, uri)
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, template, keys[r.key]())
	require.NoError(t, err)
	csr := &certificatesv1.CertificateSigningRequest{
		Name: "x",
		Spec: certificatesv1.CertificateSigningRequestSpec{
			Request:    pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der}),
			SignerName: r.signerName, Usages: r.usages, Username: r.username, Groups: r.groups, Extra: r.extra,
		},
	}
	if r.seconds != 0 {
		csr.Spec.ExpirationSeconds = &r.seconds
	}
	return csr
}

func basicConstraints(t testing.TB, isCA bool) pkix.Extension {
	t.Helper()
	value, err := asn1.Marshal(struct {
		IsCA bool `asn1:"optional"`
	}{isCA})
	require.NoError(t, err)
	return pkix.Extension{Id: asn1.ObjectIdentifier{2, 5, 29, 19}, Critical: true, Value: value}
}

func ownCA(t testing.TB) servercerts.KeyPair {
	t.Helper()
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: "pinnace-ca", NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(10 * 365 * 24 * time.Hour)})
	require.NoError(t, err)
	return ca
}

// newSigners loads a signers configuration. Own and Dir default to a new CA and a temporary directory.
func newSigners(t testing.TB, text string, o signing.Options) *signing.Signers {
	t.Helper()
	config, err := signers.Read([]byte("apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\n" + text))
	require.NoError(t, err)
	if o.Own.Certificate == nil {
		o.Own = ownCA(t)
	}
	if o.Dir == "" {
		o.Dir = filepath.Join(t.TempDir(), "authorities")
	}
	s, err := signing.New(t.Context(), config, o)
	require.NoError(t, err)
	return s
}

func sign(s *signing.Signers, csr *certificatesv1.CertificateSigningRequest) ([]*x509.Certificate, error) {
	signer := s.Find(csr.Spec.SignerName)
	if signer == nil {
		return nil, errors.New("no signer for this signerName")
	}
	content, err := signer.Sign(csr)
	if err != nil {
		return nil, err
	}
	return parse(content)
}

func parse(content []byte) ([]*x509.Certificate, error) {
	var all []*x509.Certificate
	for block, rest := pem.Decode(content); block != nil; block, rest = pem.Decode(rest) {
		certificate, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, err
		}
		all = append(all, certificate)
	}
	return all, nil
}

func der(t testing.TB, request []byte) []byte {
	t.Helper()
	block, _ := pem.Decode(request)
	if block == nil {
		t.Fatal("the input contains no PEM block")
	}
	return block.Bytes
}

func corruptSignature(t testing.TB, request []byte) []byte {
	t.Helper()
	content := der(t, request)
	content[len(content)-1] ^= 1
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: content})
}
