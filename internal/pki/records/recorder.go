// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/certs"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// discardTimeout limits the deletion of a record, which continues if the client has gone.
const discardTimeout = 10 * time.Second

// ErrOutcomeUnknown is the result of a commit that may have taken effect.
var ErrOutcomeUnknown = errors.New("the outcome is unknown; repeat the request")

// Recorder records each certificate before it is released, however it was requested.
type Recorder struct {
	Records Client
	// CheckKey is called for certificates from the server's own signers, and can reject them. It runs after the record is written. If
	// the key is revoked concurrently, then either the revocation finds the record, or CheckKey sees the revocation.
	CheckKey func(context.Context, *x509.Certificate) error
	// SelfRenewal, if set, reports whether a signer lets its certificates renew themselves, and returns their default lifetime.
	SelfRenewal func(signerName string) (time.Duration, bool)
}

// RecordNative records a certificate that one of the server's signers issued for a CSR of the host cluster. The certificate must
// not have been sent anywhere yet, and may be sent only if the result is nil. Errors are never API errors.
func (r Recorder) RecordNative(ctx context.Context, certificate *x509.Certificate, csr *certificatesv1.CertificateSigningRequest) error {
	record := newRecord(certificate, csr, user.APIServerUser)
	record.Spec.Request.Native = true
	if err := r.Record(ctx, certificate, record, nil); err != nil {
		// Do not wrap it. The caller would assume that an error such as NotFound refers to the CSR.
		return errors.New(notStored + err.Error())
	}
	return nil
}

// Record writes a record, checks the certificate's key, and then calls commit, which may be nil. The certificate may be
// released only if the result is nil. The errors of CheckKey and commit are not wrapped.
func (r Recorder) Record(
	ctx context.Context, certificate *x509.Certificate, record *pkiv1alpha1.IssuedCertificate, commit func() error,
) (err error) {
	if err := r.Records.create(ctx, certificate, record); err != nil {
		return fmt.Errorf("it could not be recorded: %w", err)
	}
	if record.Spec.IssuedBy == user.APIServerUser {
		err = r.CheckKey(ctx, certificate)
	}
	if err == nil && commit != nil {
		err = commit()
	}
	if err != nil && !errors.Is(err, ErrOutcomeUnknown) {
		r.discard(ctx, certificate)
	}
	return err
}

// discard deletes the record of a certificate that was not released. It contains the certificate, which clients must not be
// able to obtain.
func (r Recorder) discard(ctx context.Context, certificate *x509.Certificate) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), discardTimeout)
	defer cancel()
	if err := r.Records.delete(ctx, certificate); err != nil {
		klog.FromContext(ctx).Error(err, "Failed to delete the record of a certificate that was not released",
			"serialNumber", certs.Serial(certificate.SerialNumber))
	}
}
