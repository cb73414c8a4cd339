// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package issuance

import (
	"context"
	"crypto/x509"

	certificatesv1 "k8s.io/api/certificates/v1"

	"github.com/pinnace-io/pinnace/internal/pki/signing"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Grants finds the grant behind the credential of a request.
type Grants interface {
	// Find returns nil for an ordinary user.
	Find(ctx context.Context) (Grant, error)
}

// Grant lets an enrollment token, a certificate that renews itself or an ACME account request a certificate on behalf of
// a user. It only adds restrictions to the guards that apply to that user. API errors reach the client, and others become a 503.
type Grant interface {
	// Requester returns the user whom authorization, admission and the signer's rules see.
	Requester() pkiv1alpha1.Requester
	// Approved reports whether the request inherits an approval. Otherwise it is approved as if the requester had sent it.
	Approved() bool
	// Previous returns the record and the chain that a copy of this request has yielded, or nil. The client may not have
	// received them, so they are returned again.
	Previous(ctx context.Context, request *pkiv1alpha1.CertificateIssuance) (*pkiv1alpha1.IssuedCertificate, []byte, error)
	// LimitLifetime returns the spec.expirationSeconds that takes the place of the requested one.
	LimitLifetime(ctx context.Context, requested *int32) *int32
	// Check refuses a request that goes beyond the grant.
	Check(ctx context.Context, spec certificatesv1.CertificateSigningRequestSpec) error
	// Complete checks the signed certificate, and sets spec.selfRenewal in its record. It also runs in a dry run.
	Complete(signed Signed) error
	// Commit is called once the record is stored and the revocations are confirmed. If it fails, the client gets no
	// certificate. The record is then deleted, unless the error is records.ErrOutcomeUnknown.
	Commit(ctx context.Context, record *pkiv1alpha1.IssuedCertificate) error
}

// RequestEditor is a Grant whose protocol decides the names, so that spec.request only has to prove the key.
type RequestEditor interface {
	// EditedRequest returns spec.request with those names, and the same key.
	EditedRequest() []byte
}

type grantKey struct{}

// WithGrant returns a context in which the endpoint applies a grant that the caller has already authenticated.
func WithGrant(ctx context.Context, grant Grant) context.Context {
	return context.WithValue(ctx, grantKey{}, grant)
}

// Signed is a certificate that has been neither recorded nor released.
type Signed struct {
	CSR         *certificatesv1.CertificateSigningRequest
	Signer      *signing.Signer
	Certificate *x509.Certificate
	Record      *pkiv1alpha1.IssuedCertificate
}
