// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"crypto/x509"
	"slices"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/certs"
)

// DryRun gives the same verdict as Issue without using the CA's key. Some checks need a signed certificate, so a key that is
// generated for this call signs it. No client accepts that certificate.
func (s *Signer) DryRun(csr *certificatesv1.CertificateSigningRequest) (Result, error) {
	standIn, err := s.authority.withStandInKey()
	if err != nil {
		return Result{}, err
	}
	return s.issue(csr, standIn)
}

func (a *authority) withStandInKey() (*authority, error) {
	key, err := certs.KeyType{Algorithm: x509.Ed25519}.Generate()
	if err != nil {
		return nil, err
	}
	standIn, certificate := *a, *a.Certificate()
	certificate.PublicKey, certificate.PublicKeyAlgorithm = key.Public(), x509.Ed25519
	standIn.CA = certs.CA{Chain: slices.Concat([]*x509.Certificate{&certificate}, a.Chain[1:]), Signer: key}
	return &standIn, nil
}
