// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"

	"github.com/pinnace-io/pinnace/internal/certs"
)

// ecParameters is the label of the PEM block that "openssl ecparam" writes before a key. The parsers skip this block without a
// warning, because the key contains the same parameters.
const ecParameters = "EC PARAMETERS"

// PrivateKey returns the first private key in a PEM file, as OpenSSL and crypto/tls do. It accepts PKCS #8, PKCS #1 and SEC 1
// keys. The file may also hold certificates. Additional keys and other PEM blocks produce a warning.
func PrivateKey(content []byte) (crypto.Signer, Warnings, error) {
	blocks, err := decodePEM(content)
	if err != nil {
		return nil, nil, err
	}
	var key crypto.Signer
	var warnings Warnings
	for _, b := range blocks {
		switch {
		case b.isKey() && key == nil:
			if key, err = b.key(); err != nil {
				return nil, nil, fmt.Errorf("line %d: %w", b.line, err)
			}
		case !b.isCertificate() && b.label != ecParameters:
			warnings.Addf(b.line, "unused PEM block %q: expected a single private key", b.label)
		}
	}
	if key == nil {
		return nil, nil, notFound("private key", blocks)
	}
	return key, warnings, nil
}

func (b block) isKey() bool { return strings.HasSuffix(b.label, "PRIVATE KEY") }

func (b block) key() (crypto.Signer, error) {
	switch {
	case b.encrypted, b.label == "ENCRYPTED PRIVATE KEY":
		return nil, errors.New("private key is encrypted; decrypt it with openssl pkey -in FILE -out NEWFILE")
	case b.label == certs.ExternalKeyLabel:
		return certs.ParseExternalKey(b.der)
	case b.label == "DSA PRIVATE KEY":
		return nil, errors.New("DSA keys are not supported; use an RSA, ECDSA or Ed25519 key")
	case b.label == "OPENSSH PRIVATE KEY":
		return nil, errors.New("private key is in OpenSSH format; convert it with ssh-keygen -p -m PKCS8 -f FILE")
	}
	// Some tools write the wrong PEM label, so try every key format, as crypto/tls does.
	rsaKey, rsaErr := x509.ParsePKCS1PrivateKey(b.der)
	ecKey, ecErr := x509.ParseECPrivateKey(b.der)
	key, err := x509.ParsePKCS8PrivateKey(b.der)
	switch signer, canSign := key.(crypto.Signer); {
	case rsaErr == nil:
		return rsaKey, nil
	case ecErr == nil:
		return ecKey, nil
	case err == nil && canSign:
		return signer, nil
	case err == nil:
		err = errors.New("it cannot sign; use an RSA, ECDSA or Ed25519 key")
	case b.label == "RSA PRIVATE KEY":
		err = rsaErr
	case b.label == "EC PRIVATE KEY":
		err = ecErr
	}
	return nil, fmt.Errorf("invalid private key: %w", err)
}

func matches(key crypto.Signer, public crypto.PublicKey) bool {
	own, ok := key.Public().(interface{ Equal(crypto.PublicKey) bool })
	return ok && own.Equal(public)
}
