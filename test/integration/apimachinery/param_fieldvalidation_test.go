// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// nonStrictBody is a request body that has unknown and duplicate fields at every level, together with the expected errors.
type nonStrictBody struct {
	contentType, body string
	problems          []string
	// strict is the expected response with fieldValidation=Strict.
	strict ts.StatusSummary
	// number is the value that the duplicate field ends up with.
	number float64
}

func (s fixture) nonStrictBodies(t *testing.T, name string) map[string]nonStrictBody {
	t.Helper()
	spec, err := json.Marshal(s.spec)
	require.NoError(t, err)
	upperCased := strings.ToUpper(s.number)
	inJSON := nonStrictBody{
		contentType: ts.ContentJSON,
		body: fmt.Sprintf(`{"apiVersion":%q,"kind":%q,"metadata":{"name":%q,"Name":"x","labels":{"test":"a","test":%q}},`+
			`"spec":{%q:700,%q:701,"replicas":3,%q:4,%s},"extra":{"a":1}}`,
			s.apiVersion, s.kind, name, s.label, s.number, s.number, upperCased, strings.Trim(string(spec), "{}")+restoreBraces(spec)),
		problems: []string{
			`unknown field "metadata.Name"`,
			`duplicate field "metadata.labels.test"`,
			`duplicate field "spec.` + s.number + `"`,
			`unknown field "spec.replicas"`,
			`unknown field "spec.` + upperCased + `"`,
			`unknown field "extra"`,
		},
		number: 701,
	}
	inJSON.strict = ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: s.strictMessage(strings.Join(inJSON.problems, ", "))}

	rest, err := yaml.Marshal(s.spec)
	require.NoError(t, err)
	inYAML := nonStrictBody{
		contentType: ts.ContentYAML,
		body: fmt.Sprintf("apiVersion: %s\nkind: %s\nmetadata:\n  name: %s\n  Name: x\n  labels:\n    test: a\n    test: %s\nspec:\n"+
			"  %s: 700\n  %s: 701\n  replicas: 3\n  %s: 4\n  %sextra: {a: 1}\n",
			s.apiVersion, s.kind, name, s.label, s.number, s.number, upperCased,
			strings.TrimSuffix(strings.ReplaceAll(string(rest), "\n", "\n  "), "  ")),
		// Duplicates are reported in input order, followed by unknown fields in alphabetical order.
		problems: []string{
			`line 8: key "test" already set in map`,
			`line 11: key "` + s.number + `" already set in map`,
			`unknown field "extra"`,
			`unknown field "metadata.Name"`,
			`unknown field "spec.` + upperCased + `"`,
			`unknown field "spec.replicas"`,
		},
		number: 701,
	}
	inYAML.strict = ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: s.strictMessage("yaml: unmarshal errors:\n  " + inYAML.problems[0] + "\n  " +
		strings.Join(inYAML.problems[1:], ", "))}
	return map[string]nonStrictBody{"JSON": inJSON, "YAML": inYAML}
}

// restoreBraces returns all but one of the closing braces at the end of a JSON object. The caller needs them because it strips
// the outer braces with strings.Trim, which also removes those of nested objects.
func restoreBraces(object []byte) string {
	trimmed := strings.TrimRight(string(object), "}")
	return strings.Repeat("}", len(object)-len(trimmed)-1)
}

func (s fixture) strictMessage(problems string) string {
	return s.kind + ` in version "v1" cannot be handled as a ` + s.kind + `: strict decoding error: ` + problems
}

// TestParamFieldValidation checks fieldValidation=Ignore, Warn, Strict and the default, with JSON and YAML bodies, on every
// operation that takes an object.
func TestParamFieldValidation(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		operations := s.writes()
		maps.DeleteFunc(operations, func(_ string, o operation) bool { return o.method == http.MethodPatch })
		forEachOperation(t, operations, func(t *testing.T, o operation) {
			c, name, _ := o.prepare(t, s)
			for format, doc := range s.nonStrictBodies(t, name) {
				c.ContentType, c.Body = doc.contentType, doc.body
				checkFieldValidation(t, s, o, c, format, doc)
			}
		})
	})
}

