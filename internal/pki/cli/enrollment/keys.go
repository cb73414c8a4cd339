// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"fmt"
	"slices"
	"strings"
)

// KeyType is a key algorithm and size. The zero value means the existing key's type, or else ECDSA P-256. It implements pflag.Value.
type KeyType string

// KeyTypes returns the types that a user can choose.
func KeyTypes() []string {
	return []string{"ecdsa-p256", "ecdsa-p384", "ecdsa-p521", "rsa-2048", "rsa-3072", "rsa-4096", "ed25519"}
}

// Set implements pflag.Value.
func (t *KeyType) Set(text string) error {
	if !slices.Contains(KeyTypes(), strings.ToLower(text)) {
		return fmt.Errorf("must be one of %s", strings.Join(KeyTypes(), ", "))
	}
	*t = KeyType(strings.ToLower(text))
	return nil
}

// String implements pflag.Value.
func (t *KeyType) String() string { return string(*t) }

// Type implements pflag.Value.
func (*KeyType) Type() string { return "string" }

func generateKey(keyType KeyType) (crypto.Signer, error) {
	switch keyType {
	case "", "ecdsa-p256":
		return ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	case "ecdsa-p384":
		return ecdsa.GenerateKey(elliptic.P384(), rand.Reader)
	case "ecdsa-p521":
		return ecdsa.GenerateKey(elliptic.P521(), rand.Reader)
	case "ed25519":
		_, key, err := ed25519.GenerateKey(rand.Reader)
		return key, err
	}
	var bits int
	if _, err := fmt.Sscanf(string(keyType), "rsa-%d", &bits); err != nil {
		return nil, fmt.Errorf("cannot generate a key of type %s: set --key-type", keyType)
	}
	return rsa.GenerateKey(rand.Reader, bits)
}

func keyTypeOf(key crypto.PublicKey) KeyType {
	switch key := key.(type) {
	case *ecdsa.PublicKey:
		return KeyType(fmt.Sprintf("ecdsa-p%d", key.Params().BitSize))
	case *rsa.PublicKey:
		return KeyType(fmt.Sprintf("rsa-%d", key.N.BitLen()))
	case ed25519.PublicKey:
		return "ed25519"
	}
	return "unknown"
}
