// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"time"
)

const (
	// baselineKey holds the baseline of a database. It has the same prefix as rollback.HoldKey.
	baselineKey = "rollback.pinnace.dev/baseline"
	// maxBaselineBytes is below etcd's limit for a request.
	maxBaselineBytes = 1 << 20
	// maxHistory limits the ancestors that a database knows. A backup of an earlier one cannot be ordered.
	maxHistory = 32
)

// Position says where a database stood when it was backed up.
type Position struct {
	Lineage string `json:"lineage,omitempty"`
	// Revision and Time are zero if they are unknown.
	Revision int64     `json:"revision,omitempty"`
	Time     time.Time `json:"time,omitzero"`
}

// baseline describes a backup. A database that has lost its data keeps the baseline of the latest backup that it was
// restored from, because it knows nothing of what happened between that backup and the loss.
type baseline struct {
	// Lineage identifies a database from one loss of its data to the next. It is empty until the first loss. It also changes
	// when a restore finds that the database is a copy.
	Lineage string `json:"lineage,omitempty"`
	// History has the position of the backup, then that of the backup which its database was restored from, and so on.
	History []Position `json:"history,omitempty"`
	// Versions describes the backup's ACME objects, by the digest of their keys.
	Versions map[string]objectVersion `json:"versions,omitempty"`
	// Hold is the value of the last hold that the baseline accounts for.
	Hold string `json:"hold,omitempty"`
}

// parseBaseline returns the zero value if there is none, or if it is damaged.
func parseBaseline(value []byte) (b baseline) {
	if json.Unmarshal(value, &b) != nil {
		return baseline{}
	}
	return b
}

// after returns the baseline of a database whose last hold has the given value. If an earlier release or a snapshot of etcd has
// caused that hold, nothing says how far the database went back, and the hold names its lineage.
func (b baseline) after(lastHold string) baseline {
	if lastHold == b.Hold {
		return b
	}
	return baseline{Lineage: lastHold, Hold: lastHold}
}

// ofBackup describes a backup of the database that has this baseline.
func (b baseline) ofBackup(revision int64, created time.Time, objects map[string][]byte) baseline {
	history := append([]Position{{Lineage: b.Lineage, Revision: revision, Time: created}}, b.History...)
	return baseline{Lineage: b.Lineage, History: history[:min(len(history), maxHistory)], Versions: versionsOf(objects)}
}

// encode leaves the backup unknown if its description is too large.
func (b baseline) encode() ([]byte, error) {
	value, err := json.Marshal(b)
	if len(value) > maxBaselineBytes {
		return json.Marshal(baseline{Lineage: b.Lineage, Hold: b.Hold})
	}
	return value, err
}

// compare orders two backups of one lineage. The result is uncertain unless revisions and times agree, because a clock
// can be wrong, and a new etcd repeats revisions.
func (p Position) compare(other Position) (order int, certain bool) {
	byRevision, byTime := cmp.Compare(p.Revision, other.Revision), p.Time.Compare(other.Time)
	if p.Time.IsZero() || other.Time.IsZero() {
		byTime = 0
	}
	return cmp.Or(byRevision, byTime), p.Revision != 0 && other.Revision != 0 && byRevision*byTime >= 0
}

// objectVersion is zero for an object that does not exist.
type objectVersion struct {
	// UID is empty if the object is encrypted.
	UID     string `json:"u,omitempty"`
	Content string `json:"c"`
}

// versionOf ignores an object's annotations, so that lifting a suspension does not count as a change.
func versionOf(value []byte) objectVersion {
	if value == nil {
		return objectVersion{}
	}
	var object struct {
		Metadata     struct{ UID string }
		Spec, Status json.RawMessage
	}
	if json.Unmarshal(value, &object) != nil {
		return objectVersion{Content: digest(string(value))}
	}
	return objectVersion{UID: digest(object.Metadata.UID), Content: digest(string(object.Spec) + string(object.Status))}
}

func versionsOf(objects map[string][]byte) map[string]objectVersion {
	versions := map[string]objectVersion{}
	for key, value := range objects {
		if !isMarker(key) {
			versions[digest(key)] = versionOf(value)
		}
	}
	return versions
}

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return base64.RawStdEncoding.EncodeToString(sum[:9])
}
