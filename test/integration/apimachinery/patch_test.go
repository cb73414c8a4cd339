// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// withoutValue removes the patched object and the scheme's name from an invalid-patch message.
func withoutValue(t *testing.T, r ts.StatusSummary) ts.StatusSummary {
	t.Helper()
	const start = ` "" is invalid: patch: Invalid value: `
	if rest, ok := strings.CutPrefix(r.Message, start); ok {
		value, err := strconv.QuotedPrefix(rest)
		if err != nil {
			t.Errorf("no quoted value in %s", r.Message)
		}
		r.Message = start + "…" + strings.TrimPrefix(rest, value)
	}
	if before, _, ok := strings.Cut(r.Message, ` in scheme "`); ok {
		r.Message = before + " in scheme "
	}
	return r
}

// patchCase is a patch and its expected result. A patch that must succeed expects status 200.
type patchCase struct {
	body string
	want ts.StatusSummary
}

var patched = ts.StatusSummary{Code: http.StatusOK}

// checkPatches sends patches to an object and to its subresources, as dry runs.
func checkPatches(t *testing.T, s fixture, contentType, name string, cases map[string]patchCase) {
	t.Helper()
	for _, subresource := range append([]string{""}, s.subresources...) {
		path := ts.WithQuery(strings.TrimSuffix(s.path(name, subresource), "/"), "dryRun=All")
		for caseName, tc := range cases {
			a := ts.Send(t, ts.Request{Method: http.MethodPatch, ContentType: contentType, Path: path, Body: tc.body})
			got := ts.StatusSummary{Code: a.Code}
			if a.Code != http.StatusOK {
				got = withoutValue(t, a.Status())
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s%s, %s (-want +got):\n%s", contentType, strings.TrimSuffix("/"+subresource, "/"), caseName, diff)
			}
		}
	}
}

func badPatch(message string) ts.StatusSummary {
	return ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: message}
}

func invalidPatch(message string) ts.StatusSummary {
	return ts.StatusSummary{Code: 422, Reason: "Invalid", Message: ` "" is invalid: patch: Invalid value: …: ` + message}
}

// commonPatchErrors returns the errors that every patch type gets for a forbidden change.
func (s fixture) commonPatchErrors(name string) (undeterminable, renamed, immutable, conflict, otherNamespace ts.StatusSummary) {
	title := s.kind + "." + s.group + ` "` + name + `"`
	// The namespace of a cluster-scoped object is ignored.
	otherNamespace = patched
	if s.namespace != "" {
		otherNamespace = badPatch(`the namespace of the provided object does not match the namespace sent on the request`)
	}
	return badPatch(`the name of the object (` + name + ` based on URL) was undeterminable: name must be provided`),
		badPatch(`the name of the object (zz) does not match the name on the URL (` + name + `)`),
		ts.StatusSummary{Code: 422, Reason: "Invalid", Message: title + ` is invalid: metadata.uid: Invalid value: "x": field is immutable`},
		ts.StatusSummary{Code: 409, Reason: "Conflict", Message: `Operation cannot be fulfilled on ` + s.qualified() + ` "` + name + `": the object has been modified; please apply your changes to the latest version and try again`},
		otherNamespace
}

