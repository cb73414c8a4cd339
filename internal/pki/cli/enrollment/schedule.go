// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"cmp"
	"crypto/x509"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	certrecords "github.com/pinnace-io/pinnace/internal/pki/records"
)

func (r *Renewal) isDue(state renewalState, roots []*x509.Certificate) bool {
	chain := state.chain
	switch now := time.Now(); {
	case now.Before(r.holdUntil):
		return false
	case r.Force, !now.Before(dueAt(chain[0], r.renewBefore(chain[0]))):
		return true
	case isUntrusted(chain, roots):
		r.Report("Renewing %s, because its root is not in the trust bundle of signer %s", r.path(), r.Signer)
		return true
	case state.keys.IsRetiring(certrecords.Name(chain[0].RawIssuer)):
		// Do not wait until the key is retired, because its certificates can then no longer renew themselves.
		r.Report("Renewing %s, because its CA has a new key", r.path())
		return true
	}
	return false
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
