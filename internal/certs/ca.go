// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package certs has the X.509 basics: it generates and encodes keys and root certificates, derives the identifiers of certificates
// and keys, and verifies the signatures of CSRs. A test ensures that no other non-test package generates or encodes keys.
package certs

import (
	"bytes"
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"io"
	"math/big"
	"slices"
	"time"
)

// These constants define a generated root CA. keyring.Ring.IsGenerated recognizes stored CAs by these values, so changing a value
// stops the rotation of existing CAs.
const (
	RootLifetime = 10 * 365 * 24 * time.Hour
	RootKeyUsage = x509.KeyUsageCertSign | x509.KeyUsageCRLSign | x509.KeyUsageDigitalSignature
	// Backdate is subtracted from notBefore to allow for clock skew.
	Backdate = 5 * time.Minute
)

// CA is the certificate chain and private key of a certificate authority.
type CA struct {
	// Chain is the CA's certificate, followed by its issuers.
	Chain  []*x509.Certificate
	Signer crypto.Signer
}

// Certificate returns the CA's own certificate.
func (ca CA) Certificate() *x509.Certificate { return ca.Chain[0] }

// Root returns the certificate that clients must trust.
func (ca CA) Root() *x509.Certificate { return ca.Chain[len(ca.Chain)-1] }

// IsIntermediate reports whether another CA has issued the CA's certificate.
func (ca CA) IsIntermediate() bool {
	return len(ca.Chain) > 1 || !bytes.Equal(ca.Certificate().RawSubject, ca.Certificate().RawIssuer)
}

// Equal reports whether two CAs have the same chain, and keep the key in the same place.
func (ca CA) Equal(other CA) bool {
	a, b := ca.External(), other.External()
	return slices.EqualFunc(ca.Chain, other.Chain, (*x509.Certificate).Equal) &&
		(a == b || (a != nil && b != nil && a.Program == b.Program && a.Name == b.Name))
}

// ID identifies the CA's key.
func (ca CA) ID() string { return KeyID(ca.Certificate()) }

// NotAfter returns the earliest expiry in the chain.
func (ca CA) NotAfter() time.Time {
	return slices.MinFunc(ca.Chain, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }).NotAfter
}

// PrivateKeyPEM returns the private key in PKCS #8 form.
func (ca CA) PrivateKeyPEM() ([]byte, error) { return EncodeKey(ca.Signer, PKCS8) }

// Sign signs template exactly as it is given.
func (ca CA) Sign(template *x509.Certificate, public crypto.PublicKey) (*x509.Certificate, error) {
	der, err := x509.CreateCertificate(rand.Reader, template, ca.Certificate(), public, ca.Signer)
	if err != nil {
		return nil, err
	}
	return x509.ParseCertificate(der)
}

// Issue signs a certificate template after adding a serial number, a subject key identifier and basic constraints. It caps
// notAfter at the expiry of the CA's certificate. The random argument is the source of the serial number; nil means crypto/rand.
func (ca CA) Issue(template *x509.Certificate, public crypto.PublicKey, random io.Reader) (_ *x509.Certificate, err error) {
	if template.SerialNumber, err = NewSerialNumber(random); err != nil {
		return nil, err
	}
	if template.SubjectKeyId, err = SubjectKeyID(public); err != nil {
		return nil, err
	}
	if limit := ca.Certificate().NotAfter; limit.Before(template.NotAfter) {
		template.NotAfter = limit
	}
	template.BasicConstraintsValid = true
	return ca.Sign(template, public)
}

// RootConfig describes a self-signed CA.
type RootConfig struct {
	CommonName          string
	NotBefore, NotAfter time.Time
	// MaxPathLen is the number of intermediate CAs allowed below the root. -1 means no limit.
	MaxPathLen int
	// Random is the source of the serial number. nil means crypto/rand.
	Random io.Reader
}

// DefaultRoot describes a root that is valid for RootLifetime from now.
func DefaultRoot(commonName string, now time.Time, maxPathLen int) RootConfig {
	return RootConfig{CommonName: commonName, NotBefore: now.Add(-Backdate), NotAfter: now.Add(RootLifetime), MaxPathLen: maxPathLen}
}

// NewRoot returns a self-signed CA for key.
func NewRoot(config RootConfig, key crypto.Signer) (CA, error) {
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: config.CommonName},
		NotBefore: config.NotBefore, NotAfter: config.NotAfter,
		KeyUsage: RootKeyUsage,
		IsCA:     true, MaxPathLen: config.MaxPathLen, MaxPathLenZero: config.MaxPathLen == 0,
	}
	certificate, err := CA{Chain: []*x509.Certificate{template}, Signer: key}.Issue(template, key.Public(), config.Random)
	if err != nil {
		return CA{}, err
	}
	return CA{Chain: []*x509.Certificate{certificate}, Signer: key}, nil
}

// NewSerialNumber returns a random positive number of up to 128 bits (RFC 5280, 4.1.2.2 allows 160). If random is nil, it
// uses crypto/rand.
func NewSerialNumber(random io.Reader) (*big.Int, error) {
	if random == nil {
		random = rand.Reader
	}
	limit := new(big.Int).Lsh(big.NewInt(1), 128)
	n, err := rand.Int(random, limit.Sub(limit, big.NewInt(1)))
	if err != nil {
		return nil, fmt.Errorf("serial number: %w", err)
	}
	return n.Add(n, big.NewInt(1)), nil
}
