// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

// loginStates are the two sides of a restore.
type loginStates struct {
	backup           stagedBackup
	archived, stored rollback.Logins
	// storedRevision is the highest revision that the replaced database can have. It is 0 unless that database is complete.
	storedRevision int64
	// lastBump is the revision that the last restore has given to that database, which is also its time in microseconds.
	lastBump int64
}

// forked reports whether the archive lacks the last restore of the replaced database, and is not known to precede it.
func (s loginStates) forked() bool {
	return s.backup.Revision < s.lastBump && (s.backup.CreatedAt.IsZero() || s.backup.CreatedAt.After(time.UnixMicro(s.lastBump)))
}

// mayLoseRevocations is false if the replaced database is a later state of the archive's, and so has all of its revocations.
func (s loginStates) mayLoseRevocations() bool {
	switch {
	case s.backup.Final:
		return false
	case s.storedRevision == 0 || s.storedRevision < s.backup.Revision: // it is lost, or an earlier copy
		return true
	case s.forked():
		return true
	case s.archived.ID == s.stored.ID:
		return false
	}
	// The archive is from another line of history, unless it precedes the restore from which the replaced database descends.
	return s.stored.ID == "" || s.archived.RestoredAt.After(s.stored.RestoredAt) || s.backup.CreatedAt.After(s.stored.RestoredAt)
}

func (s loginStates) merged(now time.Time) rollback.Logins {
	if s.mayLoseRevocations() {
		return rollback.HoldLogins(now)
	}
	merged := s.stored
	if s.backup.Final {
		merged = s.archived
	}
	merged.ServingSince = time.Time{} // a hold that continues also covers the records that this restore adds
	return merged
}
