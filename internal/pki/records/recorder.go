// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apiserver/pkg/authentication/user"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// Recorder records a certificate before it is stored in a CSR.
type Recorder struct {
	Records Client
	// CheckKey is called for certificates from the server's own signers, and can reject them. It runs after the record is written. If
	// the key is revoked concurrently, then either the revocation finds the record, or CheckKey sees the revocation.
	CheckKey func(context.Context, *x509.Certificate) error
	// SelfRenewal, if set, reports whether a signer lets its certificates renew themselves.
	SelfRenewal func(signerName string) bool
}

// RecordNative records a certificate that one of the server's signers issued for a CSR of the host cluster. The certificate must
// not have been sent anywhere yet, and may be sent only if the result is nil. Errors are never API errors.
func (r Recorder) RecordNative(ctx context.Context, certificate *x509.Certificate, csr *certificatesv1.CertificateSigningRequest) error {
	record := newRecord(certificate, csr, user.APIServerUser)
	record.Spec.Request.Native = true
	if err := r.record(ctx, certificate, record); err != nil {
		// Do not wrap it. The caller would assume that an error such as NotFound refers to the CSR.
		return errors.New(err.Error())
	}
	return nil
}

func (r Recorder) record(ctx context.Context, certificate *x509.Certificate, record *pkiv1alpha1.IssuedCertificate) error {
	if err := r.Records.create(ctx, certificate, record); err != nil {
		return fmt.Errorf("the certificate was not stored because it could not be recorded: %w", err)
	}
	if record.Spec.IssuedBy != user.APIServerUser {
		return nil
	}
	if err := r.CheckKey(ctx, certificate); err != nil {
		// Delete the IssuedCertificate. It contains the rejected certificate, which clients must not be able to obtain.
		return fmt.Errorf("the certificate was not stored: %w", errors.Join(err, r.Records.delete(ctx, certificate)))
	}
	return nil
}
