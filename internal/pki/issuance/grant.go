// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"context"
	"crypto/x509"

	certificatesv1 "k8s.io/api/certificates/v1"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/pki/signing"
)

// Grants finds the grant behind the credential of a request.
type Grants interface {
	// Find returns nil for an ordinary user.
	Find(ctx context.Context, request *pkiv1alpha1.CertificateIssuance) (Grant, error)
}

// Grant is an approval that was given before the request, to an enrollment token or to a certificate that renews itself. Its
// methods are called in order. API errors reach the client, and other errors become a 503.
type Grant interface {
	// Requester returns the user whom admission and the signer's rules see.
	Requester() pkiv1alpha1.Requester
	// Previous returns the response to an earlier copy of this request, which the client may not have received. If it is not nil,
	// it is returned again and nothing is signed.
	Previous() *pkiv1alpha1.CertificateIssuanceStatus
	// Check takes the place of approval. It may lower spec.expirationSeconds.
	Check(ctx context.Context, spec *certificatesv1.CertificateSigningRequestSpec, signer *signing.Signer) error
	// Complete checks the signed certificate, and sets spec.selfRenewal in its record. It also runs in a dry run.
	Complete(ctx context.Context, certificate *x509.Certificate, record *pkiv1alpha1.IssuedCertificate) error
	// Commit is called once the record is stored and the revocations are confirmed. If it fails, the record is deleted and the
	// client gets no certificate.
	Commit(ctx context.Context, record *pkiv1alpha1.IssuedCertificate) error
}
