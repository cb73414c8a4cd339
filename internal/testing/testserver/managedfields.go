// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// ManagedFields returns the managedFields entries with AnyTime in place of their timestamps, which must be recent.
func ManagedFields(t *testing.T, resp Response) []any {
	t.Helper()
	entries, _ := ToObject(t, resp.Object)["metadata"].(map[string]any)["managedFields"].([]any)
	for i := range entries {
		ScrubField(t, entries[i].(map[string]any), "time", AnyTime, IsRecent)
	}
	return entries
}

// ManagedFieldsEntry returns an expected managedFields entry for an apps/v1 object. The fields argument is YAML.
func ManagedFieldsEntry(t *testing.T, manager, operation, subresource, fields string) any {
	t.Helper()
	out := map[string]any{
		"manager": manager, "operation": operation, "apiVersion": "apps/v1", "time": AnyTime, "fieldsType": "FieldsV1", "fieldsV1": FromYAML(t, fields),
	}
	if subresource != "" {
		out["subresource"] = subresource
	}
	return out
}

// WantManagedFields checks the status code and all managedFields entries.
func WantManagedFields(t *testing.T, resp Response, code int, want ...any) {
	t.Helper()
	WantCode(t, resp, code)
	if diff := cmp.Diff(want, ManagedFields(t, resp), cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("managedFields differ (-want +got):\n%s", diff)
	}
}

// Ownership returns the sorted field paths that each managedFields entry owns. The map keys are "manager Operation
// [subresource]".
func Ownership(resp Response) map[string][]string {
	entries, _ := resp.Field("metadata.managedFields").([]any)
	out := map[string][]string{}
	for _, item := range entries {
		entry := Response{Object: item.(map[string]any)}
		key := entry.Text("manager") + " " + entry.Text("operation")
		if subresource := entry.Text("subresource"); subresource != "" {
			key += " " + subresource
		}
		fields, _ := entry.Field("fieldsV1").(map[string]any)
		paths := ownedPaths("", fields)
		slices.Sort(paths)
		out[key] = paths
	}
	return out
}

func ownedPaths(prefix string, fields map[string]any) []string {
	if len(fields) == 0 {
		return []string{prefix}
	}
	var out []string
	for key, below := range fields {
		inner, _ := below.(map[string]any)
		if prefix != "" {
			key = prefix + " " + key
		}
		out = append(out, ownedPaths(key, inner)...)
	}
	return out
}

// WantOwnership compares the result of Ownership with want.
func WantOwnership(t *testing.T, resp Response, want map[string][]string) {
	t.Helper()
	if diff := cmp.Diff(want, Ownership(resp)); diff != "" {
		t.Errorf("owners (-want +got):\n%s", diff)
	}
}

// ApplyConflict returns the error for a conflicting apply. Each conflict is "field: message".
func ApplyConflict(message string, conflicts ...string) Failure {
	var causes []string
	for _, conflict := range conflicts {
		field, manager, _ := strings.Cut(conflict, ": ")
		causes = append(causes, fmt.Sprintf("{reason: FieldManagerConflict, message: '%s', field: '%s'}", manager, field))
	}
	return Failure{
		Code: http.StatusConflict, Reason: "Conflict", Message: message, Details: "{causes: [" + strings.Join(causes, ", ") + "]}",
	}
}
