// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"bytes"
	"context"
	"crypto/x509"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apiserver/pkg/warning"

	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/userfile"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// searchTimeout limits the search for the renewals of a certificate without a record, which must not prevent its revocation.
	searchTimeout = 15 * time.Second
	// renewalsTimeout limits the revocation of a certificate's renewals.
	renewalsTimeout = 30 * time.Minute
)

// findRenewal returns a record that shares its origin with the target, or nil if revoking the target affects no self-renewal.
func (c Config) findRenewal(ctx context.Context, t target, reason pkiv1alpha1.RevocationReason) *pkiv1alpha1.IssuedCertificate {
	switch {
	case reason == pkiv1alpha1.ReasonSuperseded:
		return nil
	case t.record != nil && t.record.Spec.SelfRenewal != nil:
		return t.record
	case t.record != nil, c.Catalog.Own == nil, t.status.Authority == "", t.status.AdminKeyID != "":
		return nil // it does not renew itself, which needs a standalone server, one of its CAs, and a record
	}
	// The record may have been deleted or lost in a restore, while others refer to it or have the same key.
	serial := t.status.SerialNumber
	var sameNames string
	scanCtx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	for record, err := range c.Records.Scan(scanCtx, fields.Everything()) {
		if err != nil {
			warning.AddWarning(ctx, "", fmt.Sprintf("certificate %s has no record, and the search for its renewals failed: %v", serial, err))
			break
		}
		r := record.Spec.SelfRenewal
		if r == nil {
			continue
		}
		if slices.Contains([]string{r.Origin, r.Renews, record.Spec.SerialNumber}, serial) {
			return record
		}
		if t.chain == nil || record.Spec.Subject != t.status.Subject || !slices.Equal(record.Spec.SubjectAltNames, certrecords.AltNames(t.chain[0].Extensions)) {
			continue
		}
		if bytes.Contains(record.Spec.Certificate, t.chain[0].RawSubjectPublicKeyInfo) {
			return record
		} else if record.State(c.Clock.Now()) == pkiv1alpha1.StateValid {
			sameNames = record.Spec.SerialNumber
		}
	}
	if sameNames != "" {
		warning.AddWarning(ctx, "", fmt.Sprintf("certificate %s has no record; certificate %s has the same names and may still renew itself", serial, sameNames))
	}
	return nil
}

// addRenewals extends the target to the origin of a record, which may be nil. That needs permission for the record's signer.
func (t *target) addRenewals(record *pkiv1alpha1.IssuedCertificate) {
	if record == nil {
		return
	}
	t.status.Origin = record.Spec.SelfRenewal.Origin
	if !slices.Contains(t.signers, record.Spec.SignerName) {
		t.signers = append(t.signers, record.Spec.SignerName)
	}
}

// revokeRenewals revokes every unexpired certificate that shares its origin with one that this request has revoked. That includes
// earlier certificates and their other renewals, because nobody can tell which of them a thief has.
//
// The stored revocations already stop these certificates from renewing. A renewal checks for them after it has written its record,
// so the scan finds every certificate that was released.
func (c *creation) revokeRenewals(ctx context.Context, reason pkiv1alpha1.RevocationReason) error {
	if len(c.origins) == 0 {
		return nil
	}
	// With very many records, the scan takes longer than a request may. It must still reach the end.
	scanCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), renewalsTimeout)
	defer cancel()
	for record, err := range c.config.Records.Scan(scanCtx, fields.Everything()) {
		var note string
		if err == nil && record.Spec.SelfRenewal != nil && c.origins.Has(record.Spec.SelfRenewal.Origin) {
			note, err = c.revokeRenewal(scanCtx, record, reason)
		}
		if err != nil {
			return apierrors.NewServiceUnavailable(fmt.Sprintf("the certificate is revoked, but its renewals may still be valid; repeat the request: %v", err))
		}
		if note != "" && ctx.Err() == nil {
			warning.AddWarning(ctx, "", note)
		}
	}
	return nil
}

// revokeRenewal returns a note for the user, unless there was nothing to do.
func (c *creation) revokeRenewal(ctx context.Context, record *pkiv1alpha1.IssuedCertificate, reason pkiv1alpha1.RevocationReason) (note string, _ error) {
	serial := record.Spec.SerialNumber
	certificate, err := x509.ParseCertificate(record.Spec.Certificate)
	if err != nil || c.config.Clock.Now().After(certificate.NotAfter) {
		return "", nil // a certificate that is too large for its record cannot be used
	}
	if stored := c.config.Mirror.Lookup(certificate); stored != nil && stored.Status.SerialNumber == serial && record.Status.RevocationTime != nil {
		return "", nil
	}
	revocation := &pkiv1alpha1.CertificateRevocation{Spec: pkiv1alpha1.CertificateRevocationSpec{
		Certificate: string(userfile.EncodeCertificates(certificate)), Reason: reason,
	}}
	t, err := c.config.complete(ctx, revocation)
	if err == nil {
		_, err = c.revoke(ctx, revocation, t)
	}
	switch {
	case err == nil:
		return "also revoked certificate " + serial + ", which is in the same series of renewals", nil
	case apierrors.IsAlreadyExists(err):
		return "", nil
	case apierrors.IsInvalid(err):
		return fmt.Sprintf("certificate %s is in the same series of renewals, but cannot be revoked here: %v", serial, err), nil
	}
	return "", err
}
