// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"encoding/json"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

// A copy of a data directory or of etcd has the lineage of the original, and repeats its later revisions. So lineages alone do not
// show what each side of a restore has seen.

// isACMEState reports whether mergeGrants decides a key.
func isACMEState(key string) bool { return rollback.IsACMEGrant(key) || isMarker(key) }

func isMarker(key string) bool {
	_, _, found := rollback.ParseMarker(key)
	return found
}

// side is what an archive or a database knows about one key.
type side struct {
	// value is nil if the object does not exist.
	value []byte
	// marked has the digests of the UIDs that objects at this key have had.
	marked sets.Set[string]
}

func sidesOf(entries map[string][]byte) map[string]side {
	sides := map[string]side{}
	for key := range entries {
		objectKey, uid, found := rollback.ParseMarker(key)
		if !found {
			objectKey = key
		}
		if sides[objectKey].marked == nil {
			sides[objectKey] = side{value: entries[objectKey], marked: sets.New[string]()}
		}
		if found {
			sides[objectKey].marked.Insert(digest(uid))
		}
	}
	return sides
}

// withdrawnBy reports whether the other side has had this side's object, and has deleted it.
func (s side) withdrawnBy(other side) bool {
	if s.value == nil {
		return false
	}
	uid, otherUID := versionOf(s.value).UID, versionOf(other.value).UID
	if uid != "" && (otherUID != "" || other.value == nil) {
		return other.marked.Has(uid) && otherUID != uid
	}
	// The UID of an encrypted object is unknown, but is among the marked ones.
	goneOrReplaced := other.value == nil || len(other.marked) > max(len(s.marked), 1)
	return len(other.marked) > 0 && other.marked.IsSuperset(s.marked) && goneOrReplaced
}

// unknownTo reports whether this side has an object that the other side has never had.
func (s side) unknownTo(other side) bool {
	return s.value != nil && other.value == nil && !other.marked.IsSuperset(s.marked)
}

// mergeByMarkers decides an object that one side has withdrawn or has never had. Objects of v0.6.0 and earlier have no markers.
func mergeByMarkers(archived, stored side) (value []byte, decided bool) {
	archivedIsGone, storedIsGone := archived.withdrawnBy(stored), stored.withdrawnBy(archived)
	switch {
	case archivedIsGone && storedIsGone:
		return nil, true
	case storedIsGone:
		return archived.value, true
	case archivedIsGone, stored.unknownTo(archived):
		return stored.value, true
	case archived.unknownTo(stored):
		return archived.value, true
	}
	return nil, false
}

// missesBackup reports whether the database is shown to lack changes that the backup has.
func (s grantStates) missesBackup(base baseline, archived, stored map[string]side) bool {
	var backup Position
	if len(s.backup.History) > 0 {
		backup = s.backup.History[0]
	}
	isBehind := func(revision int64) bool {
		return backup.Lineage == base.Lineage && revision != 0 && revision < backup.Revision
	}
	if isBehind(s.revision) {
		return true
	}
	for key := range s.archived {
		if isMarker(key) && s.stored[key] == nil {
			return true
		}
	}
	for key, here := range stored {
		there, version := archived[key], versionOf(here.value)
		// An object that a restore has brought keeps the revision and the time of its origin.
		restoredSince := s.precedesBaseline(base) && version == base.Versions[digest(key)]
		if here.value == nil || version == versionOf(there.value) || here.unknownTo(there) || restoredSince {
			continue
		}
		missesWithdrawal := there.value == nil && createdBefore(here.value, backup.Time)
		missesDeactivation := isDeactivated(there.value) && !isDeactivated(here.value)
		if isBehind(s.modified[key]) || missesWithdrawal || missesDeactivation {
			return true
		}
	}
	return false
}

// precedesBaseline reports whether a backup of this database was taken before the database was restored from its present baseline.
func (s grantStates) precedesBaseline(base baseline) bool {
	if s.backup.Lineage != base.Lineage || len(s.backup.History) < 2 || len(base.History) == 0 {
		return false
	}
	order, certain := s.backup.History[1].compare(base.History[0])
	return certain && order < 0
}

// createdBefore is false for an encrypted object.
func createdBefore(value []byte, t time.Time) bool {
	var object struct {
		Metadata struct{ CreationTimestamp time.Time }
	}
	if json.Unmarshal(value, &object) != nil {
		return false
	}
	created := object.Metadata.CreationTimestamp
	return !created.IsZero() && created.Before(t)
}