func TestJSONPatch(t *testing.T) {
	t.Parallel()
	const (
		cannot   = `json: cannot unmarshal `
		decoding = `error decoding patch: ` + cannot
	)
	failed := ts.StatusSummary{Code: 422, Reason: "Invalid", Message: "the server rejected our request due to an error in our request"}
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.new(t).Text("metadata.name")
		undeterminable, renamed, immutable, conflict, otherNamespace := s.commonPatchErrors(name)
		number := "/spec/" + s.number
		operations := func(n int) string {
			return "[" + strings.TrimSuffix(strings.Repeat(`{"op":"test","path":"/kind","value":"`+s.kind+`"},`, n), ",") + "]"
		}
		checkPatches(t, s, ts.JSONPatch, name, map[string]patchCase{
			"no operations":                      {`[]`, patched},
			"null":                               {`null`, patched},
			"a test that passes":                 {`[{"op":"test","path":"/metadata/name","value":"` + name + `"}]`, patched},
			"a test that fails":                  {`[{"op":"test","path":"/metadata/name","value":"other"}]`, failed},
			"a test of a missing field for null": {`[{"op":"test","path":"/spec/nope","value":null}]`, patched},
			"removing a missing field":           {`[{"op":"remove","path":"/spec/nope"}]`, failed},
			"a path without a slash":             {`[{"op":"add","path":"invalid","value":1}]`, failed},
			"an unknown operation":               {`[{"op":"frob","path":"/x"}]`, failed},
			"no path":                            {`[{"op":"add"}]`, failed},
			"moving a missing field":             {`[{"op":"move","from":"/spec/nope","path":"/metadata/labels/x"}]`, failed},
			"a move":                             {`[{"op":"move","from":"/metadata/labels/test","path":"/metadata/labels/x"}]`, patched},
			"a copy":                             {`[{"op":"copy","from":"/metadata/labels/test","path":"/metadata/labels/x"}]`, patched},
			"an escaped path":                    {`[{"op":"add","path":"/metadata/labels/a.io~1b","value":"x"}]`, patched},
			"no JSON":                            {`feafeczea`, badPatch("invalid JSON patch")},
			"nothing":                            {``, badPatch("invalid JSON patch")},
			"space":                              {` `, badPatch("invalid JSON patch")},
			"an object":                          {`{"op":"add"}`, badPatch(decoding + `object into Go value of type []handlers.jsonPatchOp`)},
			"a string":                           {`"x"`, badPatch(decoding + `string into Go value of type []handlers.jsonPatchOp`)},
			"a number as an operation":           {`[1]`, badPatch(decoding + `number into Go value of type handlers.jsonPatchOp`)},
			"a string for a number":              {`[{"op":"add","path":"` + number + `","value":"x"}]`, invalidPatch(cannot + `string into Go struct field ` + s.kind + `Spec.spec.` + s.number + ` of type int32`)},
			"a label that is a number":           {`[{"op":"add","path":"/metadata/labels","value":{"a":1}}]`, invalidPatch(cannot + `number into Go struct field ObjectMeta.metadata.labels of type string`)},
			"a string for the labels":            {`[{"op":"copy","from":"/metadata/name","path":"/metadata/labels"}]`, invalidPatch(cannot + `string into Go struct field ObjectMeta.metadata.labels of type map[string]string`)},
			"another kind":                       {`[{"op":"replace","path":"/kind","value":"` + s.kind + `List"}]`, invalidPatch(`converting (v1.` + s.kind + `List) to (` + s.goType("")[1:] + `): unknown conversion`)},
			"an unknown kind":                    {`[{"op":"replace","path":"/kind","value":"Frob"}]`, invalidPatch(`no kind "Frob" is registered for version "` + s.apiVersion + `" in scheme `)},
			"an unknown version":                 {`[{"op":"replace","path":"/apiVersion","value":"` + s.group + `/v9"}]`, invalidPatch(`no kind "` + s.kind + `" is registered for version "` + s.group + `/v9" in scheme `)},
			"no kind":                            {`[{"op":"remove","path":"/kind"}]`, patched},
			"the whole object":                   {`[{"op":"replace","path":"","value":{}}]`, undeterminable},
			"no metadata":                        {`[{"op":"remove","path":"/metadata"}]`, undeterminable},
			"no name":                            {`[{"op":"remove","path":"/metadata/name"}]`, undeterminable},
			"another name":                       {`[{"op":"replace","path":"/metadata/name","value":"zz"}]`, renamed},
			"another uid":                        {`[{"op":"replace","path":"/metadata/uid","value":"x"}]`, immutable},
			"no uid":                             {`[{"op":"remove","path":"/metadata/uid"}]`, patched},
			"an old version":                     {`[{"op":"replace","path":"/metadata/resourceVersion","value":"1"}]`, conflict},
			"no version":                         {`[{"op":"remove","path":"/metadata/resourceVersion"}]`, patched},
			"a non-numeric version":              {`[{"op":"replace","path":"/metadata/resourceVersion","value":"x"}]`, ts.StatusSummary{Code: 500, Reason: "", Message: `strconv.ParseUint: parsing "x": invalid syntax`}},
			"another namespace":                  {`[{"op":"add","path":"/metadata/namespace","value":"zz"}]`, otherNamespace},
			"the maximum number of operations":   {operations(10000), patched},
			"one more":                           {operations(10001), ts.StatusSummary{Code: 413, Reason: "RequestEntityTooLarge", Message: `Request entity too large: The allowed maximum operations in a JSON patch is 10000, got 10001`}},
		})
		missing := ts.StatusSummary{Code: 404, Reason: "NotFound", Message: s.qualified() + ` "missing" not found`}
		for _, contentType := range []string{ts.JSONPatch, ts.MergePatch, ts.StrategicPatch} {
			body := map[string]string{ts.JSONPatch: "[]"}[contentType]
			got := ts.Send(t, ts.Request{Method: http.MethodPatch, ContentType: contentType, Path: s.path("missing"), Body: ts.OrDefault(body, "{}")}).Status()
			if diff := cmp.Diff(missing, got); diff != "" {
				t.Errorf("%s of a missing object (-want +got):\n%s", contentType, diff)
			}
		}
	})
}

