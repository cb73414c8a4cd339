// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"crypto/rand"
	"encoding/json"
	"path"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pinnace-io/pinnace/internal/pki/grantreport"
	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

// grantStates are the two sides of a restore. The maps have the ACME credentials and accounts, and their markers, by etcd key.
type grantStates struct {
	archived, stored map[string][]byte
	// revision is that of the replaced database, and modified has that of each of its objects. 0 means unknown.
	revision int64
	modified map[string]int64
	// backup describes the archive, and base is the baseline of the replaced database.
	backup, base baseline
	// lastHold is the value of the replaced database's last hold, even if that has ended.
	lastHold string
	// complete is false if the replaced database is missing, damaged or unrelated to the archive.
	complete bool
	// needsHold is true if something other than ACME needs a hold.
	needsHold bool
}

// mergedGrants is the state after a restore.
type mergedGrants struct {
	objects map[string][]byte
	base    baseline
	// hold is the value of the hold that must begin before the objects are written, or empty.
	hold string
	CarriedOver
}

// laterSide says which side of a restore has seen all that the other has.
type laterSide int

const (
	// neitherKnown means that each side may have changes that the other lacks.
	neitherKnown laterSide = iota
	databaseIsLater
	// archiveIsLater means that the archive is later than the baseline. The database may have changed since that too.
	archiveIsLater
)

// mergeGrants decides the ACME credentials and accounts after a restore, in both modes. The later state of an object
// wins, and so does a withdrawal on either side. In doubt, the object is kept, and a hold suspends it.
func mergeGrants(s grantStates, now time.Time) mergedGrants {
	later, base := s.laterSide()
	archived, stored := sidesOf(s.archived), sidesOf(s.stored)
	var isCopy bool
	if later == databaseIsLater && s.missesBackup(base, archived, stored) {
		later = neitherKnown
		isCopy = s.backup.Lineage == base.Lineage
	}
	if isCopy {
		base.Lineage = rand.Text() // otherwise the original's next backup could pass for an earlier one
	}
	merged := mergedGrants{objects: map[string][]byte{}, base: base}
	var returned, omitted, disputed []string
	for _, key := range sets.List(sets.KeySet(s.archived).Union(sets.KeySet(s.stored))) {
		if isMarker(key) {
			merged.objects[key] = []byte(rollback.MarkerValue)
			continue
		}
		value, certain := mergeByMarkers(archived[key], stored[key])
		if !certain {
			value, certain = mergeGrant(s.archived[key], s.stored[key], base.Versions[digest(key)], later)
		}
		if !certain {
			disputed = append(disputed, path.Base(key))
		}
		if value == nil {
			omitted = append(omitted, path.Base(key))
			continue
		}
		merged.objects[key] = value
		if versionOf(value) != versionOf(s.stored[key]) {
			returned = append(returned, path.Base(key))
		}
	}

	if !s.complete || later == archiveIsLater || isCopy {
		merged.base = s.backup
		merged.base.Lineage = base.Lineage
		merged.base.Hold = base.Hold
	}
	if s.needsHold || len(returned) > 0 || len(disputed) > 0 {
		merged.hold = rollback.NewHold(now)
		merged.base.Hold = merged.hold
	}
	if len(omitted) > 0 {
		merged.Notes = []string{"These ACME credentials and accounts were withdrawn, and stay so: " + grantreport.JoinNames(omitted)}
	}
	if len(disputed) > 0 && (s.complete || len(s.stored) > 0) {
		merged.Warnings = []string{"the backup and the replaced database disagree about these ACME credentials and accounts, " +
			"and either may be right. They are kept, so check them before you resume: " + grantreport.JoinNames(disputed)}
	}
	if isCopy && len(returned) > 0 {
		merged.Warnings = append(merged.Warnings, "the replaced database lacks changes that the backup has, as a copy would. "+
			"These ACME credentials and accounts come from the backup: "+grantreport.JoinNames(returned))
	}
	return merged
}

// laterSide also returns the part of the database's baseline that still applies.
func (s grantStates) laterSide() (laterSide, baseline) {
	if !s.complete {
		return neitherKnown, baseline{Lineage: rand.Text(), Hold: s.lastHold}
	}
	base := s.base.after(s.lastHold)
	if s.backup.Lineage == base.Lineage {
		return databaseIsLater, base
	}
	// Revisions and times order only the backups of one lineage.
	ancestor := slices.IndexFunc(base.History, func(p Position) bool { return p.Lineage == s.backup.Lineage })
	if ancestor < 0 || len(s.backup.History) == 0 {
		return neitherKnown, base
	}
	switch order, certain := s.backup.History[0].compare(base.History[ancestor]); {
	case certain && order <= 0:
		return databaseIsLater, base
	case certain && ancestor == 0: // the baseline describes the objects of only that backup
		return archiveIsLater, base
	default:
		return neitherKnown, base
	}
}

// mergeGrant decides one object. A side's value is nil if it lacks the object.
func mergeGrant(archived, stored []byte, base objectVersion, later laterSide) (value []byte, certain bool) {
	inArchive, inDatabase, inBase := versionOf(archived), versionOf(stored), base != objectVersion{}
	switch {
	case later == databaseIsLater, inArchive == inDatabase:
		return stored, true
	case inBase && stored == nil && inArchive.UID == base.UID: // the database has withdrawn it
		return nil, true
	case inBase && inArchive == base: // only the database has changed it
		return stored, true
	case later == archiveIsLater && inDatabase == base: // only the archive has changed it
		return archived, true
	case later == archiveIsLater && archived == nil && inBase && inDatabase.UID == base.UID: // the archive has withdrawn it
		return nil, true
	case later == archiveIsLater && archived == nil: // created since the baseline
		return stored, true
	case isDeactivated(archived):
		return archived, true
	case isDeactivated(stored):
		return stored, true
	case stored == nil:
		return archived, false
	default:
		return stored, false
	}
}

// isDeactivated is false for an encrypted account.
func isDeactivated(value []byte) bool {
	var account struct{ Spec struct{ Deactivated bool } }
	return json.Unmarshal(value, &account) == nil && account.Spec.Deactivated
}
