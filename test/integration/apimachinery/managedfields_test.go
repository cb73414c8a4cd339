// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

type managedEntry struct{ Manager, Operation, Subresource, Fields string }

func managedEntries(t *testing.T, a ts.Response) []managedEntry {
	t.Helper()
	var out []managedEntry
	for _, e := range rawManagedFields(t, a) {
		out = append(out, managedEntry{e.Manager, string(e.Operation), e.Subresource, e.FieldsV1.GetRawString()})
	}
	return out
}

// entryOwners returns the manager and operation of each entry, in order.
func entryOwners(t *testing.T, a ts.Response) []string {
	t.Helper()
	var out []string
	for _, e := range managedEntries(t, a) {
		out = append(out, strings.TrimSpace(e.Manager+" "+e.Operation+" "+e.Subresource))
	}
	return out
}

func (s fixture) applyAs(t *testing.T, manager, name string, fields map[string]any, queries ...string) ts.Response {
	t.Helper()
	body := map[string]any{"apiVersion": s.apiVersion, "kind": s.kind, "metadata": map[string]any{"name": name}}
	for key, value := range fields {
		if key == "metadata" {
			maps.Copy(body["metadata"].(map[string]any), value.(map[string]any))
			continue
		}
		body[key] = value
	}
	return ts.Send(t, ts.Request{Method: http.MethodPatch, ContentType: ts.ApplyPatch, Path: ts.WithQuery(s.path(name), append(queries, parameter("fieldManager", manager))...), Body: body})
}

func (s fixture) mergeAs(t *testing.T, manager, name, body string) ts.Response {
	t.Helper()
	return ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: ts.WithQuery(s.path(name), parameter("fieldManager", manager)), Body: body}, http.StatusOK)
}

// TestFieldsV1 covers the FieldsV1 prefixes: "f:" for a field, "k:" for a keyed list item, "v:" for a set member, and "." for the
// item itself.
func TestFieldsV1(t *testing.T) {
	t.Parallel()
	s := daemonSetFixture(t)
	name := ts.UniqueName("o")
	owner := map[string]any{"apiVersion": "v1", "kind": "Node", "name": "n", "uid": "u-1"}
	a := s.applyAs(t, "applier", name, map[string]any{
		"metadata": map[string]any{
			"labels": map[string]any{"example.com/x": "1"}, "annotations": map[string]any{"a": "b"},
			"finalizers": []any{"a.io/b", "a.io/a"}, "ownerReferences": []any{owner},
		},
		"spec": map[string]any{
			"selector": map[string]any{"matchLabels": map[string]any{"app": "x"}},
			"template": map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"app": "x"}},
				"spec": map[string]any{
					"containers": []any{map[string]any{
						"name": "c", "image": "img:1", "args": []any{"-x"}, "env": []any{map[string]any{"name": "A", "value": "1"}},
						"ports": []any{map[string]any{"containerPort": 80, "protocol": "UDP"}, map[string]any{"containerPort": 80}},
					}},
					"tolerations": []any{map[string]any{"operator": "Exists"}},
				},
			},
		},
	})
	if a.Code != http.StatusCreated {
		t.Fatalf("got %d %s", a.Code, a.Raw)
	}
	want := `{"f:metadata":{"f:annotations":{"f:a":{}},"f:finalizers":{"v:\"a.io/a\"":{},"v:\"a.io/b\"":{}},"f:labels":{"f:example.com/x":{}},` +
		`"f:ownerReferences":{"k:{\"uid\":\"u-1\"}":{}}},` +
		`"f:spec":{"f:selector":{},"f:template":{"f:metadata":{"f:labels":{"f:app":{}}},"f:spec":{"f:containers":{"k:{\"name\":\"c\"}":{".":{},"f:args":{},` +
		`"f:env":{"k:{\"name\":\"A\"}":{".":{},"f:name":{},"f:value":{}}},"f:image":{},"f:name":{},` +
		`"f:ports":{"k:{\"containerPort\":80,\"protocol\":\"TCP\"}":{".":{},"f:containerPort":{}},"k:{\"containerPort\":80,\"protocol\":\"UDP\"}":{".":{},"f:containerPort":{},"f:protocol":{}}}}},` +
		`"f:tolerations":{}}}}}`
	if diff := cmp.Diff([]managedEntry{{"applier", "Apply", "", want}}, managedEntries(t, a)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	// An update also owns the parents of the fields that it adds.
	a = s.mergeAs(t, "updater", name, `{"metadata":{"finalizers":["a.io/b","a.io/a","a.io/c"]},"spec":{"template":{"spec":{"nodeSelector":{"disk":"ssd"}}}}}`)
	want = `{"f:metadata":{"f:finalizers":{"v:\"a.io/c\"":{}}},"f:spec":{"f:template":{"f:spec":{"f:nodeSelector":{}}}}}`
	if got := managedEntries(t, a); len(got) != 2 || got[1] != (managedEntry{"updater", "Update", "", want}) {
		t.Errorf("got %+v, want %s", got, want)
	}
	ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(name), Body: `{"metadata":{"finalizers":null}}`}, http.StatusOK)
}