func TestMergePatch(t *testing.T) {
	t.Parallel()
	const cannot = `json: cannot unmarshal `
	const decoding = `error decoding patch: ` + cannot
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.new(t).Text("metadata.name")
		undeterminable, renamed, immutable, conflict, otherNamespace := s.commonPatchErrors(name)
		checkPatches(t, s, ts.MergePatch, name, map[string]patchCase{
			"nothing to do":            {`{}`, patched},
			"no JSON":                  {`x`, badPatch("invalid JSON patch")},
			"nothing":                  {``, badPatch("invalid JSON patch")},
			"null":                     {`null`, badPatch("Invalid JSON Patch")},
			"an array":                 {`[]`, badPatch(decoding + `array into Go value of type map[string]interface {}`)},
			"a string":                 {`"x"`, badPatch(decoding + `string into Go value of type map[string]interface {}`)},
			"a number":                 {`1`, badPatch(decoding + `number into Go value of type map[string]interface {}`)},
			"a string for a number":    {`{"spec":{"` + s.number + `":"x"}}`, invalidPatch(cannot + `string into Go struct field ` + s.kind + `Spec.spec.` + s.number + ` of type int32`)},
			"a label that is a number": {`{"metadata":{"labels":{"a":1}}}`, invalidPatch(cannot + `number into Go struct field ObjectMeta.metadata.labels of type string`)},
			"a string for the spec":    {`{"spec":"x"}`, invalidPatch(cannot + `string into Go struct field ` + s.kind + `.spec of type v1.` + s.kind + `Spec`)},
			"an unknown kind":          {`{"kind":"Frob"}`, invalidPatch(`no kind "Frob" is registered for version "` + s.apiVersion + `" in scheme `)},
			"an unknown version":       {`{"apiVersion":"` + s.group + `/v9"}`, invalidPatch(`no kind "` + s.kind + `" is registered for version "` + s.group + `/v9" in scheme `)},
			"no metadata":              {`{"metadata":null}`, undeterminable},
			"no name":                  {`{"metadata":{"name":null}}`, undeterminable},
			"another name":             {`{"metadata":{"name":"zz"}}`, renamed},
			"another uid":              {`{"metadata":{"uid":"x"}}`, immutable},
			"no uid":                   {`{"metadata":{"uid":null}}`, patched},
			"an old version":           {`{"metadata":{"resourceVersion":"1"}}`, conflict},
			"no version":               {`{"metadata":{"resourceVersion":null}}`, patched},
			"another namespace":        {`{"metadata":{"namespace":"zz"}}`, otherNamespace},
			"a directive is a field":   {`{"metadata":{"$patch":"delete"}}`, patched},
		})
	})
}

