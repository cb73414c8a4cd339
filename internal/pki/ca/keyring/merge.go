// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package keyring

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// Salvage is like Load, but for a directory that may be damaged. If the Active private key is lost, it uses the copy in
// spare.
func (d Dir) Salvage(ctx context.Context, spare Ring) (Ring, error) {
	ring, found, err := d.Load(ctx)
	if found || err != nil {
		return ring, err
	}
	if _, ring, err = d.readState(); err != nil {
		return Ring{}, err
	}
	for i, key := range ring.Keys {
		if other, ok := spare.key(key.ID()); ok && key.Phase == Active {
			ring.Keys[i].Signer = other.Signer
			return ring, nil
		}
	}
	return Ring{}, fmt.Errorf("%s has no usable %s and %s", d, certificateName, keyName)
}

func (r Ring) key(id string) (Key, bool) {
	if i := slices.IndexFunc(r.Keys, func(key Key) bool { return key.ID() == id }); i >= 0 {
		return r.Keys[i], true
	}
	return Key{}, false
}

// IsRelated reports whether two rings have ever had a key in common.
func (r Ring) IsRelated(other Ring) bool {
	return r.Origin == other.Origin || slices.ContainsFunc(other.Former, r.Knows) ||
		slices.ContainsFunc(other.Keys, func(key Key) bool { return r.Knows(key.ID()) })
}

// IsAhead reports whether r is further along in its rotation than a related ring, so that r's Active key should sign.
// Comparing revisions is not enough, because both rings may have changed since one was copied from the other.
func (r Ring) IsAhead(other Ring) bool {
	if slices.Contains(other.Former, r.Active().ID()) {
		return false
	}
	if slices.Contains(r.Former, other.Active().ID()) {
		return true
	}
	if r.SharingEpoch != other.SharingEpoch { // one ring has been replaced after a leak
		return r.SharingEpoch > other.SharingEpoch
	}
	if key, ok := other.key(r.Active().ID()); ok && key.Phase == Retiring {
		return false
	}
	return r.Supersedes(other)
}

// Merged combines r with a related ring. It drops the keys that other has removed. It adds, as Retiring, the Active and
// Retiring keys that only other has. It adds no keys if r was replaced after a leak or has removed a key that other
// still has, because the extra keys may have leaked too.
func (r Ring) Merged(other Ring) (Ring, error) {
	if slices.Contains(other.Former, r.Active().ID()) {
		return Ring{}, errors.New("each copy of the CA has retired the key with which the other signs")
	}
	merged := r
	for _, id := range other.Former {
		if !slices.Contains(merged.Former, id) {
			merged = merged.Without(id)
		}
	}
	outdated := r.SharingEpoch > other.SharingEpoch ||
		slices.ContainsFunc(other.Keys, func(key Key) bool { return slices.Contains(r.Former, key.ID()) })
	for _, key := range other.Keys {
		if r.Knows(key.ID()) || key.Phase == Pending || outdated {
			continue
		}
		if key.Phase == Active { // the certificates that it issued are unknown, so trust the key until it expires
			key.Phase, key.RetireAt = Retiring, key.NotAfter()
		}
		merged = merged.With(key)
	}
	if merged.Revision != r.Revision || r.Revision < other.Revision {
		merged.Revision = max(merged.Revision, other.Revision+1)
	}
	return merged, nil
}
