// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// TestParamDryRun checks that every write with dryRun=All returns its usual response and stores nothing.
func TestParamDryRun(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, allOperations(s.writes(), s.deletes()), func(t *testing.T, o operation) {
			for _, query := range []string{"dryRun=All", "dryRun=All&dryRun=All"} {
				c, name, before := o.prepare(t, s)
				c.Path = ts.WithQuery(c.Path, query)
				a := ts.MustSend(t, c, o.code())
				checkEffect(t, s, o, a)
				if o.creates {
					if s.exists(t, name) {
						t.Errorf("%s: the object was created", query)
					}
					continue
				}
				if diff := cmp.Diff(before.Object, s.get(t, name).Object); diff != "" {
					t.Errorf("%s: the object changed (-before +after):\n%s", query, diff)
				}
			}
		})
	})
}

// checkEffect checks that a response shows the result of the operation.
func checkEffect(t *testing.T, s fixture, o operation, a ts.Response) {
	t.Helper()
	switch {
	case o.method != http.MethodDelete:
		if got := a.Text("metadata.labels.written"); got != "yes" {
			t.Errorf("the response does not show what was written: %s", a.Raw)
		}
		if a.Text("metadata.uid") == "" {
			t.Errorf("the response has no uid: %s", a.Raw)
		}
	case o.collection:
		if got := a.Text("kind"); got != s.kind+"List" || len(a.Names()) != 1 {
			t.Errorf("got a %s of %v, want a list with the object", got, a.Names())
		}
	default:
		if got := a.Text("kind") + " " + a.Text("status"); got != "Status Success" {
			t.Errorf("got %s, want a success: %s", got, a.Raw)
		}
	}
}

func TestParamDryRunInvalid(t *testing.T) {
	t.Parallel()
	values := map[string]string{
		"dryRun=all":              `["all"]`,
		"dryRun=":                 `[""]`,
		"dryRun=true":             `["true"]`,
		"dryRun=None":             `["None"]`,
		"dryRun=All%2CAll":        `["All,All"]`,
		"dryRun=All&dryRun=Bogus": `["All","Bogus"]`,
	}
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, allOperations(s.writes(), s.deletes()), func(t *testing.T, o operation) {
			c, name, before := o.prepare(t, s)
			path := c.Path
			for query, shown := range values {
				c.Path = ts.WithQuery(path, query)
				got, want := ts.Send(t, c), ts.StatusSummary{
					Code:    http.StatusUnprocessableEntity,
					Reason:  "Invalid",
					Message: o.options + `.meta.k8s.io "" is invalid: dryRun: Unsupported value: ` + shown + `: supported values: "All"`,
				}
				if diff := cmp.Diff(want, got.Status()); diff != "" {
					t.Errorf("%s (-want +got):\n%s", query, diff)
				}
				if diff := cmp.Diff([]string{"dryRun"}, got.Causes()); diff != "" {
					t.Errorf("%s: causes (-want +got):\n%s", query, diff)
				}
			}
			if o.creates {
				if s.exists(t, name) {
					t.Error("the object was created")
				}
			} else if diff := cmp.Diff(before.Object, s.get(t, name).Object); diff != "" {
				t.Errorf("the object changed (-before +after):\n%s", diff)
			}
		})
	})
}

func TestParamDryRunRead(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, s.reads(), func(t *testing.T, o operation) {
			c, _, _ := o.prepare(t, s)
			c.Path = ts.WithQuery(c.Path, "dryRun=Bogus")
			ts.MustSend(t, c, http.StatusOK)
		})
	})
}

