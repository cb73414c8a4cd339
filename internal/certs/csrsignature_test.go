// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"slices"
	"testing"
)

func newRequest(t *testing.T) *x509.CertificateRequest {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: pkix.Name{CommonName: "ada"}}, key)
	if err != nil {
		t.Fatal(err)
	}
	request, err := x509.ParseCertificateRequest(der)
	if err != nil {
		t.Fatal(err)
	}
	return request
}

func TestCacheAcceptsNoAlteredRequest(t *testing.T) {
	t.Parallel()
	original := newRequest(t)
	if err := RecheckCSRSignature(original); err != nil {
		t.Fatal(err)
	}
	rejected := 0
	for i := range original.Raw {
		der := slices.Clone(original.Raw)
		der[i] ^= 1
		altered, err := x509.ParseCertificateRequest(der)
		if err != nil || altered.CheckSignature() == nil {
			continue
		}
		// Recheck must also fail, which shows that Check did not cache the invalid request.
		if CheckCSRSignature(altered) == nil || RecheckCSRSignature(altered) == nil {
			t.Errorf("a request with byte %d altered was accepted", i)
		}
		rejected++
	}
	if rejected < len(original.Signature)/2 {
		t.Errorf("only %d altered requests could be parsed", rejected)
	}
}

func TestRecheckSkipsVerification(t *testing.T) {
	t.Parallel()
	request := newRequest(t)
	if err := CheckCSRSignature(request); err != nil {
		t.Fatal(err)
	}
	request.PublicKey = nil // makes any verification fail
	if err := RecheckCSRSignature(request); err != nil {
		t.Errorf("Recheck did not use the cached result: %v", err)
	}
	if CheckCSRSignature(request) == nil {
		t.Error("Check used the cached result instead of verifying the signature")
	}
}
