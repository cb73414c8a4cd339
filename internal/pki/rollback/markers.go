// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rollback

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"path"
	"strings"
)

// markerDir is among the keys of the API group, which backups include. It sorts after the objects.
const markerDir = "acmemarkers"

// Marker records that one version of an ACME credential or account has replaced another. That is how a restore proves which side
// is later. Revisions cannot, because a copy of a database repeats those of the original.
//
// A marker is true in every database that gets it. Markers can be missing: v0.6.0 writes none, and its restores lose some.
type Marker struct {
	// Object is the etcd key of the credential or account.
	Object string
	// From is empty for a creation, and To for a deletion.
	From, To Version
}

// Key returns the marker's etcd key. Its value is the Timestamp of the change.
func (m Marker) Key() string {
	return keyPrefix(markerDir, m.Object) + string(m.From) + ":" + string(m.To)
}

// ParseMarker reverses Key. It returns false for any other key.
func ParseMarker(key string) (Marker, bool) {
	object, versions, found := cutObject(markerDir, key)
	from, to, hasBoth := strings.Cut(versions, ":")
	return Marker{Object: object, From: Version(from), To: Version(to)}, found && hasBoth
}

// keyPrefix starts the keys in dir that are about an object.
func keyPrefix(dir, object string) string {
	resource := path.Dir(object)
	return path.Join(path.Dir(resource), dir, path.Base(resource)+":"+path.Base(object)+":")
}

// cutObject reverses keyPrefix.
func cutObject(dir, key string) (object, rest string, found bool) {
	parent := path.Dir(key)
	if path.Base(parent) != dir {
		return "", "", false
	}
	resource, rest, _ := strings.Cut(path.Base(key), ":")
	name, rest, found := strings.Cut(rest, ":")
	object = path.Join(path.Dir(parent), resource, name)
	return object, rest, found && IsACMEGrant(object)
}

// Version identifies the stored bytes of an object, because a restore has no encryption keys.
type Version string

// VersionOf returns the empty version for nil.
func VersionOf(value []byte) Version {
	if value == nil {
		return ""
	}
	var object struct{ Metadata struct{ UID string } }
	_ = json.Unmarshal(value, &object) // fails for an encrypted object
	sum := sha256.Sum256(value)
	return Version(hex.EncodeToString(sum[:16]) + "." + object.Metadata.UID)
}

// SameUID is false if either object is encrypted.
func (v Version) SameUID(other Version) bool {
	_, uid, _ := strings.Cut(string(v), ".")
	return uid != "" && strings.HasSuffix(string(other), "."+uid)
}