func checkFieldValidation(t *testing.T, s fixture, o operation, c ts.Request, format string, doc nonStrictBody) {
	t.Helper()
	path := c.Path
	for _, mode := range []string{"", "fieldValidation=", "fieldValidation=Warn", "fieldValidation=Ignore", "fieldValidation=Warn&fieldValidation=Strict"} {
		c.Path = ts.WithQuery(path, mode, "dryRun=All")
		a := ts.MustSend(t, c, o.code())
		want := doc.problems
		if mode == "fieldValidation=Ignore" {
			want = nil
		}
		if diff := cmp.Diff(want, a.Warnings()); diff != "" {
			t.Errorf("%s %q: warnings (-want +got):\n%s", format, mode, diff)
		}
		if o.creates {
			if got := a.Field("spec." + s.number); got != doc.number {
				t.Errorf("%s %q: spec.%s = %v, want %v", format, mode, s.number, got, doc.number)
			}
			if a.Field("spec.replicas") != nil || a.Field("extra") != nil {
				t.Errorf("%s %q: unknown fields came back: %s", format, mode, a.Raw)
			}
		}
	}
	c.Path = ts.WithQuery(path, "fieldValidation=Strict", "dryRun=All")
	a := ts.Send(t, c)
	if diff := cmp.Diff(doc.strict, a.Status()); diff != "" {
		t.Errorf("%s Strict (-want +got):\n%s", format, diff)
	}
	if got := a.Warnings(); got != nil {
		t.Errorf("%s Strict: got warnings %q", format, got)
	}
}

func TestParamFieldValidationClean(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, s.writes(), func(t *testing.T, o operation) {
			for _, mode := range []string{"Strict", "Warn", "Ignore", ""} {
				c, _, _ := o.prepare(t, s)
				c.Path = ts.WithQuery(c.Path, "fieldValidation="+mode)
				if got := ts.MustSend(t, c, o.code()).Warnings(); got != nil {
					t.Errorf("%q: got warnings %q", mode, got)
				}
			}
		})
	})
}

func TestParamFieldValidationInvalid(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, s.writes(), func(t *testing.T, o operation) {
			c, _, _ := o.prepare(t, s)
			path := c.Path
			for _, mode := range []string{"strict", "true", " Warn"} {
				c.Path = ts.WithQuery(path, parameter("fieldValidation", mode))
				want := ts.StatusSummary{Code: 422, Reason: "Invalid", Message: fmt.Sprintf(
					`%s.meta.k8s.io "" is invalid: fieldValidation: Unsupported value: %q: supported values: "", "Ignore", "Strict", "Warn"`, o.options, mode)}
				if diff := cmp.Diff(want, ts.Send(t, c).Status()); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
			}
		})
	})
}

func (s fixture) nonStrictPatches(name string) map[string]nonStrictBody {
	merge := fmt.Sprintf(`{"metadata":{"labels":{"a":"1","a":"2"},"Name":"x"},"spec":{%q:700,%q:701,"replicas":3},"extra":1}`, s.number, s.number)
	// Duplicate fields are detected in the patch. Unknown fields are detected in the patched object, and reported alphabetically.
	problems := []string{
		`duplicate field "metadata.labels.a"`,
		`duplicate field "spec.` + s.number + `"`,
		`unknown field "extra"`,
		`unknown field "metadata.Name"`,
		`unknown field "spec.replicas"`,
	}
	return map[string]nonStrictBody{
		"merge patch":     {contentType: ts.MergePatch, body: merge, problems: problems},
		"strategic patch": {contentType: ts.StrategicPatch, body: merge, problems: problems},
		"json patch": {
			contentType: ts.JSONPatch,
			body: fmt.Sprintf(`[{"op":"add","path":"/spec/replicas","value":1,"frob":1},{"op":"add","path":"/spec/%s","value":700,"value":701},`+
				`{"op":"add","path":"/metadata/labels","value":{"a":"1","a":"2"}},{"op":"add","path":"/extra","value":1},{"OP":"x","op":"test","path":"/extra","value":1}]`, s.number),
			problems: []string{
				`json patch unknown field "[0].frob"`,
				`json patch duplicate field "[1].value"`,
				`json patch duplicate field "[2].value.a"`,
				`json patch unknown field "[4].OP"`,
				`unknown field "extra"`,
				// The duplicate "[2].value.a" is reported again, because the value is copied into the object verbatim.
				`duplicate field "metadata.labels.a"`,
				`unknown field "spec.replicas"`,
			},
		},
		"apply": {
			contentType: ts.ApplyPatch,
			body:        fmt.Sprintf("apiVersion: %s\nkind: %s\nmetadata:\n  name: %s\n  labels:\n    a: \"1\"\n    a: \"2\"\n    b: \"1\"\n    b: \"2\"\n", s.apiVersion, s.kind, name),
			problems:    []string{`line 7: key "a" already set in map`, `line 9: key "b" already set in map`},
		},
	}
}

