// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"regexp"
	"testing"
	"time"
)

// Placeholders for values that differ between runs.
const (
	AnyUID     = "UID"
	AnyVersion = "VERSION"
	AnyTime    = "TIME"
)

// Formats of values that the server generates.
var (
	UIDPattern     = regexp.MustCompile(`^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$`)
	VersionPattern = regexp.MustCompile(`^[1-9][0-9]*$`)
)

// GeneratedName matches the names that the server derives from metadata.generateName.
func GeneratedName(base string) *regexp.Regexp {
	return regexp.MustCompile("^" + regexp.QuoteMeta(base) + "[bcdfghjklmnpqrstvwxz2456789]{5}$")
}

// Scrub returns a copy of object without managedFields, and with placeholders for its UID, resourceVersion and
// timestamps. It checks the format of each value that it replaces.
func Scrub(t *testing.T, object map[string]any) map[string]any {
	t.Helper()
	out := ToObject(t, object)
	metadata, ok := out["metadata"].(map[string]any)
	if !ok {
		t.Fatalf("the object has no metadata: %v", object)
	}
	ScrubField(t, metadata, "uid", AnyUID, UIDPattern.MatchString)
	ScrubField(t, metadata, "resourceVersion", AnyVersion, VersionPattern.MatchString)
	ScrubField(t, metadata, "creationTimestamp", AnyTime, IsRecent)
	ScrubField(t, metadata, "deletionTimestamp", AnyTime, IsRecent)
	delete(metadata, "managedFields")
	return out
}

// ScrubField replaces object[key], if present, with a placeholder. The test fails if isValid returns false for the original
// value.
func ScrubField(t *testing.T, object map[string]any, key, placeholder string, isValid func(string) bool) {
	t.Helper()
	value, found := object[key]
	if !found {
		return
	}
	text, _ := value.(string)
	if !isValid(text) {
		t.Errorf("%s has a malformed value: %v", key, value)
	}
	object[key] = placeholder
}

// IsRecent reports whether text is a timestamp within an hour of now, which allows for a remote server's clock skew.
func IsRecent(text string) bool {
	at, err := time.Parse("2006-01-02T15:04:05Z", text)
	return err == nil && time.Since(at).Abs() < time.Hour
}
