// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func withLabel(key, value string) map[string]any {
	return map[string]any{"metadata": map[string]any{"labels": map[string]any{key: value}}}
}

// applied adds the type and name that server-side apply requires to the given object.
func applied(name string, object map[string]any) map[string]any {
	out := ts.Clone(object)
	out["apiVersion"], out["kind"] = "certificates.k8s.io/v1", "CertificateSigningRequest"
	metadata, _ := out["metadata"].(map[string]any)
	if metadata == nil {
		metadata = map[string]any{}
	}
	metadata["name"] = name
	out["metadata"] = metadata
	return out
}

// merged applies the remaining arguments to the first one as merge patches, and returns the result.
func merged(object map[string]any, others ...map[string]any) map[string]any {
	out := ts.Clone(object)
	for _, other := range others {
		for key, value := range other {
			inner, isObject := value.(map[string]any)
			below, wasObject := out[key].(map[string]any)
			if isObject && wasObject {
				out[key] = merged(below, inner)
			} else {
				out[key] = value
			}
		}
	}
	return out
}

// checkField checks the value at path. nil matches a missing field.
func checkField(t *testing.T, a ts.Response, path string, want any) {
	t.Helper()
	if diff := cmp.Diff(want, a.Field(path)); diff != "" {
		t.Errorf("%s (-want +got):\n%s", path, diff)
	}
}

// checkRecent checks that the value at path is an RFC 3339 time in UTC, in whole seconds, and no earlier than the given time.
func checkRecent(t *testing.T, a ts.Response, path string, since time.Time) {
	t.Helper()
	text := a.Text(path)
	got, err := time.Parse("2006-01-02T15:04:05Z", text)
	if err != nil || got.Before(since.Truncate(time.Second)) || got.After(time.Now()) {
		t.Errorf("%s is %q, want a time between %s and now", path, text, since.UTC().Format(time.RFC3339))
	}
}

var csrModified = ts.StatusSummary{
	Code: http.StatusConflict, Reason: "Conflict",
	Message: `Operation cannot be fulfilled on certificatesigningrequests.certificates.k8s.io "$NAME": the object has been modified; ` +
		"please apply your changes to the latest version and try again",
}

// expectEvents checks that the next watch events match want, where each entry is "TYPE name". It returns the last event.
func expectEvents(t *testing.T, w *ts.Watcher, want ...string) ts.WatchEvent {
	t.Helper()
	var last ts.WatchEvent
	for _, text := range want {
		if text == "BOOKMARK" {
			last = w.Next(t)
		} else {
			last = w.NextChange(t) // skip periodic bookmarks, which can arrive at any time
		}
		if got := strings.TrimSpace(last.Summary()); got != text {
			t.Fatalf("got the event %q, want %q: %v", got, text, last.Object)
		}
	}
	return last
}
