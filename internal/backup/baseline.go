// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/rollback"
)

// These keys have the same prefix as rollback.HoldKey.
const (
	// baselineKey exists if v0.6.0 has made the last restore, and has thereby replaced the database's markers with the archive's.
	baselineKey = "rollback.pinnace.dev/baseline"
	// markersSinceKey replaces baselineKey in the next restore. It holds side.markersSince.
	markersSinceKey = "rollback.pinnace.dev/markers-since"
)

// markersSince takes the values of those keys in a database at the given time.
func markersSince(base, since []byte, at time.Time) time.Time {
	if base != nil {
		return at
	}
	return parseTime(since)
}

// parseTime returns the zero time unless the value is a rollback.Timestamp.
func parseTime(value []byte) time.Time {
	t, _ := time.Parse(time.RFC3339, string(value))
	return t
}

// baseline is how v0.6.0 describes the backup from which a database was restored after a loss of its data.
type baseline struct {
	// Lineage identifies a database from one loss of its data to the next. Copies share it, so it proves no order.
	Lineage string `json:"lineage"`
	// Versions describes the backup's ACME objects, by the digest of their keys.
	Versions map[string]baselineVersion `json:"versions"`
	// Hold is the value of the last hold that the baseline accounts for.
	Hold string `json:"hold"`
}

// baselineVersion has digests. For an encrypted object, UID is empty, and Content covers the whole value.
type baselineVersion struct {
	UID     string `json:"u"`
	Content string `json:"c"`
}

// parseBaseline ignores a baseline that is damaged or precedes the last hold. That hold then names the lineage.
func parseBaseline(value []byte, lastHold string) (b baseline) {
	if json.Unmarshal(value, &b) != nil || b.Hold != lastHold {
		return baseline{Lineage: lastHold}
	}
	return b
}

// deletions returns markers for the archived objects that the database has had since its baseline, and no longer has.
func (b baseline) deletions(archived, stored map[string][]byte) (markers []rollback.Marker) {
	for key, value := range archived {
		had, found := b.Versions[digest(key)]
		if found && stored[key] == nil && (had.UID == digest(parseGrant(value).Metadata.UID) || had.Content == digest(string(value))) {
			markers = append(markers, rollback.Marker{Object: key, From: rollback.VersionOf(value)})
		}
	}
	return markers
}

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return base64.RawStdEncoding.EncodeToString(sum[:9])
}