func TestParamDryRunChecks(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		existing := s.new(t)
		name := existing.Text("metadata.name")
		stale := map[string]any{"apiVersion": s.apiVersion, "kind": s.kind, "spec": s.spec,
			"metadata": map[string]any{"name": name, "resourceVersion": "1"}}
		invalid := s.object(ts.UniqueName("o"))
		invalid["spec"] = map[string]any{}
		unnamed := s.object("")
		uid := existing.Text("metadata.uid")
		cases := map[string]struct {
			call ts.Request
			want ts.StatusSummary
		}{
			"a name that is taken": {
				call: ts.Request{Method: http.MethodPost, Path: s.root, Body: s.object(name)},
				want: ts.StatusSummary{Code: 409, Reason: "AlreadyExists", Message: s.qualified() + ` "` + name + `" already exists`},
			},
			"an old version": {
				call: ts.Request{Method: http.MethodPut, Path: s.path(name), Body: stale},
				want: ts.StatusSummary{Code: 409, Reason: "Conflict", Message: `Operation cannot be fulfilled on ` + s.qualified() + ` "` + name +
					`": the object has been modified; please apply your changes to the latest version and try again`},
			},
			"no such object": {
				call: ts.Request{Method: http.MethodDelete, Path: s.path("missing")},
				want: ts.StatusSummary{Code: 404, Reason: "NotFound", Message: s.qualified() + ` "missing" not found`},
			},
			"no name": {
				call: ts.Request{Method: http.MethodPost, Path: s.root, Body: unnamed},
				want: ts.StatusSummary{Code: 422, Reason: "Invalid", Message: s.kind + `.` + s.group + ` "" is invalid: metadata.name: Required value: name or generateName is required`},
			},
			"a mismatched uid": {
				call: ts.Request{Method: http.MethodDelete, Path: s.path(name), Body: map[string]any{
					"dryRun": []string{"All"}, "preconditions": map[string]any{"uid": "nope"}}},
				want: ts.StatusSummary{Code: 409, Reason: "Conflict", Message: `Operation cannot be fulfilled on ` + s.kind + `.` + s.group + ` "` + name +
					`": the UID in the precondition (nope) does not match the UID in record (` + uid +
					`). The object might have been deleted and then recreated`},
			},
		}
		for caseName, tc := range cases {
			t.Run(caseName, func(t *testing.T) {
				t.Parallel()
				tc.call.Path = ts.WithQuery(tc.call.Path, "dryRun=All")
				if diff := cmp.Diff(tc.want, ts.Send(t, tc.call).Status()); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
			})
		}
		t.Run("validation", func(t *testing.T) {
			t.Parallel()
			a := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.WithQuery(s.root, "dryRun=All"), Body: invalid})
			real := ts.Send(t, ts.Request{Method: http.MethodPost, Path: s.root, Body: invalid})
			if a.Code != http.StatusUnprocessableEntity || len(a.Causes()) == 0 {
				t.Fatalf("got %d %s", a.Code, a.Raw)
			}
			if diff := cmp.Diff(real.Status(), a.Status()); diff != "" {
				t.Errorf("the dry run fails differently (-real +dry):\n%s", diff)
			}
		})
	})
}

// TestParamDryRunGenerates checks the fields that a dry run generates, and that it does not reserve the name.
func TestParamDryRunGenerates(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		object := s.object("")
		object["metadata"].(map[string]any)["generateName"] = "gen-"
		a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.WithQuery(s.root, "dryRun=All"), Body: object}, http.StatusCreated)
		name := a.Text("metadata.name")
		if !strings.HasPrefix(name, "gen-") || len(name) != len("gen-")+5 {
			t.Errorf("got name %q", name)
		}
		if a.Text("metadata.uid") == "" || a.Text("metadata.creationTimestamp") == "" {
			t.Errorf("no uid or no creationTimestamp: %s", a.Raw)
		}
		if got := a.Field("metadata.resourceVersion"); got != nil {
			t.Errorf("got resourceVersion %v of an object that was never stored", got)
		}
		if s.exists(t, name) {
			t.Error("the object was created")
		}
	})
}

// TestParamDryRunInBody covers dryRun in DeleteOptions. If there is a body, the query is ignored.
func TestParamDryRunInBody(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		query string
		body  any
		code  int
		gone  bool
	}{
		"All":                             {body: map[string]any{"dryRun": []string{"All"}}, code: 200},
		"All with kind and version":       {body: map[string]any{"apiVersion": "v1", "kind": "DeleteOptions", "dryRun": []string{"All"}}, code: 200},
		"other value":                     {body: map[string]any{"dryRun": []string{"all"}}, code: 422},
		"All in the query, none in body":  {query: "dryRun=All", body: map[string]any{}, code: 200, gone: true},
		"All in the body, other in query": {query: "dryRun=Bogus", body: map[string]any{"dryRun": []string{"All"}}, code: 200},
	}
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, s.deletes(), func(t *testing.T, o operation) {
			for caseName, tc := range cases {
				t.Run(caseName, func(t *testing.T) {
					t.Parallel()
					c, name, _ := o.prepare(t, s)
					c.Path, c.Body = ts.WithQuery(c.Path, tc.query), tc.body
					if a := ts.Send(t, c); a.Code != tc.code {
						t.Errorf("got %d, want %d: %s", a.Code, tc.code, a.Raw)
					}
					if s.exists(t, name) == tc.gone {
						t.Errorf("gone = %t, want %t", !tc.gone, tc.gone)
					}
				})
			}
		})
	})
}
