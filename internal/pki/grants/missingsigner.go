// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"context"
	"crypto/sha256"
	"crypto/x509"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

const maxInvalidCertificates = 4096

// explainUnknownIssuer returns a 503 error if a certificate's CA may only be missing from the configuration. It returns
// nil if the certificate is invalid in any case: it is not from this server, has ended, or its signer no longer has the
// CA key.
func (s *Service) explainUnknownIssuer(ctx context.Context, certificate *x509.Certificate) error {
	id := sha256.Sum256(certificate.Raw)
	if _, invalid := s.invalidCertificates.Get(id); invalid {
		return nil
	}
	if !s.unknownIssuerLookups.Allow() {
		return unavailable(errors.New("too many requests have certificates of unknown CAs"))
	}
	record, err := s.Records.Find(ctx, certificate)
	switch {
	case err != nil:
		return unavailable(err)
	case record == nil, record.Spec.SelfRenewal == nil, apierrors.IsUnauthorized(s.checkCertificate(certificate, record)),
		s.FindSigner(record.Spec.SignerName) != nil:
		s.invalidCertificates.Add(id, nil)
		return nil
	}
	return s.check(s.State.Cached(), s.seriesFacts(certificate, record, true))
}
