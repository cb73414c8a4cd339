// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package keyring

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// These match the first certificate of a generated CA.
const (
	lifetime = 10 * 365 * 24 * time.Hour
	backdate = 5 * time.Minute
	keyUsage = x509.KeyUsageCertSign | x509.KeyUsageCRLSign | x509.KeyUsageDigitalSignature
)

// IsGeneratedName reports whether a name is that of an authority's generated CA: "CN=<authority>-ca", followed by a
// number after the first rotation. Each key has its own name, because some clients choose the issuer by name alone.
func IsGeneratedName(name pkix.Name, authority string) bool {
	suffix, found := strings.CutPrefix(name.CommonName, authority+"-ca")
	if !found || len(name.Names) != 1 {
		return false
	}
	number, err := strconv.Atoi(suffix) // the hyphen reads as a minus sign
	return suffix == "" || err == nil && number < 0
}

// IsGenerated reports whether the server generated the Active key, as opposed to a user who put it in the same place.
// Earlier releases did not record that, so the certificate must match their profile exactly: a name alone proves nothing.
func (r Ring) IsGenerated(authority string) bool {
	certificate := r.Active().Certificate()
	const extensions = 3 // key usage, basic constraints and subject key identifier
	return len(r.Active().Chain) == 1 && bytes.Equal(certificate.RawSubject, certificate.RawIssuer) &&
		IsGeneratedName(certificate.Subject, authority) &&
		certificate.NotAfter.Sub(certificate.NotBefore) == lifetime+backdate &&
		certificate.KeyUsage == keyUsage && certificate.IsCA && len(certificate.SubjectKeyId) > 0 && len(certificate.Extensions) == extensions
}

// Replaced returns the next revision, which shares no secret with r: a new key signs, and no other is trusted.
func (r Ring) Replaced(authority string, now time.Time) (Ring, error) {
	next, err := r.Staged(authority, now)
	if err != nil {
		return Ring{}, err
	}
	key := next.Keys[len(next.Keys)-1]
	key.Phase = Active
	next.Keys, next.Former = []Key{key}, slices.Clone(r.Former)
	for _, old := range r.Keys {
		next.Former = append(next.Former, old.ID())
	}
	next.SharingEpoch, next.SharingKey = r.SharingEpoch+1, make([]byte, len(r.SharingKey))
	_, err = rand.Read(next.SharingKey)
	return next, err
}

// Staged returns the next revision, with a new Pending key that has the type and constraints of the Active one.
func (r Ring) Staged(authority string, now time.Time) (Ring, error) {
	current := r.Active().Certificate()
	signer, err := generateLike(current.PublicKey)
	if err != nil {
		return Ring{}, fmt.Errorf("generating a CA key: %w", err)
	}
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: fmt.Sprintf("%s-ca-%d", authority, len(r.Former)+len(r.Keys)+1)},
		NotBefore: now.Add(-backdate), NotAfter: now.Add(lifetime),
		KeyUsage:              keyUsage,
		BasicConstraintsValid: true, IsCA: true, MaxPathLen: current.MaxPathLen, MaxPathLenZero: current.MaxPathLenZero,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, signer.Public(), signer)
	if err != nil {
		return Ring{}, fmt.Errorf("creating a CA certificate: %w", err)
	}
	certificate, err := x509.ParseCertificate(der)
	if err != nil {
		return Ring{}, fmt.Errorf("creating a CA certificate: %w", err)
	}
	return r.With(Key{Chain: []*x509.Certificate{certificate}, Signer: signer, Phase: Pending}), nil
}

func generateLike(public crypto.PublicKey) (crypto.Signer, error) {
	switch public := public.(type) {
	case *ecdsa.PublicKey:
		return ecdsa.GenerateKey(public.Curve, rand.Reader)
	case *rsa.PublicKey:
		return rsa.GenerateKey(rand.Reader, public.N.BitLen())
	case ed25519.PublicKey:
		_, private, err := ed25519.GenerateKey(rand.Reader)
		return private, err
	}
	return nil, fmt.Errorf("unsupported key type %T", public)
}
