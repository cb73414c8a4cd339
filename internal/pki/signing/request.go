// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package signing

import (
	"crypto/x509"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/pkg/apis/certificates"
)

// parsedCSR is a CertificateSigningRequest after a signer's name policy has been applied.
type parsedCSR struct {
	spec     *certificatesv1.CertificateSigningRequestSpec
	request  *x509.CertificateRequest
	identity *identity
}

func parseRequest(csr *certificatesv1.CertificateSigningRequest) (*x509.CertificateRequest, error) {
	request, err := certificates.ParseRequest(csr.Spec.Request)
	if err != nil {
		return nil, refuse("parsing spec.request: %v", err)
	}
	return request, nil
}

func (s *Signer) read(csr *certificatesv1.CertificateSigningRequest, request *x509.CertificateRequest) (*parsedCSR, error) {
	id, err := s.names.identity(request)
	if err != nil {
		return nil, refuse("parsing spec.request: %v", err)
	}
	return &parsedCSR{spec: &csr.Spec, request: request, identity: id}, nil
}
