// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"fmt"
	"strings"

	"github.com/pinnace-io/pinnace/pkg/apis/signers"
)

// key is what there is to say of a public key.
type key struct {
	algorithm signers.KeyAlgorithm
	size      int // in bits
}

// keyOf describes a public key; one of an algorithm that nobody here signs for is the zero key.
func keyOf(public crypto.PublicKey) key {
	switch public := public.(type) {
	case *rsa.PublicKey:
		return key{signers.RSA, public.N.BitLen()}
	case *ecdsa.PublicKey:
		return key{signers.ECDSA, public.Curve.Params().BitSize}
	case ed25519.PublicKey:
		return key{signers.Ed25519, 8 * ed25519.PublicKeySize}
	}
	return key{}
}

func (k key) String() string {
	if k.algorithm == "" {
		return "of an unknown algorithm"
	}
	return fmt.Sprintf("%s with %d bits", k.algorithm, k.size)
}

// in reports whether k matches one of the allowed algorithms and sizes.
func (k key) in(allowed []signers.Key) bool {
	for _, entry := range allowed {
		if k.algorithm == entry.Algorithm && (k.algorithm == signers.Ed25519 || entry.MinSize <= k.size && k.size <= entry.MaxSize) {
			return true
		}
	}
	return false
}

// describe lists the allowed key types for an error message.
func describe(allowed []signers.Key) string {
	var words []string
	for _, entry := range allowed {
		switch {
		case entry.Algorithm == signers.Ed25519:
			words = append(words, string(entry.Algorithm))
		case entry.MinSize == entry.MaxSize:
			words = append(words, fmt.Sprintf("%s with %d bits", entry.Algorithm, entry.MinSize))
		default:
			words = append(words, fmt.Sprintf("%s with %d to %d bits", entry.Algorithm, entry.MinSize, entry.MaxSize))
		}
	}
	return strings.Join(words, ", ")
}

// generate makes a private key of a size that signers.Validate has let pass.
func (k key) generate() (crypto.Signer, error) {
	switch k.algorithm {
	case signers.RSA:
		return rsa.GenerateKey(rand.Reader, k.size)
	case signers.Ed25519:
		_, private, err := ed25519.GenerateKey(rand.Reader)
		return private, err
	case signers.ECDSA:
		for _, curve := range []elliptic.Curve{elliptic.P256(), elliptic.P384(), elliptic.P521()} {
			if curve.Params().BitSize == k.size {
				return ecdsa.GenerateKey(curve, rand.Reader)
			}
		}
	}
	return nil, fmt.Errorf("unsupported key: %s", k)
}