func TestStrategicMergePatch(t *testing.T) {
	t.Parallel()
	const cannot = `json: cannot unmarshal `
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.new(t).Text("metadata.name")
		undeterminable, renamed, immutable, conflict, otherNamespace := s.commonPatchErrors(name)
		if s.kind == "DaemonSet" {
			containers := func(elements string) string { return `{"spec":{"template":{"spec":{` + elements + `}}}}` }
			checkPatches(t, s, ts.StrategicPatch, name, map[string]patchCase{
				"an element without its key": {containers(`"containers":[{"image":"q"}]`), ts.StatusSummary{Code: 500, Reason: "", Message: `map: map[image:q] does not contain declared merge key: name`}},
				"$setElementOrder with other elements": {containers(`"$setElementOrder/containers":[{"name":"zz"}],"containers":[{"name":"c"}]`),
					ts.StatusSummary{Code: 500, Reason: "", Message: "The order in patch list:\n[map[name:c]]\n doesn't match $setElementOrder list:\n[map[name:zz]]\n"}},
				"$retainKeys": {`{"spec":{"updateStrategy":{"$retainKeys":["type"],"type":"OnDelete"}}}`, patched},
			})
		}
		checkPatches(t, s, ts.StrategicPatch, name, map[string]patchCase{
			"nothing to do":                 {`{}`, patched},
			"null":                          {`null`, patched},
			"no JSON":                       {`x`, badPatch("invalid JSON patch")},
			"nothing":                       {``, badPatch("invalid JSON patch")},
			"an array":                      {`[]`, badPatch(cannot + `array into Go value of type map[string]interface {}`)},
			"a string":                      {`"x"`, badPatch(cannot + `string into Go value of type map[string]interface {}`)},
			"a number":                      {`1`, badPatch(cannot + `number into Go value of type map[string]interface {}`)},
			"a string for a number":         {`{"spec":{"` + s.number + `":"x"}}`, invalidPatch(`unrecognized type: int32`)},
			"a label that is a number":      {`{"metadata":{"labels":{"a":1}}}`, invalidPatch(`cannot convert int64 to string`)},
			"a string for the spec":         {`{"spec":"x"}`, invalidPatch(`cannot restore struct from: string`)},
			"another kind is ignored":       {`{"kind":"Frob"}`, patched},
			"another version is ignored":    {`{"apiVersion":"v9"}`, patched},
			"no metadata":                   {`{"metadata":null}`, undeterminable},
			"no name":                       {`{"metadata":{"name":null}}`, undeterminable},
			"another name":                  {`{"metadata":{"name":"zz"}}`, renamed},
			"another uid":                   {`{"metadata":{"uid":"x"}}`, immutable},
			"an old version":                {`{"metadata":{"resourceVersion":"1"}}`, conflict},
			"another namespace":             {`{"metadata":{"namespace":"zz"}}`, otherNamespace},
			"an unknown directive":          {`{"metadata":{"$patch":"frob"}}`, ts.StatusSummary{Code: 500, Reason: "", Message: `unknown patch type: frob in map: map[$patch:frob]`}},
			"a directive to delete all":     {`{"$patch":"delete"}`, undeterminable},
			"$retainKeys with missing keys": {`{"metadata":{"$retainKeys":["x"],"labels":{"a":"b"}}}`, badPatch("invalid patch format of retainKeys")},
			"$setElementOrder with other elements": {`{"metadata":{"$setElementOrder/ownerReferences":[{"uid":"a"}],"ownerReferences":[{"uid":"b"}]}}`,
				ts.StatusSummary{Code: 500, Reason: "", Message: "The order in patch list:\n[map[uid:b]]\n doesn't match $setElementOrder list:\n[map[uid:a]]\n"}},
			"a deletion from a list": {`{"metadata":{"$deleteFromPrimitiveList/finalizers":["x"]}}`, patched},
		})
	})
}

