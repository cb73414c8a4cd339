// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestParamFieldManager(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, s.writes(), func(t *testing.T, o operation) {
			for _, manager := range []string{"m", strings.Repeat("m", 128), "é w:/x"} {
				c, name, _ := o.prepare(t, s)
				c.Path = ts.WithQuery(strings.ReplaceAll(c.Path, "fieldManager=applier", ""), parameter("fieldManager", manager))
				ts.MustSend(t, c, o.code())
				want := metav1.ManagedFieldsEntry{Manager: manager, Operation: metav1.ManagedFieldsOperationUpdate,
					APIVersion: s.apiVersion, FieldsType: "FieldsV1", Subresource: o.subresource}
				if o.contentType == ts.ApplyPatch {
					want.Operation = metav1.ManagedFieldsOperationApply
				}
				var got metav1.ManagedFieldsEntry
				for _, entry := range rawManagedFields(t, s.get(t, name)) {
					if strings.Contains(entry.FieldsV1.GetRawString(), `"f:written":{}`) {
						got = entry
					}
				}
				if got.Time.IsZero() {
					t.Errorf("manager %q: the entry has no time", manager)
				}
				got.Time, got.FieldsV1 = nil, nil
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("manager %q: owners of the label (-want +got):\n%s", manager, diff)
				}
			}
		})
	})
}

// rawManagedFields returns the managedFields entries with their fields unparsed.
func rawManagedFields(t *testing.T, a ts.Response) []metav1.ManagedFieldsEntry {
	t.Helper()
	var object metav1.PartialObjectMetadata
	require.NoError(t, json.Unmarshal(a.Raw, &object))
	return object.ManagedFields
}

// TestParamFieldManagerInvalid covers the limits of a manager's name: 128 bytes, printable characters
// (k8s.io/apimachinery/pkg/apis/meta/v1/validation).
func TestParamFieldManagerInvalid(t *testing.T) {
	t.Parallel()
	values := map[string]string{
		strings.Repeat("m", 129):      "fieldManager: Too long: may not be more than 128 bytes",
		strings.Repeat("é", 64) + "m": "fieldManager: Too long: may not be more than 128 bytes",
		"a\x07":                       `fieldManager: Invalid value: "a\a": invalid character U+0007 (at position 1)`,
		"é\u00a0":                     `fieldManager: Invalid value: "é\u00a0": invalid character U+00A0 (at position 2)`,
		"a\nb\t": `[fieldManager: Invalid value: "a\nb\t": invalid character U+000A (at position 1), ` +
			`fieldManager: Invalid value: "a\nb\t": invalid character U+0009 (at position 3)]`,
	}
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, s.writes(), func(t *testing.T, o operation) {
			c, name, _ := o.prepare(t, s)
			path := strings.ReplaceAll(c.Path, "fieldManager=applier", "")
			for manager, message := range values {
				c.Path = ts.WithQuery(path, parameter("fieldManager", manager))
				want := ts.StatusSummary{Code: http.StatusUnprocessableEntity, Reason: "Invalid", Message: o.options + `.meta.k8s.io "" is invalid: ` + message}
				if diff := cmp.Diff(want, ts.Send(t, c).Status()); diff != "" {
					t.Errorf("%q (-want +got):\n%s", manager, diff)
				}
			}
			if o.creates && s.exists(t, name) {
				t.Error("the object was created")
			}
		})
	})
}

func TestParamFieldManagerMissing(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, s.writes(), func(t *testing.T, o operation) {
			for _, value := range []string{"", "fieldManager="} {
				c, _, _ := o.prepare(t, s)
				c.Path = ts.WithQuery(strings.ReplaceAll(c.Path, "fieldManager=applier", ""), value)
				a := ts.Send(t, c)
				if o.contentType != ts.ApplyPatch {
					if a.Code != o.code() {
						t.Errorf("%q: got %d: %s", value, a.Code, a.Raw)
					}
					continue
				}
				want := ts.StatusSummary{Code: 422, Reason: "Invalid", Message: `PatchOptions.meta.k8s.io "" is invalid: fieldManager: Required value: is required for apply patch`}
				if diff := cmp.Diff(want, a.Status()); diff != "" {
					t.Errorf("%q (-want +got):\n%s", value, diff)
				}
			}
		})
	})
}

// TestParamFieldManagerFromUserAgent covers the default manager: the printable characters of the user agent before the first
// slash, cut to 128 bytes at a character boundary.
func TestParamFieldManagerFromUserAgent(t *testing.T) {
	t.Parallel()
	cases := map[string]struct{ userAgent, query, manager string }{
		"up to the slash":                      {userAgent: "tool/v1 (linux)", manager: "tool"},
		"the whole user agent without a slash": {userAgent: "tool v1", manager: "tool v1"},
		"long":                                 {userAgent: strings.Repeat("t", 200), manager: strings.Repeat("t", 128)},
		"cut at a character boundary":          {userAgent: strings.Repeat("t", 127) + "é", manager: strings.Repeat("t", 127)},
		"unprintable characters are cut":       {userAgent: "to\tol/1", manager: "tool"},
		"nothing before the slash":             {userAgent: "/v1", manager: "unknown"},
		"no user agent":                        {userAgent: "", manager: "unknown"},
		"an empty parameter":                   {userAgent: "tool/v1", query: "fieldManager=", manager: "tool"},
		"the parameter wins":                   {userAgent: "tool/v1", query: "fieldManager=m", manager: "m"},
		"the first of two values counts":       {userAgent: "tool/v1", query: "fieldManager=m&fieldManager=n", manager: "m"},
	}
	s := csrFixture(t)
	for caseName, tc := range cases {
		t.Run(caseName, func(t *testing.T) {
			t.Parallel()
			a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.WithQuery(s.root, tc.query), Body: s.object(ts.UniqueName("o")),
				Header: http.Header{"User-Agent": {tc.userAgent}}}, http.StatusCreated)
			managers := rawManagedFields(t, a)
			if len(managers) != 1 || managers[0].Manager != tc.manager {
				t.Errorf("got %v, want one entry of %q", managers, tc.manager)
			}
		})
	}
}

