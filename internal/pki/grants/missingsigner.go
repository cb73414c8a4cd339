// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"context"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/endpoints/request"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const maxInvalidCertificates = 4096

// errMissingSigner is a 503, because the signer may be back soon, and a 401 or 403 would make the machine give up.
func errMissingSigner(name string) error {
	return apierrors.NewServiceUnavailable(
		fmt.Sprintf("the server does not run signer %q now; its administrator must check --signers-config", name))
}

// checkSignerRuns fails if a request depends on a signer that is not configured. A grant from a token needs it only to
// renew.
func (s *Service) checkSignerRuns(ctx context.Context, record *pkiv1alpha1.IssuedCertificate) error {
	info, ok := request.RequestInfoFrom(ctx)
	renews := ok && info.Verb == "create"
	needsSigner := record.Spec.SelfRenewal.Token == "" || renews
	if needsSigner && s.FindSigner(record.Spec.SignerName) == nil {
		return errMissingSigner(record.Spec.SignerName)
	}
	return nil
}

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
	case apierrors.IsUnauthorized(s.checkCertificate(certificate, record)), record.Spec.SelfRenewal == nil,
		s.FindSigner(record.Spec.SignerName) != nil:
		s.invalidCertificates.Add(id, nil)
		return nil
	}
	return errMissingSigner(record.Spec.SignerName)
}
