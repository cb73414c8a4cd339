// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package keyring

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Salvage is like Load, but tolerates a damaged directory. If the Active private key is lost, it is taken from the spare
// argument, which is another copy of the CA's ring.
func (d Dir) Salvage(ctx context.Context, spare Ring) (Ring, error) {
	ring, found, err := d.Load(ctx)
	if found || err != nil {
		return ring, err
	}
	if _, ring, err = d.readState(); err != nil {
		return Ring{}, err
	}
	for i, key := range ring.Keys {
		if other, ok := spare.Key(key.ID()); ok && key.Phase == Active {
			ring.Keys[i].Signer = other.Signer
			return ring, nil
		}
	}
	return Ring{}, fmt.Errorf("%s %w", d, ErrUnusableFiles)
}

// KeysNotIn returns the comma-separated IDs of the keys that r has and the other ring lacks.
func (r Ring) KeysNotIn(other Ring) string {
	var ids []string
	for _, key := range r.Keys {
		if !other.Has(key.ID()) {
			ids = append(ids, key.ID())
		}
	}
	return strings.Join(ids, ", ")
}

// IsRelated reports whether two rings have ever had a key in common.
func (r Ring) IsRelated(peer Ring) bool {
	return r.Origin == peer.Origin || slices.ContainsFunc(peer.Former, r.HasOrHad) ||
		slices.ContainsFunc(peer.Keys, func(key Key) bool { return r.HasOrHad(key.ID()) })
}

// IsAhead reports whether r is further along in its rotation than a related ring. If so, r's Active key is the one that should
// sign. Comparing revisions is not enough, because both rings may have changed since one was copied from the other.
func (r Ring) IsAhead(peer Ring) bool {
	if slices.Contains(peer.Former, r.Active().ID()) {
		return false
	}
	if slices.Contains(r.Former, peer.Active().ID()) {
		return true
	}
	if r.SharingEpoch != peer.SharingEpoch { // one ring has been replaced after a leak
		return r.SharingEpoch > peer.SharingEpoch
	}
	if key, ok := peer.Key(r.Active().ID()); ok && key.Phase == Retiring {
		return false
	}
	// The revision restarts at zero when a user provides a key again with a renewed certificate.
	return !peer.Active().renews(r.Active()) && r.Supersedes(peer)
}

// renews reports whether k is the same key as other, with a certificate that was issued no earlier and lasts longer.
func (k Key) renews(other Key) bool {
	return k.ID() == other.ID() && k.NotAfter().After(other.NotAfter()) && !k.Certificate().NotBefore.Before(other.Certificate().NotBefore)
}

// Merged returns r combined with a related ring, the peer. Keys that the peer has removed are dropped. Active and Retiring keys
// that only the peer has are added as Retiring.
//
// No keys are added if r was replaced after a leak, or if r has removed a key that the peer still has. In both cases, the peer's
// extra keys may also have leaked.
func (r Ring) Merged(peer Ring) (Ring, error) {
	if slices.Contains(peer.Former, r.Active().ID()) {
		return Ring{}, errors.New("each copy of the CA has retired the key with which the other signs")
	}
	merged := r
	for _, id := range peer.Former {
		if !slices.Contains(merged.Former, id) {
			merged = merged.Without(id)
		}
	}
	outdated := r.SharingEpoch > peer.SharingEpoch ||
		slices.ContainsFunc(peer.Keys, func(key Key) bool { return slices.Contains(r.Former, key.ID()) })
	for _, key := range peer.Keys {
		if r.HasOrHad(key.ID()) || key.Phase == Pending || outdated {
			continue
		}
		if key.Phase == Active { // the expiry of this key's last certificate is unknown, so trust the key until it expires
			key.Phase, key.RetireAt = Retiring, key.NotAfter()
		}
		merged = merged.With(key)
	}
	if request := peer.Request; merged.Request == nil && request != nil && !outdated && !merged.HasOrHad(request.ID()) {
		merged = merged.With()
		merged.Request = request // its certificate may be on the way
	}
	if merged.Revision != r.Revision || r.Revision < peer.Revision {
		merged.Revision = max(merged.Revision, peer.Revision+1)
	}
	return merged, nil
}
