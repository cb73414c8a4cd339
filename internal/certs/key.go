// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"
)

// KeyType is an algorithm and a key size. The size is ignored when an Ed25519 key is generated.
type KeyType struct {
	Algorithm x509.PublicKeyAlgorithm
	Bits      int
}

// KeyTypeOf returns the type of a public key, or the zero KeyType if the algorithm is not supported.
func KeyTypeOf(public crypto.PublicKey) KeyType {
	switch public := public.(type) {
	case *rsa.PublicKey:
		return KeyType{x509.RSA, public.N.BitLen()}
	case *ecdsa.PublicKey:
		return KeyType{x509.ECDSA, public.Params().BitSize}
	case ed25519.PublicKey:
		return KeyType{x509.Ed25519, 8 * ed25519.PublicKeySize}
	}
	return KeyType{}
}

// KeyTypeNames returns the names that ParseKeyType accepts.
func KeyTypeNames() []string {
	return []string{"ecdsa-p256", "ecdsa-p384", "ecdsa-p521", "rsa-2048", "rsa-3072", "rsa-4096", "ed25519"}
}

// ParseKeyType returns the type with one of the KeyTypeNames, or an RSA type of any size.
func ParseKeyType(name string) (t KeyType, ok bool) {
	if _, err := fmt.Sscanf(name, "rsa-%d", &t.Bits); err == nil {
		return KeyType{x509.RSA, t.Bits}, true
	}
	if _, err := fmt.Sscanf(name, "ecdsa-p%d", &t.Bits); err == nil {
		return KeyType{x509.ECDSA, t.Bits}, slices.Contains(KeyTypeNames(), name)
	}
	return KeyType{x509.Ed25519, 8 * ed25519.PublicKeySize}, name == "ed25519"
}

// String describes the type in an error message.
func (t KeyType) String() string {
	if t.Algorithm == x509.UnknownPublicKeyAlgorithm {
		return "of an unknown algorithm"
	}
	return fmt.Sprintf("%s with %d bits", t.Algorithm, t.Bits)
}

// Generate returns a new private key of this type.
func (t KeyType) Generate() (crypto.Signer, error) {
	switch t.Algorithm {
	case x509.RSA:
		return rsa.GenerateKey(rand.Reader, t.Bits)
	case x509.Ed25519:
		_, private, err := ed25519.GenerateKey(rand.Reader)
		return private, err
	case x509.ECDSA:
		for _, curve := range []elliptic.Curve{elliptic.P224(), elliptic.P256(), elliptic.P384(), elliptic.P521()} {
			if curve.Params().BitSize == t.Bits {
				return ecdsa.GenerateKey(curve, rand.Reader)
			}
		}
	}
	return nil, fmt.Errorf("unsupported key: %s", t)
}

// GenerateKey returns a new private key of the default type, ECDSA P-256.
func GenerateKey() (crypto.Signer, error) { return KeyType{x509.ECDSA, 256}.Generate() }

// KeyFormat is an encoding of private keys.
type KeyFormat int

const (
	// PKCS8 encodes every key as PKCS #8.
	PKCS8 KeyFormat = iota
	// SEC1 encodes ECDSA keys as SEC 1, and other keys as PKCS #8.
	SEC1
	// Traditional is like SEC1, but encodes RSA keys as PKCS #1, as "openssl pkey -traditional" does.
	Traditional
)

// MarshalKey returns the PEM type and the DER encoding of a private key.
func MarshalKey(key crypto.Signer, format KeyFormat) (pem.Block, error) {
	if key, ok := key.(*ExternalKey); ok {
		reference, err := key.marshal()
		return pem.Block{Type: ExternalKeyLabel, Bytes: reference}, err
	}
	if key, ok := key.(*ecdsa.PrivateKey); ok && format != PKCS8 {
		der, err := x509.MarshalECPrivateKey(key)
		return pem.Block{Type: "EC PRIVATE KEY", Bytes: der}, err
	}
	if key, ok := key.(*rsa.PrivateKey); ok && format == Traditional {
		return pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)}, nil
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	return pem.Block{Type: "PRIVATE KEY", Bytes: der}, err
}

// EncodeKey returns a private key as PEM.
func EncodeKey(key crypto.Signer, format KeyFormat) ([]byte, error) {
	block, err := MarshalKey(key, format)
	if err != nil {
		return nil, err
	}
	return pem.EncodeToMemory(&block), nil
}
