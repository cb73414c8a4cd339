// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package binding

import (
	"context"
	"errors"
	"fmt"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/progress"
)

// State is what the database remembers of its CAs. It applies to key rings that were loaded after the Check, because those are at
// least as new. A nil State accepts every key.
type State struct {
	binding *Binding
	claim   Claim
	stored  storedRecord
	// adopted is true if the database has data, but had no record.
	adopted bool
	// full is true if the database had no space for the record.
	full bool
}

// Knows reports whether the database has seen a CA of that name.
func (s *State) Knows(authority string) bool {
	if s == nil {
		return false
	}
	_, known := s.stored.Authorities[authority]
	return known
}

// CheckKey fails with ErrKeyLost unless a ring has, or has since removed, the key that the database remembers. Pass the zero Ring
// for a CA without a key.
func (s *State) CheckKey(authority string, ring keyring.Ring) error {
	if !s.Knows(authority) {
		return nil
	}
	switch id := s.stored.Authorities[authority]; {
	case len(ring.Keys) == 0:
		return s.keyLost(authority, "is missing", "run", "generate a new CA, which its clients do not trust yet,", "--keys")
	case id != anyKey && (!ring.HasOrHad(id) || id == ring.Overwritten):
		// A restore keeps a key that a user has put in place, because the one in the backup may have leaked.
		return s.keyLost(authority, "has another or an earlier key than "+id+", and this database may lack its revocations",
			"move the present key away and run",
			"use that key, which can make revoked certificates valid again,", "--keys --database")
	}
	return nil
}

func (s *State) keyLost(authority, problem, restore, effect, flags string) error {
	place, source := "pki/authorities/"+authority+"/ca.key in the data directory", "put it back"
	switch {
	case s.binding.Service != "":
		place = "its Secret"
	case authority == keyring.OwnAuthority:
		place, source = "pki/ca.key in the data directory", "put it back, copy the CA from another replica"
	}
	return fmt.Errorf(`CA %q %w, because %s %s: %s, %s "pinnace restore", or %s with %s`,
		authority, ErrKeyLost, place, problem, source, restore, effect, command(flags, s.binding.Service))
}

// ForgetMissing lets CAs without a key get a new one, if the loss of keys was accepted.
func (s *State) ForgetMissing(ctx context.Context, authorities ...string) error {
	if s == nil || !s.claim.Accept.Keys {
		return nil
	}
	next := s.stored.clone()
	for _, name := range authorities {
		delete(next.Authorities, name)
	}
	if next.equal(s.stored.record) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return s.write(ctx, next)
}

// Save makes the database remember the Active keys of the rings, and the keys claim the database. That uses up an accepted loss.
// It returns keyring.ErrConflict if another replica has meanwhile stored a key that a ring lacks.
func (s *State) Save(ctx context.Context, rings map[string]keyring.Ring) error {
	if s == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := s.remember(ctx, rings); err != nil || s.full {
		return err
	}
	claim := s.stored.claim()
	s.binding.expected = claim
	if claim.Equal(s.claim) {
		return nil
	}
	if err := s.binding.Claims.Swap(ctx, s.claim, claim); err != nil {
		return err
	}
	if accepted := s.claim.Accept; accepted != (Losses{}) {
		progress.Logger(ctx).Info(`Applied "pinnace accept-loss"`, "database", accepted.Database, "keys", accepted.Keys)
	}
	return nil
}

func (s *State) remember(ctx context.Context, rings map[string]keyring.Ring) error {
	for !s.full {
		next := s.stored.clone()
		for name, ring := range rings {
			next.Authorities[name] = ring.Active().ID()
		}
		if next.equal(s.stored.record) {
			return nil
		}
		if err := s.write(ctx, next); !errors.Is(err, keyring.ErrConflict) {
			return err
		}
		latest, err := s.binding.Database.readRecord(ctx)
		if err != nil {
			return err
		}
		if latest.ID != s.stored.ID {
			return keyring.ErrConflict
		}
		for name, ring := range rings {
			if id := latest.Authorities[name]; id != s.stored.Authorities[name] && id != anyKey && !ring.HasOrHad(id) {
				return keyring.ErrConflict
			}
		}
		s.stored = latest
	}
	return nil
}

// write tolerates a full database, because the server must start so that space can be freed.
func (s *State) write(ctx context.Context, next record, also ...clientv3.Op) error {
	revision, err := s.binding.Database.write(ctx, next, s.stored.revision, also...)
	if errors.Is(err, rpctypes.ErrNoSpace) {
		klog.FromContext(ctx).Error(err, "Failed to record the CAs in the database; the next startup tries again")
		s.full = true
	} else if err != nil {
		return err
	}
	s.stored = storedRecord{record: next, revision: revision}
	return nil
}