// TestFieldsV1CSR checks that no field manager owns a CSR's spec. Every endpoint excludes the spec from field ownership.
func TestFieldsV1CSR(t *testing.T) {
	t.Parallel()
	s := csrFixture(t)
	created := s.new(t)
	name := created.Text("metadata.name")
	want := []managedEntry{{"Go-http-client", "Update", "", `{"f:metadata":{"f:labels":{".":{},"f:test":{}}}}`}}
	if diff := cmp.Diff(want, managedEntries(t, created)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	body := map[string]any{"apiVersion": s.apiVersion, "kind": s.kind, "metadata": map[string]any{"name": name}, "spec": s.spec,
		"status": map[string]any{"conditions": []any{map[string]any{"type": "Approved", "status": "True", "reason": "r"}}}}
	a := ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.ApplyPatch, Path: ts.WithQuery(s.path(name, "approval"), "fieldManager=approver"), Body: body}, http.StatusOK)
	want = []managedEntry{
		{"approver", "Apply", "approval", `{"f:status":{"f:conditions":{"k:{\"type\":\"Approved\"}":{".":{},"f:reason":{},"f:status":{},"f:type":{}}}}}`},
		want[0],
	}
	if diff := cmp.Diff(want, managedEntries(t, a)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// TestFieldsV1AsSent checks that client-supplied entries are stored in canonical form: sorted, and without redundant empty
// leaves.
func TestFieldsV1AsSent(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.new(t).Text("metadata.name")
		sent := `{"f:spec":{"f:zz":{"i:1":{},"i:0":{},"v:\"b\"":{},"v:1":{},"v:true":{},"v:null":{},"k:{\"name\":\"c\",\"a\":1}":{".":{}},"f:b":{"f:c":{},".":{}},"f:a":{}}},"f:metadata":{}}`
		want := `{"f:metadata":{},"f:spec":{"f:zz":{"f:a":{},"f:b":{".":{},"f:c":{}},"k:{\"a\":1,\"name\":\"c\"}":{},"v:1":{},"v:\"b\"":{},"v:true":{},"v:null":{},"i:0":{},"i:1":{}}}}`
		patch := `[{"op":"replace","path":"/metadata/managedFields","value":[{"manager":"w","operation":"Update","apiVersion":"` + s.apiVersion +
			`","time":"2020-01-02T03:04:05Z","fieldsType":"FieldsV1","fieldsV1":` + sent + `}]}]`
		a := ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.JSONPatch, Path: s.path(name), Body: patch}, http.StatusOK)
		for what, got := range map[string]ts.Response{"answered": a, "stored": s.get(t, name)} {
			if diff := cmp.Diff([]managedEntry{{"w", "Update", "", want}}, managedEntries(t, got)); diff != "" {
				t.Errorf("%s (-want +got):\n%s", what, diff)
			}
			if got := rawManagedFields(t, got)[0].Time.UTC().Format(time.RFC3339); got != "2020-01-02T03:04:05Z" {
				t.Errorf("%s: time %s", what, got)
			}
		}
		// Protobuf and YAML responses have the same form.
		for _, accept := range []string{protobufType, ts.ContentYAML} {
			got := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.path(name), Accept: accept}, http.StatusOK).DecodeYAML(t)
			if accept == protobufType {
				got.Object = decodeProtobuf(t, got.Raw)
			}
			var compact any
			require.NoError(t, json.Unmarshal([]byte(want), &compact))
			if diff := cmp.Diff(compact, got.Field("metadata.managedFields.0.fieldsV1")); diff != "" {
				t.Errorf("%s (-want +got):\n%s", accept, diff)
			}
		}
	})
}

