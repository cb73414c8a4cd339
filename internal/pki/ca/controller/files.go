// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"crypto/x509"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

// WithFiles returns the key ring in which the CA from the configured files signs. The previous key becomes Retiring.
// The revision is unchanged if that CA signs already, or if its files may just be outdated: a retired key never comes
// back, and a Retiring one does not at startup.
func (a Authority) WithFiles(ca certs.CA, atStartup bool, now time.Time) keyring.Ring {
	// Complete the chain as loading ca.crt would. That also keeps the root in the trust bundle.
	chain, _, err := userfile.OrderChain(slices.Concat(ca.Chain, a.knownIssuers()), ca.Signer)
	if err == nil && len(chain) > len(ca.Chain) {
		ca.Chain = chain
	}
	next, previous := keyring.Key{CA: ca, Phase: keyring.Active, Source: keyring.Files}, a.Ring.Active()
	if known, found := a.Ring.Key(ca.ID()); found {
		next.Pods = known.Pods
	}
	switch {
	case previous.Equal(ca), slices.Contains(a.Ring.Former, ca.ID()):
		return a.Ring
	case previous.ID() == ca.ID():
		return a.Ring.With(next)
	case atStartup && a.Ring.Has(ca.ID()):
		return a.Ring
	}
	previous.Phase = keyring.Retiring
	previous.RetireAt = earliest(rotation{Authority: a, now: now}.latestPossibleExpiry(), previous.NotAfter())
	return a.Ring.With(previous, next)
}

// knownIssuers returns the certificates in the ring that can continue a chain.
func (a Authority) knownIssuers() (issuers []*x509.Certificate) {
	for _, key := range a.Ring.Keys {
		issuers = append(issuers, key.Chain[min(1, len(key.Chain)-1):]...)
	}
	return issuers
}