func TestParamFieldValidationPatch(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		for _, subresource := range append([]string{""}, s.subresources...) {
			name := s.new(t).Text("metadata.name")
			for kind, patch := range s.nonStrictPatches(name) {
				t.Run(strings.TrimSpace(subresource+" "+kind), func(t *testing.T) {
					t.Parallel()
					path := ts.WithQuery(strings.TrimSuffix(s.path(name, subresource), "/"), "dryRun=All", "fieldManager=m")
					c := ts.Request{Method: http.MethodPatch, ContentType: patch.contentType, Body: patch.body}
					for _, mode := range []string{"", "fieldValidation=Warn", "fieldValidation=Ignore"} {
						c.Path = ts.WithQuery(path, mode)
						a := ts.MustSend(t, c, http.StatusOK)
						want := patch.problems
						if mode == "fieldValidation=Ignore" {
							want = nil
						}
						if diff := cmp.Diff(want, a.Warnings()); diff != "" {
							t.Errorf("%q: warnings (-want +got):\n%s", mode, diff)
						}
						if got := a.Text("metadata.labels.a"); got != "2" {
							t.Errorf("%q: label a = %q, want the later value", mode, got)
						}
					}
					c.Path = ts.WithQuery(path, "fieldValidation=Strict")
					checkStrictPatch(t, ts.Send(t, c), patch)
				})
			}
		}
	})
}

// checkStrictPatch checks the error for a patch in Strict mode. Apply returns BadRequest. Other patches return Invalid for the
// field "patch", whose value is the patched object in JSON or, for a strategic merge patch, the patch in Go syntax.
func checkStrictPatch(t *testing.T, a ts.Response, patch nonStrictBody) {
	t.Helper()
	if patch.contentType == ts.ApplyPatch {
		want := ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: "error strict decoding patch: error converting YAML to JSON: yaml: unmarshal errors:\n  " + strings.Join(patch.problems, "\n  ")}
		if diff := cmp.Diff(want, a.Status()); diff != "" {
			t.Errorf("Strict (-want +got):\n%s", diff)
		}
		return
	}
	if a.Code != 422 || a.Text("reason") != "Invalid" || a.Text("details.kind") != "" || a.Text("details.causes.0.field") != "patch" {
		t.Errorf("Strict: got %d %s", a.Code, a.Raw)
	}
	message := a.Message()
	const start = ` "" is invalid: patch: Invalid value: `
	end := ": strict decoding error: " + strings.Join(patch.problems, ", ")
	if !strings.HasPrefix(message, start) || !strings.HasSuffix(message, end) {
		t.Fatalf("Strict: got message %q, want %q…%q", message, start, end)
	}
	value, err := strconv.Unquote(strings.TrimSuffix(strings.TrimPrefix(message, start), end))
	if err != nil {
		t.Fatalf("Strict: the value is not quoted: %v", err)
	}
	if patch.contentType == ts.StrategicPatch {
		if !strings.HasPrefix(value, "map[extra:1 metadata:map[Name:x labels:map[a:2]] spec:map[") {
			t.Errorf("Strict: got value %s", value)
		}
		return
	}
	var patched map[string]any
	if err := json.Unmarshal([]byte(value), &patched); err != nil {
		t.Fatalf("Strict: the value is not JSON: %v", err)
	}
	if patched["extra"] != 1.0 || patched["kind"] == nil || patched["spec"].(map[string]any)["replicas"] == nil {
		t.Errorf("Strict: got value %s", value)
	}
}

// TestParamFieldValidationApplyUnknown checks that server-side apply rejects unknown fields in every fieldValidation mode,
// because it cannot track the ownership of fields that are not in the schema.
func TestParamFieldValidationApplyUnknown(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.new(t).Text("metadata.name")
		cases := map[string]struct{ body, path string }{
			"at the top":                    {`{"extra":1}`, ".extra"},
			"in the spec":                   {`{"spec":{"replicas":3}}`, ".spec.replicas"},
			"with different capitalization": {`{"spec":{"` + strings.ToUpper(s.number) + `":3}}`, ".spec." + strings.ToUpper(s.number)},
			"in the metadata":               {`{"metadata":{"name":"` + name + `","Name":"x"}}`, ".metadata.Name"},
			"in the metadata, null":         {`{"metadata":{"name":"` + name + `","bogus":null}}`, ".metadata.bogus"},
		}
		for caseName, tc := range cases {
			for _, mode := range []string{"Strict", "Warn", "Ignore"} {
				body := map[string]any{"apiVersion": s.apiVersion, "kind": s.kind, "metadata": map[string]any{"name": name}}
				require.NoError(t, json.Unmarshal([]byte(tc.body), &body))
				a := ts.Send(t, ts.Request{Method: http.MethodPatch, Path: ts.WithQuery(s.path(name), "fieldManager=m", "fieldValidation="+mode), ContentType: ts.ApplyPatch, Body: body})
				want := ts.StatusSummary{Code: 500, Reason: "", Message: `failed to create typed patch object (/` + name + `; ` + s.apiVersion + `, Kind=` + s.kind + `): ` +
					tc.path + `: field not declared in schema`}
				if diff := cmp.Diff(want, a.Status()); diff != "" {
					t.Errorf("%s, %s (-want +got):\n%s", caseName, mode, diff)
				}
			}
		}
	})
}