// TestManagedFieldsClear checks which patch values clear managedFields, and that tracking resumes with the next apply.
func TestManagedFieldsClear(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		for value, cleared := range map[string]bool{`[{}]`: true, `[]`: true, `null`: false} {
			t.Run(value, func(t *testing.T) {
				t.Parallel()
				created := s.new(t)
				name := created.Text("metadata.name")
				a := s.mergeAs(t, "clearer", name, `{"metadata":{"managedFields":`+value+`}}`)
				if !cleared {
					if diff := cmp.Diff(created.Field("metadata.managedFields"), a.Field("metadata.managedFields")); diff != "" {
						t.Errorf("(-before +after):\n%s", diff)
					}
					return
				}
				if got := a.Field("metadata.managedFields"); got != nil {
					t.Errorf("got %v", got)
				}
				// Updates are not tracked until the first apply.
				a = s.mergeAs(t, "updater", name, `{"metadata":{"labels":{"x":"y"}}}`)
				if got := a.Field("metadata.managedFields"); got != nil {
					t.Errorf("managedFields after an update = %v, want none", got)
				}
				a = s.applyAs(t, "applier", name, map[string]any{"metadata": map[string]any{"labels": map[string]any{"new": "1"}}})
				if diff := cmp.Diff([]string{"applier Apply", "before-first-apply Update"}, entryOwners(t, a)); diff != "" {
					t.Errorf("after an apply (-want +got):\n%s", diff)
				}
				if got := managedEntries(t, a)[1].Fields; !strings.Contains(got, `"f:test":{}`) || !strings.Contains(got, `"f:x":{}`) || strings.Contains(got, `"f:new"`) {
					t.Errorf("existing entries: %s", got)
				}
			})
		}
		t.Run("with a PUT", func(t *testing.T) {
			t.Parallel()
			created := s.new(t)
			name := created.Text("metadata.name")
			object := s.get(t, name).Object
			metadata := object["metadata"].(map[string]any)
			delete(metadata, "managedFields")
			a := ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: s.path(name), Body: object}, http.StatusOK)
			if diff := cmp.Diff(created.Field("metadata.managedFields"), a.Field("metadata.managedFields")); diff != "" {
				t.Errorf("managedFields omitted (-before +after):\n%s", diff)
			}
			metadata["managedFields"] = []any{}
			a = ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: s.path(name), Body: object}, http.StatusOK)
			if diff := cmp.Diff(nil, a.Field("metadata.managedFields")); diff != "" {
				t.Errorf("empty (-want +got):\n%s", diff)
			}
		})
		t.Run("with a POST", func(t *testing.T) {
			t.Parallel()
			object := s.object(ts.UniqueName("o"))
			object["metadata"].(map[string]any)["managedFields"] = []any{}
			a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.WithQuery(s.root, "fieldManager=m"), Body: object}, http.StatusCreated)
			if diff := cmp.Diff([]string{"m Update"}, entryOwners(t, a)); diff != "" {
				t.Errorf("clearing on create (-want +got):\n%s", diff)
			}
		})
	})
}

