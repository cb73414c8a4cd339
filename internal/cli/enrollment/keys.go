// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"crypto"
	"crypto/x509"
	"fmt"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/internal/certs"
)

// KeyType is a key algorithm and size. The zero value selects the existing key's type, or ECDSA P-256 if there is no key.
type KeyType string

// KeyTypes returns the types that a user can choose.
func KeyTypes() []string { return certs.KeyTypeNames() }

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
	if keyType == "" {
		return certs.GenerateKey()
	}
	parsed, ok := certs.ParseKeyType(string(keyType))
	if !ok {
		return nil, fmt.Errorf("cannot generate a key of type %s: set --key-type", keyType)
	}
	return parsed.Generate()
}

func keyTypeOf(key crypto.PublicKey) KeyType {
	switch t := certs.KeyTypeOf(key); t.Algorithm {
	case x509.ECDSA:
		return KeyType(fmt.Sprintf("ecdsa-p%d", t.Bits))
	case x509.RSA:
		return KeyType(fmt.Sprintf("rsa-%d", t.Bits))
	case x509.Ed25519:
		return "ed25519"
	}
	return "unknown"
}