// TestParamFieldValidationDaemonSet checks that fields nested in lists are reported with their paths, in input order.
func TestParamFieldValidationDaemonSet(t *testing.T) {
	t.Parallel()
	s := daemonSetFixture(t)
	body := `{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"a","Name":"x"},"spec":{"minReadySeconds":1,"minReadySeconds":2,"minreadyseconds":3,
"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},"spec":{"containers":[{"name":"c","image":"img:1","bogus":1},
{"name":"d","image":"img:1","env":[{"name":"A"},{"name":"B","name":"C","Value":""}]}]}}}}`
	problems := []string{
		`unknown field "metadata.Name"`,
		`duplicate field "spec.minReadySeconds"`,
		`unknown field "spec.minreadyseconds"`,
		`unknown field "spec.template.spec.containers[0].bogus"`,
		`duplicate field "spec.template.spec.containers[1].env[1].name"`,
		`unknown field "spec.template.spec.containers[1].env[1].Value"`,
	}
	strict := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.WithQuery(s.root, "fieldValidation=Strict"), Body: body})
	if diff := cmp.Diff(ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: s.strictMessage(strings.Join(problems, ", "))}, strict.Status()); diff != "" {
		t.Errorf("Strict (-want +got):\n%s", diff)
	}
	warn := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: s.root, Body: body}, http.StatusCreated)
	if diff := cmp.Diff(problems, warn.Warnings()); diff != "" {
		t.Errorf("warnings (-want +got):\n%s", diff)
	}
	if got := warn.Field("spec.minReadySeconds"); got != 2.0 {
		t.Errorf("minReadySeconds = %v, want 2", got)
	}
	if got := warn.Text("spec.template.spec.containers.1.env.1.name"); got != "C" {
		t.Errorf("got name %q, want the later value", got)
	}
}

// Warnings have two limits: the decoder reports at most 100 errors, and the Warning headers hold at most 4096 characters.
func TestParamFieldValidationManyWarnings(t *testing.T) {
	t.Parallel()
	s := csrFixture(t)
	var want []string
	object := s.object(ts.UniqueName("o"))
	spec := object["spec"].(map[string]any)
	for i := range 101 {
		name := fmt.Sprintf("f%03d", i)
		spec[name] = i
		if len(want) < 100 {
			want = append(want, `unknown field "spec.`+name+`"`)
		}
	}
	a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: s.root, Body: object}, http.StatusCreated)
	if diff := cmp.Diff(want, a.Warnings()); diff != "" {
		t.Errorf("101 problems (-want +got):\n%s", diff)
	}
	strict := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.WithQuery(s.root, "fieldValidation=Strict"), Body: object})
	if diff := cmp.Diff(ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: s.strictMessage(strings.Join(want, ", "))}, strict.Status()); diff != "" {
		t.Errorf("101 problems, Strict (-want +got):\n%s", diff)
	}

	for caseName, tc := range map[string]struct{ fields, padding, warnings, length int }{
		// Exactly 4096 characters fit without truncation.
		"32 of 128 characters": {fields: 32, padding: 128 - 25, warnings: 32, length: 128},
		// The warning that exceeds the limit is the last one sent.
		"40 of 128 characters": {fields: 40, padding: 128 - 25, warnings: 33, length: 128},
		// Above the limit, each warning is truncated to 256 characters, so 16 fit.
		"30 of 425 characters": {fields: 30, padding: 400, warnings: 16, length: 256},
		"5 of 825 characters":  {fields: 5, padding: 800, warnings: 5, length: 256},
		"4 of 825 characters":  {fields: 4, padding: 800, warnings: 4, length: 825},
	} {
		object := s.object(ts.UniqueName("o"))
		spec := object["spec"].(map[string]any)
		for i := range tc.fields {
			spec[fmt.Sprintf("f%03d%s", i, strings.Repeat("x", tc.padding))] = i
		}
		a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: s.root, Body: object}, http.StatusCreated)
		warnings := a.Warnings()
		if len(warnings) != tc.warnings || slices.ContainsFunc(warnings, func(w string) bool { return len(w) != tc.length }) {
			t.Errorf("%s: got %d warnings %q, want %d of %d characters", caseName, len(warnings), warnings, tc.warnings, tc.length)
		}
	}
}
