// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/internal/certs"
	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// findRenewal returns a record that shares its origin with the target, or nil if revoking the target affects no self-renewal.
func (c Config) findRenewal(ctx context.Context, t target, reason pkiv1alpha1.RevocationReason) (*pkiv1alpha1.IssuedCertificate, error) {
	switch {
	case reason == pkiv1alpha1.ReasonSuperseded:
		return nil, nil
	case t.record != nil && t.record.Spec.SelfRenewal != nil:
		return t.record, nil
	case t.record != nil, c.Catalog.Own == nil, t.status.Authority == "", t.status.AdminKeyID != "":
		return nil, nil // it does not renew itself, which needs a standalone server, one of its CAs, and a record
	}
	// The record may have been deleted or lost in a restore, while others refer to it or have the same key.
	serial := t.status.SerialNumber
	wanted := []property{inSeries(serial), renews(serial)}
	if t.chain != nil {
		wanted = append(wanted, renewsNames(t.status.Subject, certrecords.AltNames(t.chain[0].Extensions)))
	}
	var records []*pkiv1alpha1.IssuedCertificate
	err := c.Index.awaitLoaded(ctx)
	if err == nil {
		records, err = c.Index.find(ctx, wanted...)
	}
	if err != nil {
		return nil, err
	}
	var sameNames string
	for _, record := range records {
		if r := record.Spec.SelfRenewal; slices.Contains([]string{r.Origin, r.Renews, record.Spec.SerialNumber}, serial) ||
			bytes.Contains(record.Spec.Certificate, t.chain[0].RawSubjectPublicKeyInfo) {
			return record, nil
		} else if record.State(c.Clock.Now()) == pkiv1alpha1.StateValid {
			sameNames = record.Spec.SerialNumber
		}
	}
	if sameNames != "" {
		warning.AddWarning(ctx, "", fmt.Sprintf("certificate %s has no record; certificate %s has the same names and may still renew itself", serial, sameNames))
	}
	return nil, nil
}

// warnAboutValidRenewals names the certificates that outlast a superseded one in its series. The record may be nil.
func (c Config) warnAboutValidRenewals(ctx context.Context, superseded *pkiv1alpha1.IssuedCertificate) {
	if superseded == nil || superseded.Spec.SelfRenewal == nil {
		return
	}
	var series []*pkiv1alpha1.IssuedCertificate
	err := c.Index.awaitLoaded(ctx)
	if err == nil {
		series, err = c.Index.findSome(ctx, math.MaxInt, c.Mirror.SerialRevoked, inSeries(superseded.Spec.SelfRenewal.Origin))
	}
	if err != nil {
		warning.AddWarning(ctx, "", "cannot list the certificate's renewals, which stay valid: "+err.Error())
	}
	for _, record := range series {
		if record.Name != superseded.Name && record.State(c.Clock.Now()) == pkiv1alpha1.StateValid {
			warning.AddWarning(ctx, "", fmt.Sprintf("certificate %s in the same series of renewals stays valid; "+
				"to end the series, revoke it for another reason", record.Spec.SerialNumber))
		}
	}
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
// so the index finds every certificate that was released.
func (c *creation) revokeRenewals(ctx context.Context, reason pkiv1alpha1.RevocationReason) error {
	if len(c.origins) == 0 {
		return nil
	}
	var series []property
	for origin := range c.origins {
		series = append(series, inSeries(origin))
	}
	records, err := c.config.Index.find(ctx, series...)
	for i := 0; err == nil && i < len(records); i++ {
		var note string
		note, err = c.revokeRenewal(ctx, records[i], reason)
		if note != "" {
			warning.AddWarning(ctx, "", note)
		}
	}
	if err != nil {
		return apierrors.NewServiceUnavailable(fmt.Sprintf("the certificate is revoked, but its renewals may still be valid; repeat the request: %v", err))
	}
	if slices.ContainsFunc(records, c.config.predatesRestore(ctx)) {
		warning.AddWarning(ctx, "", "the server was restored, so the CRL may lack a renewal from after the backup; "+
			"this server rejects it, but other services need you to revoke its certificate file")
	}
	return nil
}

// predatesRestore returns a function that reports whether a restore may have lost the renewals of a record.
func (c Config) predatesRestore(ctx context.Context) func(*pkiv1alpha1.IssuedCertificate) bool {
	var restore rollback.Restore
	var err error
	if c.LastRestore != nil {
		restore, err = c.LastRestore(ctx)
	}
	return func(record *pkiv1alpha1.IssuedCertificate) bool {
		return err != nil || (restore.Exists() && !record.CreationTimestamp.After(restore.Time))
	}
}

// outlastLostRenewals keeps the revocation of a series until a renewal that has no record would have expired.
func (c Config) outlastLostRenewals(ctx context.Context, status *pkiv1alpha1.CertificateRevocationStatus, t target) {
	if status.Origin == "" || (t.record != nil && !c.predatesRestore(ctx)(t.record)) {
		return
	}
	lifetime := t.chain[0].NotAfter.Sub(t.chain[0].NotBefore)
	if t.record != nil && t.record.Spec.SelfRenewal != nil {
		lifetime = max(lifetime, time.Duration(t.record.Spec.SelfRenewal.ExpirationSeconds)*time.Second)
	}
	if last := c.Clock.Now().Add(lifetime); last.After(status.NotAfter.Time) {
		status.NotAfter = metav1.NewTime(last)
	}
}

// revokeRenewal returns a note for the user, unless there was nothing to do.
func (c *creation) revokeRenewal(ctx context.Context, record *pkiv1alpha1.IssuedCertificate, reason pkiv1alpha1.RevocationReason) (note string, _ error) {
	serial := record.Spec.SerialNumber
	certificate, err := certs.ParseStored(record.Spec.Certificate)
	if err != nil {
		return "", nil // a certificate that is too large for its record cannot be used
	}
	if c.config.Clock.Now().After(certificate.NotAfter) {
		return "", c.markExpired(ctx, record, reason)
	}
	if stored := c.config.Mirror.Lookup(certificate); stored != nil && stored.Status.SerialNumber == serial && record.Status.RevocationTime != nil {
		return "", nil
	}
	switch err := c.revokeOther(ctx, certificate, reason); {
	case err == nil:
		return "also revoked certificate " + serial + ", which is in the same series of renewals", nil
	case apierrors.IsAlreadyExists(err):
		return "", nil
	case apierrors.IsInvalid(err):
		return fmt.Sprintf("certificate %s is in the same series of renewals, but cannot be revoked here: %v", serial, err), nil
	default:
		return "", err
	}
}

// markExpired keeps an expired certificate from renewing itself in a grace period, even after the revocations of its
// series are deleted. It needs no entry in a CRL.
func (c *creation) markExpired(
	ctx context.Context, record *pkiv1alpha1.IssuedCertificate, reason pkiv1alpha1.RevocationReason,
) error {
	if record.Status.RevocationTime != nil {
		return nil
	}
	revocation := &pkiv1alpha1.CertificateRevocation{Spec: pkiv1alpha1.CertificateRevocationSpec{Reason: reason}}
	revocation.CreationTimestamp.Time = c.config.Clock.Now()
	if err := c.config.Records.MarkRevoked(ctx, record.Name, revocation); !apierrors.IsNotFound(err) {
		return err
	}
	return nil
}
