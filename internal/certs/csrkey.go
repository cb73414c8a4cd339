// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"crypto/mldsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"fmt"
)

// CheckCSRKey returns an error that names the type of a request's key, unless that is supported. Call it before checking the
// signature, which fails for such a key even if it is valid.
func CheckCSRKey(request *x509.CertificateRequest) error {
	if KeyTypeOf(request.PublicKey) != (KeyType{}) {
		return nil
	}
	return fmt.Errorf("the key type %s is not supported; use ECDSA, RSA or Ed25519", keyAlgorithmName(request))
}

func keyAlgorithmName(request *x509.CertificateRequest) string {
	if key, ok := request.PublicKey.(*mldsa.PublicKey); ok {
		return key.Parameters().String()
	}
	if request.PublicKeyAlgorithm != x509.UnknownPublicKeyAlgorithm {
		return request.PublicKeyAlgorithm.String()
	}
	var info struct{ Algorithm pkix.AlgorithmIdentifier }
	_, _ = asn1.Unmarshal(request.RawSubjectPublicKeyInfo, &info) // parsing the request has checked it
	return fmt.Sprintf("with the OID %.100s", info.Algorithm.Algorithm)
}
