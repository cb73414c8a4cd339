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
)

func (r *Renewal) isDue(state renewalState, roots []*x509.Certificate) bool {
	chain := state.chain
	retiring := state.keys.IsRetiring(chain[0])
	if !retiring {
		r.moveAt = time.Time{}
	}
	switch now := time.Now(); {
	case now.Before(r.holdUntil):
		return false
	case r.Force, !now.Before(dueAt(chain[0], r.renewBefore(chain[0]))):
		return true
	case isUntrusted(chain, roots):
		r.Report("Renewing %s, because its root is not in the trust bundle of signer %s", r.path(), r.Signer)
		return true
	case retiring && r.moveAt.IsZero() && r.moveWithin > 0:
		// All machines see the new key within one check interval.
		r.moveAt = now.Add(between(0, r.moveWithin)).Round(0)
		r.Report("Renewing %s at %s, because its CA has a new key", r.path(), r.moveAt.UTC().Format(time.RFC3339))
	case retiring && !now.Before(r.moveAt):
		// Do not wait until the key is retired, because its certificates can then no longer renew themselves.
		r.Report("Renewing %s, because its CA has a new key", r.path())
		return true
	}
	return false
}

// nextRenewal returns when isDue next becomes true, unless something changes on the server.
func (r *Renewal) nextRenewal(result Result) time.Time {
	next := result.RenewAfter
	if !result.Issued && !r.moveAt.IsZero() && r.moveAt.Before(next) {
		next = r.moveAt
	}
	if next.Before(r.holdUntil) {
		return r.holdUntil
	}
	return next
}

// dueAt returns when a certificate should be renewed. By default, that is when a third of its lifetime remains.
//
// It is earlier by up to a fifth of that remainder, so that machines that were enrolled together drift apart. The
// jitter derives from the serial number, so that every run agrees on it.
func dueAt(certificate *x509.Certificate, renewBefore time.Duration) time.Time {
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
func (r *Renewal) path() string { return cmp.Or(r.kubeconfig, r.Files.Certificate()) }

// renewBefore returns r.Before. If that value would make a new certificate due immediately, it warns and returns zero (the
// default). It does not fail, because a signer can shorten the lifetime while renewals run unattended.
func (r *Renewal) renewBefore(certificate *x509.Certificate) time.Duration {
	lifetime := certificate.NotAfter.Sub(certificate.NotBefore)
	if r.Before == 0 || r.Before < lifetime-backdate {
		return r.Before
	}
	r.warnOnce("--renew-before is not shorter than the lifetime of %s (%s); renewing when a third of it remains instead",
		r.path(), duration.HumanDuration(lifetime))
	return 0
}

// warnAboutLogin warns if the kubeconfig's credentials expire before the next renewal.
func (r *Renewal) warnAboutLogin(state renewalState, result Result) {
	expiry := state.client.LoginExpiry()
	if expiry.IsZero() || result.SelfRenewal || result.RenewAfter.IsZero() || state.chain[0].Equal(state.client.LoginCertificate()) {
		return
	}
	// Add a margin, because a daily job may run up to a day after the certificate is due for renewal.
	if margin := min(24*time.Hour, result.NotAfter.Sub(result.RenewAfter)/2); expiry.Before(result.RenewAfter.Add(margin)) {
		r.warnOnce("your login expires at %s, too early for the renewal that is due at %s: replace the credentials in your kubeconfig before then",
			expiry.UTC().Format(time.RFC3339), result.RenewAfter.UTC().Format(time.RFC3339))
	}
}
