// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// template is like ts.Merge for a DaemonSet's pod template.
func template(text string) ts.Mutation { return ts.MergeAt(text, "spec", "template") }

// pod is like ts.Merge for a DaemonSet's pod spec.
func pod(text string) ts.Mutation { return ts.MergeAt(text, "spec", "template", "spec") }

// container is like ts.Merge for a DaemonSet's first container.
func container(text string) ts.Mutation {
	return func(t *testing.T, object map[string]any) {
		t.Helper()
		podSpec := ts.NestedMap(t, object, "spec", "template", "spec")
		first := podSpec["containers"].([]any)[0].(map[string]any)
		ts.MergeInto(first, ts.FromYAML(t, text))
	}
}

// wantPatchRejected checks the error for a patch whose result cannot be decoded. value is what the error message must quote:
// either the patch as a string, or the patched object.
func wantPatchRejected(t *testing.T, a ts.Response, value any, cause string) {
	t.Helper()
	const (
		beginning = ` "" is invalid: patch: `
		prefix    = "Invalid value: "
	)
	message := a.Message()
	text := strings.TrimSuffix(strings.TrimPrefix(message, beginning+prefix), ": "+cause)
	if message != beginning+prefix+text+": "+cause {
		t.Fatalf("got %d, want a message about the cause %q: %s", a.Code, cause, a.Raw)
	}
	got, err := strconv.Unquote(text)
	if err != nil {
		t.Fatalf("the message quotes no value: %v: %s", err, a.Raw)
	}
	if want, ok := value.(string); ok {
		if got != want {
			t.Errorf("the message quotes %q, want %q", got, want)
		}
	} else {
		var object any
		if err := json.Unmarshal([]byte(got), &object); err != nil {
			t.Errorf("the message quotes no JSON: %v", err)
		}
		if diff := cmp.Diff(value, object); diff != "" {
			t.Errorf("the object in the message differs (-want +got):\n%s", diff)
		}
	}
	details, err := json.Marshal(map[string]any{"causes": []any{map[string]any{
		"reason": "FieldValueInvalid", "message": strings.TrimPrefix(message, beginning), "field": "patch",
	}}})
	require.NoError(t, err)
	ts.WantFailure(t, a, ts.Failure{Code: http.StatusUnprocessableEntity, Reason: "Invalid", Message: message, Details: string(details)})
}

func wantWarnings(t *testing.T, a ts.Response, want ...string) {
	t.Helper()
	if diff := cmp.Diff(want, a.Warnings()); diff != "" {
		t.Errorf("the warnings differ (-want +got):\n%s", diff)
	}
}

// owners summarizes each managedFields entry as "manager/operation[/subresource]".
func owners(a ts.Response) []string {
	var out []string
	entries, _ := a.Field("metadata.managedFields").([]any)
	for _, entry := range entries {
		e := entry.(map[string]any)
		text := fmt.Sprintf("%v/%v", e["manager"], e["operation"])
		if subresource, ok := e["subresource"]; ok {
			text += fmt.Sprintf("/%v", subresource)
		}
		out = append(out, text)
	}
	return out
}
