// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing_test

import (
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/pki/signing"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

func forFuzzing(f *testing.F) *signing.Signers {
	f.Helper()
	return newSigners(f, asUpstream+`
- signerName: example.com/*
  authority: pinnace
  extensions: [1.2.3, 2.5.29.30, 2.5.29.31, 2.5.29.32]
  rules:
  - name: all
    expression: "csr.dnsNames.all(name, name != 'x') && csr.uris.all(uri, uri != 'x') && csr.subject.organizations.all(name, name != 'x')"
    messageExpression: "csr.dnsNames.join(', ')"
`, signing.Options{})
}

// checkSigned checks the invariant for any CSR: the signer either returns a *Refusal, or issues a non-CA certificate
// from its CA that passes API validation.
func checkSigned(t *testing.T, s *signing.Signers, csr *certificatesv1.CertificateSigningRequest) {
	t.Helper()
	content, err := s.Find(csr.Spec.SignerName).Sign(csr)
	if err != nil {
		if refusal := (*signing.Refusal)(nil); !errors.As(err, &refusal) || refusal.Message == "" {
			t.Errorf("error: %v, want a refusal", err)
		}
		return
	}
	signed, err := parse(content)
	require.NoError(t, err)
	ca := s.Authorities()[0].Certificate
	if len(signed) != 1 || signed[0].IsCA || signed[0].NotAfter.After(ca.NotAfter) || !signed[0].BasicConstraintsValid {
		t.Errorf("%d certificates: %+v", len(signed), signed[0])
	}
	if err := signed[0].CheckSignatureFrom(ca); err != nil {
		t.Error(err)
	}
	before := csr.DeepCopy()
	before.Spec.ExpirationSeconds = nil // the fuzzed value may be invalid
	after := before.DeepCopy()
	after.Status.Certificate = content
	if errs := (certificates.Validation{}).StatusUpdate(after, before); len(errs) > 0 {
		t.Errorf("the certificate fails API validation: %v", errs)
	}
}

func FuzzSign(f *testing.F) {
	files, err := filepath.Glob("../../../internal/testing/parity/testdata/corpus/fixtures/*.csr.pem")
	if err != nil || len(files) == 0 {
		f.Fatalf("no requests: %v", err)
	}
	for _, file := range files {
		content, err := os.ReadFile(file)
		require.NoError(f, err)
		f.Add(content, "client auth", int32(0))
	}
	s := forFuzzing(f)
	f.Fuzz(func(t *testing.T, request []byte, usage string, seconds int32) {
		for _, signerName := range []string{"example.com/robots", apiServerClient, kubeletClient, kubeletServing, legacyUnknown} {
			checkSigned(t, s, &certificatesv1.CertificateSigningRequest{
				Name: "x", ResourceVersion: "1",
				Spec: certificatesv1.CertificateSigningRequestSpec{
					Request: request, SignerName: signerName, Usages: []certificatesv1.KeyUsage{certificatesv1.KeyUsage(usage)}, ExpirationSeconds: &seconds,
				},
			})
		}
	})
}

// FuzzSignedRequest builds correctly signed requests from the fuzz input. Unlike the input of FuzzSign, they pass the signature
// check.
func FuzzSignedRequest(f *testing.F) {
	subject, err := asn1.Marshal(pkix.Name{CommonName: "a", Organization: []string{"b"}}.ToRDNSequence())
	require.NoError(f, err)
	names, err := asn1.Marshal([]asn1.RawValue{{Class: 2, Tag: 2, Bytes: []byte("a.example")}, {Class: 2, Tag: 7, Bytes: []byte{1, 2, 3, 4}}, {Class: 2, Tag: 6, Bytes: []byte("a:b")}})
	require.NoError(f, err)
	f.Add(subject, names, 17, names, true)
	f.Add(subject, names, 19, basicConstraints(f, true).Value, true)
	f.Add(subject, names, 30, []byte{48, 0}, false)
	f.Add([]byte{48, 0}, []byte{48, 0}, 15, []byte{3, 2, 5, 160}, false)
	f.Add([]byte{}, []byte{}, 31, []byte{}, true)
	s := forFuzzing(f)
	f.Fuzz(func(t *testing.T, subject, names []byte, id int, value []byte, critical bool) {
		if id < 0 {
			return
		}
		raw, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{RawSubject: subject, ExtraExtensions: []pkix.Extension{
			{Id: asn1.ObjectIdentifier{2, 5, 29, 17}, Value: names}, {Id: asn1.ObjectIdentifier{2, 5, 29, id}, Value: value, Critical: critical},
		}}, keys["ECDSA P-256"]())
		if err != nil {
			return
		}
		for _, signerName := range []string{"example.com/robots", apiServerClient, legacyUnknown} {
			checkSigned(t, s, &certificatesv1.CertificateSigningRequest{
				Name: "x", ResourceVersion: "1",
				Spec: certificatesv1.CertificateSigningRequestSpec{
					Request:    pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: raw}),
					SignerName: signerName, Usages: []certificatesv1.KeyUsage{certificatesv1.UsageClientAuth},
				},
			})
		}
	})
}
