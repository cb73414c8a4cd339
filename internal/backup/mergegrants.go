// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"bytes"
	"encoding/json"
	"maps"
	"path"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/pki/grantstate"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

// isACMEState reports whether mergeGrants decides a key.
func isACMEState(key string) bool { return rollback.IsACMEGrant(key) || isMarkerOrDispute(key) }

func isMarkerOrDispute(key string) bool {
	_, isMarker := rollback.ParseMarker(key)
	return isMarker || isDispute(key)
}

func isDispute(key string) bool {
	_, found := rollback.ParseDispute(key)
	return found
}

// side is an archive, or the database that it replaces.
type side struct {
	// entries has the keys for which isACMEState is true.
	entries map[string][]byte
	// markersSince is the time up to which markers may have been lost.
	markersSince time.Time
	// backedUp is zero for the database, and if it is unknown.
	backedUp time.Time
}

// grantStates are the two sides of a restore.
type grantStates struct {
	archived, stored side
	// base is the baseline of the replaced database.
	base baseline
	// complete is false if the replaced database is missing, damaged or unrelated to the archive.
	complete bool
	// needsHold is true if a hold must begin even though no ACME object changes.
	needsHold bool
}

// mergedGrants is the state after a restore.
type mergedGrants struct {
	side
	// hold is the value of the hold that must begin before the entries are written, or empty.
	hold string
	CarriedOver
}

// mergeGrants decides the ACME credentials and accounts after a restore, in both modes. A deletion on either side wins, and so does
// a version that markers prove to be later. In doubt, the object is kept, and a dispute suspends it.
func mergeGrants(s grantStates, now time.Time) mergedGrants {
	entries, timestamp := map[string][]byte{}, []byte(rollback.Timestamp(now))
	for _, deletion := range s.base.deletions(s.archived.entries, s.stored.entries) {
		entries[deletion.Key()] = timestamp
	}
	maps.Copy(entries, s.archived.entries)
	maps.Copy(entries, s.stored.entries)
	histories, hold := historiesOf(entries), rollback.NewHold(now)
	_, id := rollback.ParseHold(hold)
	var omitted, disputed []string
	for _, key := range sets.List(sets.KeySet(entries)) {
		if !rollback.IsACMEGrant(key) {
			continue
		}
		value, certain := s.mergeGrant(key, histories[key])
		entries[key] = value
		if value == nil {
			delete(entries, key)
			omitted = append(omitted, path.Base(key))
		} else if !certain && !parseGrant(value).hasEnded() {
			entries[rollback.Dispute{Object: key, ID: id}.Key()] = timestamp
			disputed = append(disputed, path.Base(key))
		}
	}

	merged := mergedGrants{entries: entries, markersSince: s.stored.markersSince}
	if s.archived.markersSince.After(merged.markersSince) {
		merged.markersSince = s.archived.markersSince
	}
	if s.needsHold || s.stored.lacksAnyOf(entries) {
		merged.hold = hold
	}
	if len(omitted) > 0 {
		merged.Notes = []string{"These ACME credentials and accounts were withdrawn, and stay so: " + grantstate.JoinNames(omitted)}
	}
	if len(disputed) > 0 {
		merged.Warnings = []string{"the backup and the replaced database disagree about these ACME credentials and accounts, and either may be right. " +
			`They stay suspended until you withdraw them, or name their credential in "pinnace acme resume": ` + grantstate.JoinNames(disputed)}
	}
	return merged
}

// mergeGrant decides one object. The value is nil if it was deleted.
func (s grantStates) mergeGrant(key string, h history) (value []byte, certain bool) {
	archived, stored := h.unlessDeleted(s.archived.entries[key]), h.unlessDeleted(s.stored.entries[key])
	switch {
	case bytes.Equal(archived, stored):
		return stored, true
	case archived == nil:
		return stored, s.archived.neverHad(stored, h.creation(stored), s.stored)
	case stored == nil && !s.complete: // lost data does not disagree, and the hold covers what it knew
		return archived, s.stored.entries[h.creation(archived)] == nil
	case stored == nil:
		return archived, s.stored.neverHad(archived, h.creation(archived), s.archived)
	case h.isLater(stored, archived):
		return stored, true
	case h.isLater(archived, stored):
		return archived, true
	case !rollback.VersionOf(archived).SameUID(rollback.VersionOf(stored)):
		return stored, false
	case parseGrant(archived).hasEnded():
		return archived, true
	default:
		return stored, parseGrant(archived).content() == parseGrant(stored).content()
	}
}

// neverHad reports whether s cannot have deleted an object that only the other side has. creation is from history.creation.
func (s side) neverHad(value []byte, creation string, other side) bool {
	if s.entries[creation] != nil {
		return false
	}
	created := parseTime(other.entries[creation])
	if created.After(s.markersSince) {
		return true
	}
	if created.IsZero() {
		created = parseGrant(value).Metadata.CreationTimestamp
	}
	return !s.backedUp.IsZero() && created.After(s.backedUp)
}

// lacksAnyOf ignores markers, and disputes, each of which suspends only its own credential.
func (s side) lacksAnyOf(entries map[string][]byte) bool {
	for key, value := range entries {
		if rollback.IsACMEGrant(key) && !bytes.Equal(value, s.entries[key]) {
			return true
		}
	}
	return false
}

// grantFields is what a restore reads of a credential or an account.
type grantFields struct {
	Metadata struct {
		UID                                  string
		CreationTimestamp, DeletionTimestamp time.Time
	}
	Spec, Status json.RawMessage
}

func parseGrant(value []byte) (g grantFields) {
	_ = json.Unmarshal(value, &g) // fails for an encrypted object
	return g
}

// content omits annotations, so that two sides that have each lifted a suspension still agree.
func (g grantFields) content() string { return string(g.Spec) + string(g.Status) }

// hasEnded reports whether an account can never work again.
func (g grantFields) hasEnded() bool {
	var spec struct{ Deactivated bool }
	_ = json.Unmarshal(g.Spec, &spec) // an encrypted object has none
	return spec.Deactivated || !g.Metadata.DeletionTimestamp.IsZero()
}
