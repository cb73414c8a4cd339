// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"crypto/x509"
	"hash/crc32"
	"math"
	"math/rand/v2"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/pinnace-io/pinnace/internal/printable"
)

// schedule is what one pass leaves for the decisions of the next.
type schedule struct {
	// holdUntil is the earliest time for the next renewal attempt.
	holdUntil time.Time
	// expiry is that of the certificate that was last read.
	expiry time.Time
	// moveAt is when the certificate is renewed because its CA has a new key. It is chosen at random within moveWithin.
	moveAt     time.Time
	moveWithin time.Duration
}

// isDueByTime reports whether a certificate is due whatever the server says.
func (r *renewer) isDueByTime(certificate *x509.Certificate) bool {
	now := time.Now()
	return !now.Before(r.schedule.holdUntil) && (r.Force || !now.Before(dueAt(certificate, r.renewBefore(certificate))))
}

func (r *renewer) isDue(state renewalState, roots []*x509.Certificate) bool {
	chain := state.chain
	retiring := state.keys.IsRetiring(chain[0])
	if !retiring {
		r.schedule.moveAt = time.Time{}
	}
	switch now := time.Now(); {
	case now.Before(r.schedule.holdUntil):
		return false
	case isFromTheFuture(chain[0]):
		r.Report("Renewing %s, because it is not valid before %s; a clock is or was wrong",
			r.path(), printable.Time(chain[0].NotBefore))
		return true
	case r.isDueByTime(chain[0]):
		return true
	case isUntrusted(chain, roots):
		r.Report("Renewing %s, because its root is not in the trust bundle of signer %s", r.path(), r.Signer)
		return true
	case retiring && r.schedule.moveAt.IsZero() && r.schedule.moveWithin > 0:
		// All machines see the new key within one check interval.
		r.schedule.moveAt = now.Add(between(0, r.schedule.moveWithin)).Round(0)
		r.Report("Renewing %s at %s, because its CA has a new key", r.path(), printable.Time(r.schedule.moveAt))
	case retiring && !now.Before(r.schedule.moveAt):
		// Do not wait until the key is retired, because its certificates can then no longer renew themselves.
		r.Report("Renewing %s, because its CA has a new key", r.path())
		return true
	}
	return false
}

// nextRenewal returns when isDue next becomes true, unless something changes on the server.
func (r *renewer) nextRenewal(result Result) time.Time {
	next := result.RenewAfter
	if !result.Issued && !r.schedule.moveAt.IsZero() && r.schedule.moveAt.Before(next) {
		next = r.schedule.moveAt
	}
	if next.Before(r.schedule.holdUntil) {
		return r.schedule.holdUntil
	}
	return next
}

// isFromTheFuture reports whether a certificate is further from being valid than ordinary clock skew explains.
func isFromTheFuture(certificate *x509.Certificate) bool {
	return time.Until(certificate.NotBefore) > backdate
}

// dueAt returns when a certificate should be renewed. By default, that is when a third of its lifetime remains.
//
// It is earlier by up to a fifth of that remainder, so that machines that were enrolled together drift apart. The
// jitter derives from the serial number, so that every run agrees on it.
func dueAt(certificate *x509.Certificate, renewBefore time.Duration) time.Time {
	if isFromTheFuture(certificate) {
		return time.Now().Add(-time.Second).Truncate(time.Second)
	}
	lifetime := certificate.NotAfter.Sub(certificate.NotBefore)
	renewBefore = cmp.Or(renewBefore, lifetime/3)
	share := float64(crc32.ChecksumIEEE(certificate.SerialNumber.Bytes())) / math.MaxUint32
	jitter := time.Duration(share * float64(min(max(lifetime-backdate-renewBefore, 0)/10, renewBefore/5)))
	return certificate.NotAfter.Add(-renewBefore - jitter).Truncate(time.Second)
}

// between returns a random duration in a range.
func between(shortest, longest time.Duration) time.Duration {
	return shortest + rand.N(longest-shortest+1)
}

// path returns the file that holds the certificate.
func (r *renewer) path() string { return cmp.Or(r.kubeconfig, r.Files.Certificate()) }

// renewBefore returns r.Before. If that value would make a new certificate due immediately, it warns and returns zero (the
// default). It does not fail, because a signer can shorten the lifetime while renewals run unattended.
func (r *renewer) renewBefore(certificate *x509.Certificate) time.Duration {
	lifetime := certificate.NotAfter.Sub(certificate.NotBefore)
	if r.Before == 0 || r.Before < lifetime-backdate {
		return r.Before
	}
	r.warnOnce("--renew-before is not shorter than the lifetime of %s (%s); renewing when a third of it remains instead",
		r.path(), duration.HumanDuration(lifetime))
	return 0
}

// warnAboutLogin warns if the kubeconfig's credentials expire before the next renewal.
func (r *renewer) warnAboutLogin(state renewalState, result Result) {
	expiry := state.client.LoginExpiry()
	if expiry.IsZero() || result.SelfRenewal || result.RenewAfter.IsZero() || state.chain[0].Equal(state.client.LoginCertificate()) {
		return
	}
	// Add a margin, because a daily job may run up to a day after the certificate is due for renewal.
	if margin := min(24*time.Hour, result.NotAfter.Sub(result.RenewAfter)/2); expiry.Before(result.RenewAfter.Add(margin)) {
		r.warnOnce("your login expires at %s, too early for the renewal that is due at %s: replace the credentials in your kubeconfig before then",
			printable.Time(expiry), printable.Time(result.RenewAfter))
	}
}