// TestApplyErrors covers errors that occur before field validation.
func TestApplyErrors(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		existing := s.new(t).Text("metadata.name")
		_, _, _, _, otherNamespace := s.commonPatchErrors(existing)
		body := func(change func(object, metadata map[string]any)) string {
			metadata := map[string]any{"name": existing}
			object := map[string]any{"apiVersion": s.apiVersion, "kind": s.kind, "metadata": metadata}
			change(object, metadata)
			return asYAML(t, object)
		}
		set := func(key string, value any) string {
			return body(func(object, metadata map[string]any) {
				if key == "apiVersion" || key == "kind" {
					object[key] = value
				} else {
					metadata[key] = value
				}
			})
		}
		cases := map[string]patchCase{
			"no fields":                {set("labels", map[string]any{}), patched},
			"managedFields":            {set("managedFields", []any{map[string]any{}}), badPatch("metadata.managedFields must be nil")},
			"empty managedFields":      {set("managedFields", []any{}), badPatch("metadata.managedFields must be nil")},
			"another name":             {set("name", "zz"), badPatch(`the name of the object (zz) does not match the name on the URL (` + existing + `)`)},
			"another namespace":        {set("namespace", "zz"), otherNamespace},
			"another uid":              {set("uid", "123"), ts.StatusSummary{Code: 422, Reason: "Invalid", Message: s.kind + "." + s.group + ` "` + existing + `" is invalid: metadata.uid: Invalid value: "123": field is immutable`}},
			"an old version":           {set("resourceVersion", "1"), ts.StatusSummary{Code: 409, Reason: "Conflict", Message: `Operation cannot be fulfilled on ` + s.qualified() + ` "` + existing + `": the object has been modified; please apply your changes to the latest version and try again`}},
			"an array":                 {`[]`, badPatch(`error decoding patch: error unmarshaling JSON: while decoding JSON: json: cannot unmarshal array into Go value of type map[string]interface {}`)},
			"a word":                   {`x`, badPatch(`error decoding patch: error unmarshaling JSON: while decoding JSON: json: cannot unmarshal string into Go value of type map[string]interface {}`)},
			"no YAML":                  {"a: b: c", badPatch(`error encoding patch: yaml: mapping values are not allowed in this context`)},
			"a tab":                    {"a:\n\tb: c", badPatch(`error encoding patch: yaml: line 2: found character that cannot start any token`)},
			"no UTF-8":                 {"a: \xff", badPatch(`error encoding patch: yaml: invalid leading UTF-8 octet`)},
			"JSON":                     {`{"apiVersion":"` + s.apiVersion + `","kind":"` + s.kind + `","metadata":{"name":"` + existing + `"}}`, patched},
			"the first of two objects": {set("labels", map[string]any{"a": "b"}) + "---\nkind: Frob\n", patched},
			"comments":                 {"# x\n" + set("labels", map[string]any{}), patched},
		}
		for caseName, tc := range cases {
			for _, subresource := range append([]string{""}, s.subresources...) {
				a := ts.Send(t, ts.Request{Method: http.MethodPatch, ContentType: ts.ApplyPatch, Body: tc.body,
					Path: ts.WithQuery(strings.TrimSuffix(s.path(existing, subresource), "/"), "fieldManager=m", "dryRun=All")})
				got := ts.StatusSummary{Code: a.Code}
				if a.Code != http.StatusOK {
					got = a.Status()
				}
				if diff := cmp.Diff(tc.want, got); diff != "" {
					t.Errorf("%s at %q (-want +got):\n%s", caseName, subresource, diff)
				}
			}
		}
		s.checkApplyToMissingObject(t)
	})
}

// checkApplyToMissingObject sends apply requests for an object that does not exist. Only the main endpoint may create the object.
func (s fixture) checkApplyToMissingObject(t *testing.T) {
	t.Helper()
	name := ts.UniqueName("o")
	object := s.object(name)
	for _, subresource := range s.subresources {
		a := ts.Send(t, ts.Request{Method: http.MethodPatch, ContentType: ts.ApplyPatch, Body: object, Path: ts.WithQuery(s.path(name, subresource), "fieldManager=m")})
		if diff := cmp.Diff(ts.StatusSummary{Code: 404, Reason: "NotFound", Message: s.qualified() + ` "` + name + `" not found`}, a.Status()); diff != "" {
			t.Errorf("%s of a missing object (-want +got):\n%s", subresource, diff)
		}
	}
	metadata := object["metadata"].(map[string]any)
	metadata["uid"] = "123"
	a := ts.Send(t, ts.Request{Method: http.MethodPatch, ContentType: ts.ApplyPatch, Body: object, Path: ts.WithQuery(s.path(name), "fieldManager=m")})
	want := ts.StatusSummary{Code: 409, Reason: "Conflict", Message: `Operation cannot be fulfilled on ` + s.qualified() + ` "` + name + `": uid mismatch: the provided object specified uid 123, and no existing object was found`}
	if diff := cmp.Diff(want, a.Status()); diff != "" {
		t.Errorf("uid of a missing object (-want +got):\n%s", diff)
	}
	delete(metadata, "uid")
	// resourceVersion is ignored if the object does not exist.
	metadata["resourceVersion"] = "1"
	ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.ApplyPatch, Body: object, Path: ts.WithQuery(s.path(name), "fieldManager=m")}, http.StatusCreated)
	delete(metadata, "resourceVersion")
	ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.ApplyPatch, Body: object, Path: ts.WithQuery(s.path(name), "fieldManager=m")}, http.StatusOK)
}