// TestParamForce checks that force takes over conflicting fields in an apply, is an error for other patches, and is ignored by
// other operations.
func TestParamForce(t *testing.T) {
	t.Parallel()
	t.Run("other patch types", func(t *testing.T) {
		t.Parallel()
		forEachKind(t, func(t *testing.T, s fixture) {
			forEachOperation(t, s.writes(), func(t *testing.T, o operation) {
				c, _, _ := o.prepare(t, s)
				path := c.Path
				for _, force := range []string{"force=true", "force=false", "force=", "force=maybe"} {
					c.Path = ts.WithQuery(path, force, "dryRun=All")
					a := ts.Send(t, c)
					if o.method != http.MethodPatch || o.contentType == ts.ApplyPatch {
						if a.Code != o.code() {
							t.Errorf("%s: got %d: %s", force, a.Code, a.Raw)
						}
						continue
					}
					want := ts.StatusSummary{Code: 422, Reason: "Invalid", Message: `PatchOptions.meta.k8s.io "" is invalid: force: Forbidden: may not be specified for non-apply patch`}
					if diff := cmp.Diff(want, a.Status()); diff != "" {
						t.Errorf("%s (-want +got):\n%s", force, diff)
					}
				}
			})
		})
	})
	t.Run("of apply", func(t *testing.T) {
		t.Parallel()
		forEachKind(t, func(t *testing.T, s fixture) {
			for _, subresource := range append([]string{""}, s.subresources...) {
				t.Run("endpoint "+subresource, func(t *testing.T) {
					t.Parallel()
					checkForce(t, s, subresource)
				})
			}
		})
	})
}

// checkForce checks that a second manager needs force to apply a new value for a label that the first manager owns.
func checkForce(t *testing.T, s fixture, subresource string) {
	t.Helper()
	name := s.new(t).Text("metadata.name")
	path := strings.TrimSuffix(s.path(name, subresource), "/")
	apply := func(manager, value, force string) ts.Response {
		body := map[string]any{"apiVersion": s.apiVersion, "kind": s.kind, "metadata": map[string]any{
			"name": name, "labels": map[string]any{"who": value}}}
		return ts.Send(t, ts.Request{Method: http.MethodPatch, ContentType: ts.ApplyPatch, Body: body,
			Path: ts.WithQuery(path, parameter("fieldManager", manager), force)})
	}
	if a := apply("first", "first", ""); a.Code != http.StatusOK {
		t.Fatalf("got %d: %s", a.Code, a.Raw)
	}
	conflict := ts.StatusSummary{Code: 409, Reason: "Conflict", Message: `Apply failed with 1 conflict: conflict with "first"` + withSubresource(subresource) + `: .metadata.labels.who`}
	// The force parameter is false only if it is omitted, "0" or "false".
	for _, force := range []string{"", "force=false", "force=0"} {
		a := apply("second", "second", force)
		if diff := cmp.Diff(conflict, a.Status()); diff != "" {
			t.Errorf("%q (-want +got):\n%s", force, diff)
		}
		if diff := cmp.Diff([]string{".metadata.labels.who"}, a.Causes()); diff != "" {
			t.Errorf("%q: causes (-want +got):\n%s", force, diff)
		}
		if got := a.Text("details.causes.0.reason"); got != "FieldManagerConflict" {
			t.Errorf("%q: got cause %s", force, got)
		}
	}
	if a := apply("second", "first", ""); a.Code != http.StatusOK {
		t.Errorf("the same value must not conflict: got %d: %s", a.Code, a.Raw)
	}
	for manager, force := range map[string]string{"third": "force=true", "fourth": "force=1", "fifth": "force=maybe", "sixth": "force="} {
		a := apply(manager, manager, force)
		if a.Code != http.StatusOK || a.Text("metadata.labels.who") != manager {
			t.Errorf("%s: got %d: %s", force, a.Code, a.Raw)
		}
		var owners []string
		for _, entry := range rawManagedFields(t, a) {
			if strings.Contains(entry.FieldsV1.GetRawString(), `"f:who"`) {
				owners = append(owners, entry.Manager)
			}
		}
		if diff := cmp.Diff([]string{manager}, owners); diff != "" {
			t.Errorf("%s: owners of the field (-want +got):\n%s", force, diff)
		}
	}
}

func withSubresource(name string) string {
	if name == "" {
		return ""
	}
	return ` with subresource "` + name + `"`
}

// TestParamOptionsErrorsTogether checks that all invalid parameters are reported together, in a fixed order.
func TestParamOptionsErrorsTogether(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, s.writes(), func(t *testing.T, o operation) {
			c, _, _ := o.prepare(t, s)
			c.Path = ts.WithQuery(strings.ReplaceAll(c.Path, "fieldManager=applier", ""),
				parameter("fieldManager", strings.Repeat("m", 129)), "force=true", "dryRun=x", "fieldValidation=y")
			fields := []string{"fieldManager", "dryRun", "fieldValidation"}
			if o.method == http.MethodPatch && o.contentType != ts.ApplyPatch {
				fields = append([]string{"force"}, fields...)
			}
			a := ts.Send(t, c)
			if a.Code != http.StatusUnprocessableEntity {
				t.Errorf("got %d", a.Code)
			}
			if diff := cmp.Diff(fields, a.Causes()); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	})
}