// TestManagedFieldsMalformed checks that malformed entries leave the stored ones in place. A valid entry that owns no known
// field is accepted, then pruned.
func TestManagedFieldsMalformed(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		good := func(change func(map[string]any)) map[string]any {
			e := map[string]any{"manager": "w", "operation": "Update", "apiVersion": s.apiVersion, "fieldsType": "FieldsV1", "fieldsV1": map[string]any{"f:spec": map[string]any{}}}
			change(e)
			return e
		}
		set := func(key string, value any) func(map[string]any) {
			return func(e map[string]any) { e[key] = value }
		}
		cases := map[string]struct {
			change func(map[string]any)
			// wantOwners lists the expected owners if the server accepts the entries.
			wantOwners []string
		}{
			"nothing wrong":            {change: func(map[string]any) {}, wantOwners: []string{"w Update"}},
			"an unknown operation":     {change: set("operation", "Frob")},
			"no operation":             {change: set("operation", "")},
			"an unknown fieldsType":    {change: set("fieldsType", "FieldsV2")},
			"no fieldsType":            {change: set("fieldsType", "")},
			"a field that is a string": {change: set("fieldsV1", map[string]any{"f:spec": "zz"})},
			"fields that are a string": {change: set("fieldsV1", "zz")},
			"an unknown key prefix":    {change: set("fieldsV1", map[string]any{"x:spec": map[string]any{}}), wantOwners: []string{}},
			"a key without a colon":    {change: set("fieldsV1", map[string]any{"spec": map[string]any{}})},
			"a key that is not JSON":   {change: set("fieldsV1", map[string]any{"k:x": map[string]any{}})},
			"a non-numeric index":      {change: set("fieldsV1", map[string]any{"i:x": map[string]any{}})},
			"no fields":                {change: func(e map[string]any) { delete(e, "fieldsV1") }, wantOwners: []string{}},
			"no version":               {change: func(e map[string]any) { delete(e, "apiVersion") }},
			"an unknown version":       {change: set("apiVersion", s.group+"/v9"), wantOwners: []string{}},
		}
		for caseName, tc := range cases {
			t.Run(caseName, func(t *testing.T) {
				t.Parallel()
				created := s.new(t)
				name := created.Text("metadata.name")
				data, err := json.Marshal(good(tc.change))
				require.NoError(t, err)
				a := ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.JSONPatch, Path: ts.WithQuery(s.path(name), "fieldManager=m"),
					Body: `[{"op":"replace","path":"/metadata/managedFields","value":[` + string(data) + `]}]`}, http.StatusOK)
				want := entryOwners(t, created)
				if tc.wantOwners != nil {
					want = tc.wantOwners
				}
				if diff := cmp.Diff(want, append([]string{}, entryOwners(t, a)...)); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
			})
		}
	})
}

// TestManagedFieldsCap checks that the oldest update entries are merged when there are more than ten.
func TestManagedFieldsCap(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.new(t).Text("metadata.name")
		s.applyAs(t, "applier", name, map[string]any{"metadata": map[string]any{"labels": map[string]any{"applied": "yes"}}})
		var a ts.Response
		for i := 1; i <= 14; i++ {
			// Entries with equal timestamps are sorted by name, so timing does not affect the order.
			a = s.mergeAs(t, fmt.Sprintf("up%02d", i), name, fmt.Sprintf(`{"metadata":{"labels":{"l%02d":"1"}}}`, i))
			updates := 0
			for _, owner := range entryOwners(t, a) {
				if strings.HasSuffix(owner, " Update") {
					updates++
				}
			}
			if updates > 10 {
				t.Fatalf("%d updaters: %v", updates, entryOwners(t, a))
			}
		}
		want := []string{"applier Apply", "ancient-changes Update"}
		for i := 6; i <= 14; i++ {
			want = append(want, fmt.Sprintf("up%02d Update", i))
		}
		if diff := cmp.Diff(want, entryOwners(t, a)); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
		ancient := managedEntries(t, a)[1].Fields
		for i := 1; i <= 14; i++ {
			if got := strings.Contains(ancient, fmt.Sprintf(`"f:l%02d":{}`, i)); got != (i <= 5) {
				t.Errorf("the manager ancient-changes owns label l%02d: %t, want it to own only l01 to l05: %s", i, got, ancient)
			}
		}
	})
}

func TestManagedFieldsTime(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.new(t).Text("metadata.name")
		old := `[{"op":"replace","path":"/metadata/managedFields","value":[{"manager":"w","operation":"Update","apiVersion":"` + s.apiVersion +
			`","time":"2020-01-01T00:00:00Z","fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:labels":{"f:test":{}}}}}]}]`
		a := ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.JSONPatch, Path: ts.WithQuery(s.path(name), "fieldManager=other"), Body: old}, http.StatusOK)
		if got := rawManagedFields(t, a)[0].Time.UTC().Year(); got != 2020 {
			t.Fatalf("the managedFields entry has the year %d, want the patched year 2020", got)
		}
		same := s.mergeAs(t, "w", name, `{"metadata":{"labels":{"test":"`+s.label+`"}}}`)
		if diff := cmp.Diff(a.Object, same.Object); diff != "" {
			t.Errorf("no-op write (-before +after):\n%s", diff)
		}
		more := s.mergeAs(t, "w", name, `{"metadata":{"labels":{"more":"yes"}}}`)
		if got := rawManagedFields(t, more); len(got) != 1 || time.Since(got[0].Time.Time) > time.Hour {
			t.Errorf("after a write that adds fields, got %v, want one entry with a current timestamp", got)
		}
	})
}
