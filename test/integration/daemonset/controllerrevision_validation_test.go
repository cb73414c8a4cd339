// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"maps"
	"net/http"
	"testing"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func TestControllerRevisionCreateRejected(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	data := func(value any) ts.Mutation {
		return func(_ *testing.T, object map[string]any) { object["data"] = value }
	}
	noObject := []string{"data: Required value: data must be a valid JSON object"}
	tests := map[string]struct {
		name   string
		sent   ts.Mutation
		causes []string
	}{
		"no data":             {"r", ts.Merge("data: null"), []string{"data: Required value: data is mandatory"}},
		"data null":           {"r", data(nil), []string{"data: Required value: data is mandatory"}},
		"data a string":       {"r", data("s"), noObject},
		"data a number":       {"r", data(5), noObject},
		"data a list":         {"r", data([]any{1}), noObject},
		"data a boolean":      {"r", data(true), noObject},
		"a negative revision": {"r", ts.Merge("revision: -1"), []string{"revision: Invalid value: -1: must be greater than or equal to 0"}},
		"every field is invalid": {"N_1", ts.Merge("{revision: -1, data: null}"), []string{
			`metadata.name: Invalid value: "N_1": ` + ts.MsgSubdomain,
			"revision: Invalid value: -1: must be greater than or equal to 0",
			"data: Required value: data is mandatory",
		}},
	}
	for sentence, test := range tests {
		t.Run(sentence, func(t *testing.T) {
			t.Parallel()
			got := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.RevisionsPath(ns), Body: controllerRevision(t, test.name, test.sent)})
			ts.WantFailure(t, got, ts.Invalid(t, "ControllerRevision.apps", test.name, test.causes...))
		})
	}
}

