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
)

// baseline describes a backup. A database that has lost its data keeps the baseline of the latest backup that it was
// restored from, because it knows nothing of what happened between that backup and the loss.
type baseline struct {
	// Lineage identifies a database from one loss of its data to the next. It is empty until the first loss.
	Lineage string `json:"lineage,omitempty"`
	// From is the lineage of the backup, in the baseline of a database.
	From string `json:"from,omitempty"`
	// Revision and Time are those of the backup. They are zero if they are unknown.
	Revision int64     `json:"revision,omitempty"`
	Time     time.Time `json:"time,omitzero"`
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

// encode leaves the backup unknown if its description is too large.
func (b baseline) encode() ([]byte, error) {
	value, err := json.Marshal(b)
	if len(value) > maxBaselineBytes {
		return json.Marshal(baseline{Lineage: b.Lineage, Hold: b.Hold})
	}
	return value, err
}

// compare orders two backups. The result is uncertain unless revisions and times agree, because a clock can be wrong,
// and a new etcd repeats revisions.
func (b baseline) compare(other baseline) (order int, certain bool) {
	byRevision, byTime := cmp.Compare(b.Revision, other.Revision), b.Time.Compare(other.Time)
	if b.Time.IsZero() || other.Time.IsZero() {
		byTime = 0
	}
	return cmp.Or(byRevision, byTime), b.Revision != 0 && other.Revision != 0 && byRevision*byTime >= 0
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
		versions[digest(key)] = versionOf(value)
	}
	return versions
}

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return base64.RawStdEncoding.EncodeToString(sum[:9])
}
