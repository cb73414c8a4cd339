// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"encoding/json"
	"time"
)

// A copy of a data directory or of etcd has the lineage of the original, and repeats its later revisions. So lineages alone do not
// show that a database has seen what a backup has. The objects of the database can show that it has not.

// revisions are those of a stored object. Each is 0 if it is unknown.
type revisions struct{ created, modified int64 }

// missesBackup reports whether the database is shown to lack changes that the backup has.
func (s grantStates) missesBackup(base baseline) bool {
	backup := s.position(base)
	if s.revision != 0 && s.revision < backup.Revision {
		return true
	}
	for key, stored := range s.stored {
		archived := s.archived[key]
		if versionOf(archived) == versionOf(stored) {
			continue
		}
		modified := s.revisions[key].modified
		unchangedSince := modified != 0 && modified <= backup.Revision
		older, _ := s.createdBefore(key, backup)
		missesWithdrawal := archived == nil && older
		missesDeactivation := isDeactivated(archived) && !isDeactivated(stored)
		if unchangedSince || missesWithdrawal || missesDeactivation {
			return true
		}
	}
	return false
}

// position returns that of the backup. It has a revision only if those of the database can be compared with it.
func (s grantStates) position(base baseline) Position {
	if len(s.backup.History) == 0 {
		return Position{}
	}
	position := s.backup.History[0]
	if position.Lineage != base.Lineage {
		position.Revision = 0
	}
	return position
}

// createdBefore reports whether a stored object is older than a backup by its revision or its time. That is certain if the revision
// says so, and the time does not contradict it.
func (s grantStates) createdBefore(key string, backup Position) (older, certain bool) {
	var object struct {
		Metadata struct{ CreationTimestamp time.Time }
	}
	_ = json.Unmarshal(s.stored[key], &object) // the time of an encrypted object is unknown
	created := Position{Revision: s.revisions[key].created, Time: object.Metadata.CreationTimestamp}
	byRevision := created.Revision != 0 && created.Revision <= backup.Revision
	byTime := !created.Time.IsZero() && created.Time.Before(backup.Time)
	laterByTime := !backup.Time.IsZero() && created.Time.After(backup.Time)
	return byRevision || byTime, byRevision && !laterByTime
}
