// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"crypto/x509"
	"fmt"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
)

// algorithmOf returns the name of a key's algorithm in the signers configuration, or "" if it is not supported.
func algorithmOf(key certs.KeyType) signers.KeyAlgorithm {
	if key.Algorithm == x509.UnknownPublicKeyAlgorithm {
		return ""
	}
	return signers.KeyAlgorithm(key.Algorithm.String())
}

func configuredKeyType(config signers.Authority) certs.KeyType {
	switch config.KeyAlgorithm {
	case signers.RSA:
		return certs.KeyType{Algorithm: x509.RSA, Bits: config.KeySize}
	case signers.ECDSA:
		return certs.KeyType{Algorithm: x509.ECDSA, Bits: config.KeySize}
	case signers.Ed25519:
		return certs.KeyType{Algorithm: x509.Ed25519, Bits: 256}
	}
	return certs.KeyType{}
}

func isAllowed(key certs.KeyType, allowed []signers.Key) bool {
	return slices.ContainsFunc(allowed, func(entry signers.Key) bool {
		sizeAllowed := entry.MinSize <= key.Bits && key.Bits <= entry.MaxSize
		return algorithmOf(key) == entry.Algorithm && (entry.Algorithm == signers.Ed25519 || sizeAllowed)
	})
}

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
