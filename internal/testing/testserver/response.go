// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

// Response is an HTTP response whose body has been read.
type Response struct {
	Code   int
	Header http.Header
	Raw    []byte

	Object map[string]any
}

// Field returns the value at a path such as "status.conditions.0.type", or nil. A backslash escapes a dot in a key.
func (resp Response) Field(path string) any {
	var value any = resp.Object
	for _, key := range splitPath(path) {
		switch v := value.(type) {
		case map[string]any:
			value = v[key]
		case []any:
			var index int
			if _, err := fmt.Sscanf(key, "%d", &index); err != nil || index < 0 || index >= len(v) {
				return nil
			}
			value = v[index]
		default:
			return nil
		}
	}
	return value
}

// Text returns the string at path, or "".
func (resp Response) Text(path string) string {
	s, _ := resp.Field(path).(string)
	return s
}

// Message returns the message of a Status.
func (resp Response) Message() string { return resp.Text("message") }

// Causes returns the field path of each cause of a Status.
func (resp Response) Causes() []string {
	var out []string
	causes, _ := resp.Field("details.causes").([]any)
	for i := range causes {
		out = append(out, resp.Text("details.causes."+strconv.Itoa(i)+".field"))
	}
	return out
}

// Names returns the names of a list's items. The result is never nil.
func (resp Response) Names() []string {
	out := []string{}
	items, _ := resp.Field("items").([]any)
	for i := range items {
		out = append(out, resp.Text("items."+strconv.Itoa(i)+".metadata.name"))
	}
	return out
}

// ItemNames is like Response.Names, but returns nil for an empty list.
func ItemNames(resp Response) []string {
	var out []string
	items, _ := resp.Field("items").([]any)
	for _, item := range items {
		metadata, _ := item.(map[string]any)["metadata"].(map[string]any)
		name, _ := metadata["name"].(string)
		out = append(out, name)
	}
	return out
}

// Warnings returns the text of each Warning header.
func (resp Response) Warnings() []string {
	var out []string
	for _, value := range resp.Header.Values("Warning") {
		value = strings.TrimSuffix(strings.TrimPrefix(value, `299 - "`), `"`)
		out = append(out, strings.NewReplacer(`\"`, `"`, `\\`, `\`).Replace(value))
	}
	return out
}

// DecodeYAML returns the response with Object set from its body, if that is YAML.
func (resp Response) DecodeYAML(t *testing.T) Response {
	t.Helper()
	if resp.Header.Get("Content-Type") == ContentYAML {
		if err := yaml.Unmarshal(resp.Raw, &resp.Object); err != nil {
			t.Fatalf("invalid YAML: %v: %s", err, resp.Raw)
		}
	}
	return resp
}

func splitPath(path string) []string {
	const dot = "\x00"
	parts := strings.Split(strings.ReplaceAll(path, `\.`, dot), ".")
	for i := range parts {
		parts[i] = strings.ReplaceAll(parts[i], dot, ".")
	}
	return parts
}

// WantCode stops the test unless the response has the given status code.
func WantCode(t *testing.T, resp Response, code int) {
	t.Helper()
	if resp.Code != code {
		t.Fatalf("got %d, want %d: %s", resp.Code, code, resp.Raw)
	}
}

// WantField checks that the field at path has the expected value, given as YAML. "null" also matches a missing field.
func WantField(t *testing.T, resp Response, path, want string) {
	t.Helper()
	if diff := cmp.Diff(ValueFromYAML(t, want), resp.Field(path)); diff != "" {
		t.Errorf("%s differs (-want +got):\n%s", path, diff)
	}
}

// WantFields checks the status code, then calls WantField for each field.
func WantFields(t *testing.T, resp Response, code int, fields map[string]string) {
	t.Helper()
	WantCode(t, resp, code)
	for path, want := range fields {
		WantField(t, resp, path, want)
	}
}

// WantUnchanged checks that two responses contain the same object.
func WantUnchanged(t *testing.T, before, after Response) {
	t.Helper()
	if diff := cmp.Diff(before.Object, after.Object); diff != "" {
		t.Errorf("the object has changed (-before +after):\n%s", diff)
	}
}
