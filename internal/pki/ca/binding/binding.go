// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package binding detects that the CA keys or their database are lost or exchanged. The two are stored apart. Without the
// database, revoked certificates would be valid again; without a key, a new CA would take the place of the trusted one.
//
// The database has a record with its ID and the keys of its CAs. The keys have a Claim with that ID. See ADR 0037.
package binding

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

const timeout = 30 * time.Second

var (
	// ErrOtherDatabase means that the database is not the one with the revocations of the CA keys.
	ErrOtherDatabase = errors.New("the CA keys belong to another database")
	// ErrKeyLost means that a CA lacks the key with which the database has last seen it.
	ErrKeyLost = errors.New("has lost its key")
)

// Binding compares a server's CA keys with its database. It is not safe for concurrent use. A nil Binding accepts everything.
type Binding struct {
	Database Database
	Claims   ClaimStore
	// Service is the namespace/name of an aggregated server's Service. It is empty in standalone mode.
	Service string

	// expected is the claim that fits the database, as of the last successful Check or Save.
	expected Claim
}

// Check fails with ErrOtherDatabase unless the keys belong to the database. Call it before any key is loaded or generated, and then
// use the State. keysUsed reports whether a server has run with the keys, which matters if they have no claim.
func (b *Binding) Check(ctx context.Context, keysUsed func(context.Context) (bool, error)) (*State, error) {
	if b == nil {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		if state, err := b.check(ctx, keysUsed); !errors.Is(err, keyring.ErrConflict) {
			return state, err
		}
	}
}

// check reads the keys' side before the database, because other replicas write them in the opposite order.
func (b *Binding) check(ctx context.Context, keysUsed func(context.Context) (bool, error)) (*State, error) {
	claim, err := b.Claims.Load(ctx)
	if err != nil {
		return nil, err
	}
	used := claim.Database != ""
	if !used {
		if used, err = keysUsed(ctx); err != nil {
			return nil, err
		}
	}
	found, err := b.Database.read(ctx)
	if err != nil {
		return nil, err
	}
	next, matches := pair(claim, used, found)
	if !matches {
		return nil, b.refuse(ctx, found)
	}
	state := &State{binding: b, claim: claim, stored: found.storedRecord, adopted: found.predatesRecords}
	if !next.equal(found.record) {
		if err := state.write(ctx, next, b.Database.Hold.ForgetRestore()); err != nil {
			return nil, err
		}
	}
	b.expected = next.claim()
	return state, nil
}

// pair returns the record with which a database belongs to the keys that have a claim, or false if it does not belong to them.
func pair(claim Claim, keysUsed bool, found contents) (next record, matches bool) {
	next = found.clone()
	restored := found.restored != rollback.NotRestored
	same := claim.Database == found.ID && (restored || found.LastRestore >= claim.LastRestore)
	switch {
	case found.ID != "" && (same || claim.Database == "" || slices.Contains(found.Replaces, claim.Database)):
		// Keys without a claim, such as those of a new replica, are recognized by CheckKey.
	case found.ID != "" && found.restored == rollback.RestoredWithKeys:
		next.Replaces = append(next.Replaces, claim.Database)
	case found.predatesRecords && (claim.Database == "" || restored):
		next.ID = cmp.Or(claim.Database, rand.Text())
	case !keysUsed:
		next = record{ID: rand.Text(), Authorities: map[string]string{}}
	case claim.Accept.Database:
		// The ID is new, so that the lost database is refused if it comes back.
		replaces := slices.DeleteFunc(append(next.Replaces, found.ID, claim.Database), func(id string) bool { return id == "" })
		next = record{ID: rand.Text(), Replaces: replaces, Authorities: next.Authorities}
		next.expectAnyKeys()
	default:
		return record{}, false
	}
	if restored {
		next.LastRestore = max(found.readAt, found.LastRestore+1, claim.LastRestore+1)
	}
	if found.restored == rollback.RestoredWithKeys { // the restore has decided which keys stay
		next.expectAnyKeys()
	}
	for _, name := range claim.Authorities {
		if _, known := next.Authorities[name]; !known && !claim.Accept.Keys {
			next.Authorities[name] = anyKey
		}
	}
	if claim.Accept.Keys && claim.Accept.Database { // an unknown key comes without its revocations
		next.Authorities = nil
	}
	return next, true
}

// refuse gives an empty database a record without an ID. Otherwise the objects that an aggregated server goes on to store would
// make it look like the database of an earlier release.
func (b *Binding) refuse(ctx context.Context, found contents) error {
	if found.revision == 0 && !found.predatesRecords {
		if _, err := b.Database.write(ctx, record{}, 0); err != nil && !errors.Is(err, rpctypes.ErrNoSpace) {
			return err
		}
	}
	return OtherDatabase(b.Service)
}

// Contradicts reports whether a database that Check has refused remembers another key for a CA.
func (b *Binding) Contradicts(ctx context.Context, authority string, ring keyring.Ring) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	stored, err := b.Database.readRecord(ctx)
	if err != nil {
		return false, err
	}
	state := State{binding: b, stored: stored}
	return state.CheckKey(authority, ring) != nil, nil
}

// OtherDatabase returns ErrOtherDatabase with the ways out. service is as in Binding.
func OtherDatabase(service string) error {
	return fmt.Errorf("%w, and this one lacks their revocations: use the previous database and its --etcd-servers and --etcd-prefix, "+
		`run "pinnace restore", or make revoked certificates valid again with %s`, ErrOtherDatabase, command("--database", service))
}

func command(flag, service string) string {
	if service == "" {
		return fmt.Sprintf(`"pinnace accept-loss %s" for this --data-dir`, flag)
	}
	return fmt.Sprintf(`"pinnace accept-loss %s --service=%s"`, flag, service)
}

// ClaimChanged reports whether the claim is not what the last Check and Save have left.
func (b *Binding) ClaimChanged(ctx context.Context) (bool, error) {
	if b == nil {
		return false, nil
	}
	claim, err := b.Claims.Load(ctx)
	return err == nil && !claim.Equal(b.expected), err
}
