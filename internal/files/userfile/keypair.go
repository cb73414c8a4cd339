// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"crypto/x509"
	"fmt"
	"slices"

	"github.com/pinnace-io/pinnace/internal/certs"
)

// KeyPair is a TLS certificate chain and its private key, both as canonical PEM. The leaf certificate comes first.
type KeyPair struct {
	Cert, Key []byte
	Leaf      *x509.Certificate
	Warnings  Warnings
}

// ReadKeyPair reads a certificate file and a key file, which may be the same file.
func ReadKeyPair(certFile, keyFile string) (KeyPair, error) {
	cert, err := ReadCredential(certFile)
	if err != nil {
		return KeyPair{}, err
	}
	key, err := ReadCredential(keyFile)
	if err != nil {
		return KeyPair{}, err
	}
	return ParseKeyPair(certFile, cert, keyFile, key)
}

// ParseKeyPair parses a PEM certificate chain and private key. certName and keyName identify the inputs in error messages.
func ParseKeyPair(certName string, cert []byte, keyName string, key []byte) (KeyPair, error) {
	certificates, warnings, err := Certificates(cert)
	if err != nil {
		return KeyPair{}, fmt.Errorf("%s: %w", certName, err)
	}
	signer, keyWarnings, err := PrivateKey(key)
	if err != nil {
		return KeyPair{}, fmt.Errorf("%s: %w", keyName, err)
	}
	for _, warning := range keyWarnings {
		warnings = append(warnings, keyName+": "+warning)
	}
	// Reorder the certificates only if the first one does not match the key. Otherwise keep the order of the file, because it may
	// offer clients several paths to a root.
	if !matches(signer, certificates[0].PublicKey) {
		chain, others, err := OrderChain(certificates, signer)
		if err != nil {
			return KeyPair{}, fmt.Errorf("%s: %w in %s", keyName, err, certName)
		}
		certificates = slices.Concat(chain, others)
	}
	keyPEM, err := certs.EncodeKey(signer, certs.PKCS8)
	if err != nil {
		return KeyPair{}, fmt.Errorf("%s: %w", keyName, err)
	}
	return KeyPair{Cert: EncodeCertificates(certificates...), Key: keyPEM, Leaf: certificates[0], Warnings: warnings}, nil
}