// TestPatchAppliesToWholeObject checks that a patch and its dry run get the same response, whether or not the patch touches
// managedFields.
func TestPatchAppliesToWholeObject(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		managers := `[{"manager":"w","operation":"Update","apiVersion":"` + s.apiVersion + `","time":"2020-01-02T03:04:05Z","fieldsType":"FieldsV1","fieldsV1":{"f:metadata":{"f:labels":{"f:test":{}}}}}]`
		const itself = "the object without managedFields"
		labels := `{"op":"copy","from":"/spec/selector/matchLabels","path":"/spec/template/metadata/labels"}`
		for caseName, tc := range map[string]struct{ contentType, body string }{
			"a label, merged":                    {ts.MergePatch, `{"metadata":{"labels":{"a":"merged"}}}`},
			"a label, merged strategically":      {ts.StrategicPatch, `{"metadata":{"labels":{"a":"strategic"}}}`},
			"a label by its path":                {ts.JSONPatch, `[{"op":"add","path":"/metadata/labels/a","value":"added"}]`},
			"nothing, merged":                    {ts.MergePatch, `{}`},
			"an empty strategic merge patch":     {ts.StrategicPatch, `{}`},
			"managers, merged":                   {ts.MergePatch, `{"metadata":{"managedFields":` + managers + `}}`},
			"managers, merged strategically":     {ts.StrategicPatch, `{"metadata":{"managedFields":` + managers + `}}`},
			"managers with an escaped name":      {ts.MergePatch, `{"metadata":{"managed\u0046ields":` + managers + `}}`},
			"managers, cleared by their path":    {ts.JSONPatch, `[{"op":"replace","path":"/metadata/managedFields","value":[{}]}]`},
			"managers by a path with an escape":  {ts.JSONPatch, `[{"op":"replace","path":"/metadata/managed\u0046ields","value":[{}]}]`},
			"a manager, tested":                  {ts.JSONPatch, `[{"op":"test","path":"/metadata/managedFields/0/operation","value":"Update"}]`},
			"a manager, tested with an escape":   {ts.JSONPatch, `[{"op":"test","path":"/metadata/managed\u0046ields/0/operation","value":"Update"}]`},
			"the whole object, tested":           {ts.JSONPatch, `[{"op":"test","path":"","value":` + itself + `}]`},
			"an annotation with quotes":          {ts.JSONPatch, `[{"op":"add","path":"/metadata/annotations","value":{"a":"\"metadata\""}}]`},
			"all metadata, copied":               {ts.JSONPatch, `[{"op":"copy","from":"/metadata","path":"/spec/template/metadata"},` + labels + `]`},
			"all metadata, copied from no root":  {ts.JSONPatch, `[{"op":"copy","from":"x/metadata","path":"/spec/template/metadata"},` + labels + `]`},
			"all metadata, replaced":             {ts.StrategicPatch, `{"metadata":{"$patch":"replace","name":"zz"}}`},
			"no metadata":                        {ts.MergePatch, `{"metadata":null}`},
			"a wrong type, merged":               {ts.MergePatch, `{"metadata":{"labels":{"a":1}}}`},
			"a wrong type, merged strategically": {ts.StrategicPatch, `{"metadata":{"labels":{"a":1}}}`},
			"a wrong type by its path":           {ts.JSONPatch, `[{"op":"add","path":"/metadata/labels/a","value":1}]`},
			"an unknown field":                   {ts.MergePatch, `{"spec":{"zz":1}}`},
		} {
			t.Run(caseName, func(t *testing.T) {
				t.Parallel()
				object := s.new(t).Object
				name := object["metadata"].(map[string]any)["name"].(string)
				delete(object["metadata"].(map[string]any), "managedFields")
				text, err := json.Marshal(object)
				require.NoError(t, err)
				body := strings.ReplaceAll(tc.body, itself, string(text))
				for _, subresource := range append([]string{""}, s.subresources...) {
					for _, validation := range []string{"Warn", "Strict"} {
						path := ts.WithQuery(strings.TrimSuffix(s.path(name, subresource), "/"), parameter("fieldValidation", validation))
						patch := ts.Request{Method: http.MethodPatch, ContentType: tc.contentType, Path: ts.WithQuery(path, "dryRun=All"), Body: body}
						dry := ts.Send(t, patch)
						patch.Path = path
						if diff := cmp.Diff(withoutTimestamp(dry), withoutTimestamp(ts.Send(t, patch))); diff != "" {
							t.Errorf("%s %s (-dry run +real):\n%s", subresource, validation, diff)
						}
					}
				}
			})
		}
	})
}

// withoutTimestamp returns a response and its warnings, without timestamps and resourceVersion.
func withoutTimestamp(a ts.Response) string {
	moment := regexp.MustCompile(`(resourceVersion|time)(\\*":\\*)"[^"\\]*`)
	return fmt.Sprintf("%d %q\n%s", a.Code, a.Warnings(), moment.ReplaceAll(a.Raw, []byte("$1$2")))
}
