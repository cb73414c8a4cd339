// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	apissigners "github.com/pinnace-io/pinnace/internal/pki/signers"
)

// losses is the result of comparing the CAs of a configuration with the database.
type losses struct {
	// state is nil if the database is lost.
	state *binding.State
	// suspended says why each CA is suspended.
	suspended map[string]error
	// withoutCRL says why each CA that still signs for pods has no CRL.
	withoutCRL map[string]error
	// keptRings has the keys of the suspended, generated CAs that still have them, so that lost revocations can be repeated.
	keptRings map[string]keyring.Ring
}

// findLosses must run before a missing CA is generated. Unless the loader suspends CAs, a loss is an error.
func (s *signerLoader) findLosses(ctx context.Context, config *apissigners.Configuration) (l losses, err error) {
	l.suspended, l.withoutCRL, l.keptRings = map[string]error{}, map[string]error{}, map[string]keyring.Ring{}
	generated := generatedAuthorities(config)
	l.state, err = s.binding.Check(ctx, func(ctx context.Context) (bool, error) { return s.keysUsed(ctx, generated) })
	databaseLost := s.suspends && errors.Is(err, binding.ErrOtherDatabase)
	if databaseLost {
		for _, authority := range config.Authorities {
			l.suspended[authority.Name] = err
		}
	} else if err != nil {
		return l, err
	}
	for _, name := range generated {
		if !databaseLost && !l.state.Knows(name) {
			continue
		}
		ring, found, err := s.store.Find(ctx, name)
		if err == nil && !found {
			err = l.state.ForgetMissing(ctx, name)
		}
		switch {
		case errors.Is(err, keyring.ErrUnusableFiles): // loading the CA renews its certificate, or names the cause
		case err != nil:
			return l, fmt.Errorf("authority %q: %w", name, err)
		case databaseLost:
			l.keptRings[name] = ring
		default:
			if lost := l.state.CheckKey(name, ring); lost != nil {
				l.suspended[name] = lost
			}
		}
	}
	if databaseLost {
		return l, s.exemptPodCAs(ctx, config, l)
	}
	if s.suspends || len(l.suspended) == 0 {
		return l, nil
	}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(l.suspended)) {
		errs = append(errs, l.suspended[name])
	}
	return l, errors.Join(errs...)
}

// exemptPodCAs lets the CAs that serve only pods sign although the database is lost, because their certificates have no records and
// name no CRL. One that lacks its key stays suspended, so that the root in the cluster's trust bundle is not replaced.
func (s *signerLoader) exemptPodCAs(ctx context.Context, config *apissigners.Configuration, l losses) error {
	for _, authority := range cacontroller.Describe(config, l.keptRings) {
		if len(authority.PodSigners) == 0 || len(authority.Signers) > 0 {
			continue
		}
		if !authority.FromFiles() {
			exchanged, err := s.binding.Contradicts(ctx, authority.Name, authority.Ring)
			if err != nil {
				return err
			}
			if exchanged || len(authority.Ring.Keys) == 0 {
				continue
			}
		}
		l.withoutCRL[authority.Name] = l.suspended[authority.Name]
		delete(l.suspended, authority.Name)
	}
	return nil
}

// rememberKeys stores the keys of the CAs in the database. Those from files count too, so that no CA is generated in their place.
func (s *signerLoader) rememberKeys(ctx context.Context, config *apissigners.Configuration, o opened) error {
	rings := maps.Clone(o.rings)
	maps.DeleteFunc(rings, func(name string, _ keyring.Ring) bool { return o.suspended[name] != nil })
	for _, name := range generatedAuthorities(config) {
		if o.suspended[name] == nil && o.state.CheckKey(name, rings[name]) != nil {
			return keyring.ErrConflict // it has changed since findLosses
		}
	}
	// This replica may have yet to load another's change of the server's own CA.
	if own, found := s.catalog.Get(keyring.OwnAuthority); found && o.state.CheckKey(own.Name, own.Ring) == nil {
		rings[own.Name] = own.Ring
	}
	return o.state.Save(ctx, rings)
}

// recheckLosses makes the next Refresh reload the CAs if a loss may have been accepted or repaired.
func (s *signerLoader) recheckLosses(ctx context.Context) error {
	if !s.suspends {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	changed, err := s.binding.ClaimChanged(ctx)
	s.stale = s.stale || changed || len(s.suspended) > 0 || len(s.withoutCRL) > 0
	return err
}