func TestControllerRevisionCreateUndecodable(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	for name, test := range map[string]struct {
		query string
		sent  ts.Mutation
		cause string
	}{
		"a string for the revision": {"", ts.Merge("revision: '1'"), "json: cannot unmarshal string into Go struct field ControllerRevision.revision of type int64"},
		"an unknown field, Strict":  {"?fieldValidation=Strict", ts.Merge("frob: 1"), `strict decoding error: unknown field "frob"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.RevisionsPath(ns) + test.query, Body: controllerRevision(t, "r", test.sent)})
			ts.WantFailure(t, got, ts.Failure{
				Code: http.StatusBadRequest, Reason: "BadRequest", Message: `ControllerRevision in version "v1" cannot be handled as a ControllerRevision: ` + test.cause,
			})
		})
	}
}

// TestControllerRevisionCreateAccepted checks that the content of data is not validated.
func TestControllerRevisionCreateAccepted(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		sent     string
		want     string
		warnings []string
	}{
		"empty data":                  {`{"data":{},"revision":1}`, "{data: {}, revision: 1}", nil},
		"data of a kind":              {`{"data":{"apiVersion":"apps/v1","kind":"DaemonSet"},"revision":1}`, "{data: {apiVersion: apps/v1, kind: DaemonSet}, revision: 1}", nil},
		"data of an unknown kind":     {`{"data":{"apiVersion":"x/v1","kind":"Foo"},"revision":1}`, "{data: {apiVersion: x/v1, kind: Foo}, revision: 1}", nil},
		"nulls and fractions in data": {`{"data":{"z":null,"f":1.50,"l":[{}]},"revision":1}`, "{data: {z: null, f: 1.5, l: [{}]}, revision: 1}", nil},
		"no revision":                 {`{"data":{}}`, "{data: {}, revision: 0}", nil},
		"an unknown field":            {`{"data":{},"revision":1,"frob":1}`, "{data: {}, revision: 1}", []string{`unknown field "frob"`}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := ts.NewNamespace(t)
			body := `{"apiVersion":"apps/v1","kind":"ControllerRevision","metadata":{"name":"r"},` + test.sent[1:]
			got := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.RevisionsPath(ns), Body: body})
			wantRevision(t, got, http.StatusCreated, ns, func(t *testing.T, object map[string]any) {
				maps.Copy(object, ts.FromYAML(t, test.want))
			})
			wantWarnings(t, got, test.warnings...)
			ts.WantUnchanged(t, got, ts.MustSend(t, ts.Get(ts.RevisionsPath(ns)+"/r")))
		})
	}
}

func TestControllerRevisionUpdateRejected(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	const immutable = ": field is immutable"
	replace := func(changes ...ts.Mutation) func(t *testing.T, path, name string) ts.Request {
		return func(t *testing.T, path, name string) ts.Request {
			return ts.Request{Method: http.MethodPut, Path: path, Body: controllerRevision(t, name, changes...)}
		}
	}
	patched := func(contentType, body string) func(t *testing.T, path, name string) ts.Request {
		return func(_ *testing.T, path, _ string) ts.Request { return ts.Patch(contentType, path, body) }
	}
	tests := map[string]struct {
		call   func(t *testing.T, path, name string) ts.Request
		causes []string
	}{
		"other data":       {replace(ts.Merge("data: {spec: {a: 2}}")), []string{`data: Invalid value: {"spec":{"a":2}}` + immutable}},
		"no data":          {replace(ts.Merge("data: null")), []string{"data: Invalid value: null" + immutable}},
		"merge: more data": {patched(ts.MergePatch, `{"data":{"b":1}}`), []string{`data: Invalid value: {"b":1,"spec":{"a":1}}` + immutable}},
		"merge: null":      {patched(ts.MergePatch, `{"data":null}`), []string{"data: Invalid value: null" + immutable}},
		"JSON: more data":  {patched(ts.JSONPatch, `[{"op":"add","path":"/data/spec/b","value":9}]`), []string{`data: Invalid value: {"spec":{"a":1,"b":9}}` + immutable}},
		"a negative revision and other data": {replace(ts.Merge("{revision: -2, data: {spec: {a: 2}}}")), []string{
			"revision: Invalid value: -2: must be greater than or equal to 0", `data: Invalid value: {"spec":{"a":2}}` + immutable,
		}},
		"another uid, a negative revision and other data": {
			patched(ts.MergePatch, `{"metadata":{"uid":"x"},"revision":-2,"data":{"spec":{"a":3}}}`), []string{
				`metadata.uid: Invalid value: "x"` + immutable,
				"revision: Invalid value: -2: must be greater than or equal to 0",
				`data: Invalid value: {"spec":{"a":3}}` + immutable,
			},
		},
	}
	for sentence, test := range tests {
		t.Run(sentence, func(t *testing.T) {
			t.Parallel()
			name := ts.UniqueName("r")
			before := createRevision(t, ns, name)
			path := ts.RevisionsPath(ns) + "/" + name
			ts.WantFailure(t, ts.Send(t, test.call(t, path, name)), ts.Invalid(t, "ControllerRevision.apps", name, test.causes...))
			ts.WantUnchanged(t, before, ts.MustSend(t, ts.Get(path)))
		})
	}
	t.Run("a strategic merge patch fails because data has no schema", func(t *testing.T) {
		t.Parallel()
		name := ts.UniqueName("r")
		createRevision(t, ns, name)
		ts.WantFailure(t, ts.Send(t, ts.Patch(ts.StrategicPatch, ts.RevisionsPath(ns)+"/"+name, `{"data":{"spec":{"a":5}}}`)), ts.Failure{
			Code: http.StatusInternalServerError, Message: `unable to find api field in struct RawExtension for the json field "spec"`,
		})
	})
}

// The data field is immutable and is compared byte by byte. Patching re-encodes it without whitespace, which counts as a change.
// An object whose data contains whitespace therefore cannot be patched. kube-apiserver behaves the same way.
func TestControllerRevisionDataIsBytes(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	body := func(data string) string {
		return `{"apiVersion":"apps/v1","kind":"ControllerRevision","metadata":{"name":"r"},"data":` + data + `,"revision":1}`
	}
	const (
		blanks = `{"spec": {"a": 1}}`
		others = `{ "spec":{"a":1} }`
	)
	path := ts.RevisionsPath(ns) + "/r"
	created := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.RevisionsPath(ns), Body: body(blanks)})
	wantRevision(t, created, http.StatusCreated, ns)
	refused := ts.Invalid(t, "ControllerRevision.apps", "r", `data: Invalid value: {"spec":{"a":1}}: field is immutable`)
	ts.WantFailure(t, ts.Send(t, ts.Request{Method: http.MethodPut, Path: path, Body: body(others)}), refused)
	for contentType, label := range map[string]string{
		ts.MergePatch: `{"metadata":{"labels":{"a":"b"}}}`, ts.StrategicPatch: `{"metadata":{"labels":{"a":"b"}}}`,
		ts.JSONPatch: `[{"op":"add","path":"/metadata/labels","value":{"a":"b"}}]`,
	} {
		ts.WantFailure(t, ts.Send(t, ts.Patch(contentType, path, label)), refused)
	}
	ts.WantUnchanged(t, created, ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: path, Body: body(blanks)}, http.StatusOK))
}
