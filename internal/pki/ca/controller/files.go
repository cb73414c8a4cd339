// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"fmt"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/certgen"
)

// WithFiles returns the key ring in which the CA from the configured files signs. The previous key becomes Retiring.
// The revision is unchanged if that CA signs already.
func (a Authority) WithFiles(ca certgen.CA, now time.Time) (keyring.Ring, error) {
	next, previous := keyring.Key{CA: ca, Phase: keyring.Active, Source: keyring.Files}, a.Ring.Active()
	switch {
	case slices.Contains(a.Ring.Former, ca.ID()):
		// A replica with outdated files must not bring back a key that has leaked.
		return a.Ring, fmt.Errorf("key %s in its files was retired, so key %s still signs", ca.ID(), previous.ID())
	case previous.ID() != ca.ID():
		previous.Phase = keyring.Retiring
		previous.RetireAt = earliest(rotation{Authority: a, now: now}.latestPossibleExpiry(), previous.NotAfter())
		return a.Ring.With(previous, next), nil
	case previous.Equal(ca):
		return a.Ring, nil
	}
	return a.Ring.With(next), nil
}

// WithoutFiles returns the key ring of a CA whose files are no longer configured: a generated root replaces their keys.
func (a Authority) WithoutFiles(now time.Time) (keyring.Ring, error) {
	return a.Ring.ReplacedWith(a.Name, a.keyType(), now)
}
