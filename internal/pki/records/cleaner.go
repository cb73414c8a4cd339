// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package records

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"iter"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	"github.com/pinnace-io/pinnace/internal/sleep"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	typed "github.com/pinnace-io/pinnace/pkg/generated/clientset/typed/pki/v1alpha1"
)

const (
	minCleanupPeriod = time.Second
	maxCleanupPeriod = time.Hour
	// firstCleanupDelay is the delay before the first cleanup. It is short, so that cleanups run even if the server restarts often.
	firstCleanupDelay = time.Minute
	// delayPerRecord is multiplied by the number of scanned records to get the minimum pause between cleanups. This limits
	// cleanups to about 1% of a CPU.
	delayPerRecord = 5 * time.Millisecond
	// A cleanup pauses for batchPause after each batch of records that it keeps, which leaves about 90% of a CPU to requests.
	// Deletions cause no pause, so that they keep up with issuance.
	batchSize  = 500
	batchPause = 250 * time.Millisecond
	// After startup, the cleaner deletes no revocations for maxRevocationDelay, or for Retention if that is shorter. This leaves
	// time to correct a wrong system clock even if Clock has no earlier run to compare it with.
	maxRevocationDelay = 24 * time.Hour
)

// Revocations is the current set of revocations.
type Revocations interface {
	// Lookup returns the revocation of a certificate, or nil.
	Lookup(certificate *x509.Certificate) *pkiv1alpha1.CertificateRevocation
	// All returns every revocation.
	All() []*pkiv1alpha1.CertificateRevocation
}

// Cleaner deletes the IssuedCertificate records and revocations of expired certificates, and copies each revocation to the status
// of its IssuedCertificate. It is idempotent, so every replica runs it without leader election. All fields are required.
type Cleaner struct {
	Records        Client
	Revocations    Revocations
	RevocationsAPI typed.CertificateRevocationInterface
	// Retention is how long records and revocations are kept after their certificate expires.
	Retention time.Duration
	// ShortenRenewed keeps a record only for one more lifetime if its series has a later certificate for the same key.
	ShortenRenewed bool
	// GracePeriod returns how long an expired certificate of a signer can renew itself, for which it needs its record.
	// It returns false if the signer is not configured.
	GracePeriod func(signerName string) (time.Duration, bool)
	// Scan yields all records in order of name. It ends after an error.
	Scan func(context.Context) iter.Seq2[*pkiv1alpha1.IssuedCertificate, error]
	// Clock must ignore jumps of the system clock, because deletion cannot be undone.
	Clock clock.PassiveClock
}

// Run cleans up periodically until ctx is done.
func (c Cleaner) Run(ctx context.Context) {
	started := time.Now()
	period := min(max(c.Retention, minCleanupPeriod), maxCleanupPeriod)
	for delay := min(period, firstCleanupDelay); sleep.For(ctx, wait.Jitter(delay, 0.1)); {
		scanned, err := c.clean(ctx, c.Clock.Now(), time.Since(started) >= min(c.Retention, maxRevocationDelay))
		if err != nil && ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "Failed to clean up certificate records; will retry")
		}
		delay = min(max(period, time.Duration(scanned)*delayPerRecord), maxCleanupPeriod)
	}
}

// clean runs one cleanup. It continues after a failed write, and returns the first error.
func (c Cleaner) clean(ctx context.Context, now time.Time, deleteRevocations bool) (scanned int, first error) {
	report := func(name string, err error) {
		if first == nil && err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
			first = fmt.Errorf("%s: %w", name, err)
		}
	}
	// Handle the revocations first, because they could change during a long scan.
	revokedSerials, cutoff := map[string]bool{}, now.Add(-c.Retention)
	revokedSeries := map[string]*pkiv1alpha1.CertificateRevocation{}
	for _, revocation := range c.Revocations.All() {
		revokedSeries[revocation.Status.Origin] = revocation
		revokedSerials[revocation.Status.SerialNumber] = true
		// Revocations for keyCompromise are never deleted, because they prevent new certificates for the key.
		if deleteRevocations && revocation.Status.NotAfter.Time.Before(cutoff) && revocation.Spec.Reason != pkiv1alpha1.ReasonKeyCompromise {
			report(revocation.Name, c.RevocationsAPI.Delete(ctx, revocation.Name, *metav1.NewPreconditionDeleteOptions(string(revocation.UID))))
		}
	}
	remove := func(record expiredRecord) {
		report(record.name, c.Records.API.Delete(ctx, record.name, *metav1.NewPreconditionDeleteOptions(string(record.uid))))
	}
	kept, keys := 0, newSeriesKeys()
	for record, err := range c.Scan(ctx) {
		scanned++
		if err != nil {
			return scanned, errors.Join(first, err)
		}
		renewed, last := c.retentionOf(record)
		if expiredFor := now.Sub(record.Spec.NotAfter.Time); expiredFor <= renewed {
			keys.addCurrent(record)
		} else if unneeded, found := keys.addExpired(record, expiredFor <= last); found {
			remove(unneeded)
			continue
		}
		if record.Status.RevocationTime == nil && revokedSerials[record.Spec.SerialNumber] {
			report(record.Name, c.markIfRevoked(ctx, record))
		}
		// An earlier release, or an interrupted request, has left the expired records of a series unmarked.
		if series := record.Spec.SelfRenewal; series != nil && revokedSeries[series.Origin] != nil &&
			record.State(now) == pkiv1alpha1.StateExpired {
			report(record.Name, c.Records.MarkRevoked(ctx, record.Name, revokedSeries[series.Origin]))
		}
		kept++
		if kept%batchSize == 0 && !sleep.For(ctx, batchPause) {
			return scanned, ctx.Err()
		}
	}
	for _, record := range keys.unneeded() {
		remove(record)
	}
	return scanned, first
}

// retentionOf returns how long a record is kept after its expiry if it has been renewed, and if it has not.
func (c Cleaner) retentionOf(record *pkiv1alpha1.IssuedCertificate) (renewed, last time.Duration) {
	spec := record.Spec
	if spec.SelfRenewal == nil {
		return c.Retention, c.Retention
	}
	grace, known := c.GracePeriod(spec.SignerName)
	renewed, last = c.Retention, max(c.Retention, grace)
	if !known {
		last = max(last, signers.MaxRenewalGracePeriod) // the signer may be missing by mistake
	}
	// Releases that promised the whole retention for every record did not set expirationSeconds.
	if c.ShortenRenewed && spec.SelfRenewal.ExpirationSeconds != 0 {
		renewed = min(renewed, spec.NotAfter.Sub(spec.NotBefore.Time))
	}
	// A machine that lost the response to a renewal still has the earlier certificate.
	return max(renewed, grace), last
}

func (c Cleaner) markIfRevoked(ctx context.Context, record *pkiv1alpha1.IssuedCertificate) error {
	if certificate, err := certs.ParseStored(record.Spec.Certificate); err == nil {
		if revocation := c.Revocations.Lookup(certificate); revocation != nil {
			return c.Records.MarkRevoked(ctx, record.Name, revocation)
		}
	}
	return nil
}
