// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/gen"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// updateMethod is one way to update an object. Each converts the same merge patch to its own request format.
type updateMethod struct {
	about string
	call  func(t *testing.T, name, path string, change map[string]any) ts.Request
}

func updateMethods() []updateMethod {
	patch := func(contentType, query string, body func(name string, change map[string]any) any) func(*testing.T, string, string, map[string]any) ts.Request {
		return func(_ *testing.T, name, path string, change map[string]any) ts.Request {
			return ts.Request{Method: http.MethodPatch, Path: path + query, ContentType: contentType, Body: body(name, change)}
		}
	}
	asIs := func(_ string, change map[string]any) any { return change }
	return []updateMethod{
		{"replace", func(t *testing.T, name, path string, change map[string]any) ts.Request {
			t.Helper()
			return ts.Request{Method: http.MethodPut, Path: path, Body: merged(ts.GetCSR(t, name).Object, change)}
		}},
		{"merge patch", patch(ts.MergePatch, "", asIs)},
		{"strategic merge patch", patch(ts.StrategicPatch, "", asIs)},
		{"JSON patch", patch(ts.JSONPatch, "", func(_ string, change map[string]any) any { return operations("", change) })},
		{"server-side apply", patch(ts.ApplyPatch, "?fieldManager=writer&force=true", func(name string, change map[string]any) any { return applied(name, change) })},
	}
}

// operations converts a merge patch to JSON patch "add" operations, one for each field of metadata, spec or status. These three
// parent objects always exist.
func operations(prefix string, change map[string]any) []any {
	out := []any{}
	for key, value := range change {
		inner, isObject := value.(map[string]any)
		if prefix == "" && isObject {
			out = append(out, operations("/"+key, inner)...)
			continue
		}
		out = append(out, map[string]any{"op": "add", "path": prefix + "/" + key, "value": value})
	}
	return out
}

// endpoints lists the writable endpoints, as suffixes of the object's path.
var endpoints = map[string][]string{"the object": nil, "status": {"status"}, "approval": {"approval"}}

func TestCSRSpecIsImmutable(t *testing.T) {
	t.Parallel()
	otherSpec := merged(forgedIdentity(), map[string]any{"spec": map[string]any{
		"request": base64.StdEncoding.EncodeToString([]byte("no request at all")), "signerName": "kubernetes.io/legacy-unknown",
		"usages": []any{"frob", "frob"}, "expirationSeconds": 1,
	}})
	for endpoint, subresource := range endpoints {
		for _, w := range updateMethods() {
			t.Run(w.about+" of "+endpoint, func(t *testing.T) {
				t.Parallel()
				name, before := ts.CreateCSR(t, gen.WithExpirationSeconds(3600))
				a := ts.MustSend(t, w.call(t, name, ts.CSRPath(name, subresource...), merged(otherSpec, withLabel("written", "yes"))), http.StatusOK)
				want := ts.Clone(before.Object)
				want["metadata"].(map[string]any)["labels"] = map[string]any{"written": "yes"}
				for _, object := range []map[string]any{want, a.Object} {
					delete(object["metadata"].(map[string]any), "managedFields")
					delete(object["metadata"].(map[string]any), "resourceVersion")
				}
				if diff := cmp.Diff(want, a.Object); diff != "" {
					t.Errorf("object (-want +got):\n%s", diff)
				}
			})
		}
	}

	t.Run("a JSON patch that removes spec", func(t *testing.T) {
		t.Parallel()
		name, before := ts.CreateCSR(t)
		ts.MustSend(t, ts.Request{
			Method: http.MethodPatch, Path: ts.CSRPath(name), ContentType: ts.JSONPatch, Body: `[{"op":"remove","path":"/spec"}]`,
		}, http.StatusOK)
		ts.WantCSRUnchanged(t, name, before)
	})
	t.Run("a replacement without spec and status", func(t *testing.T) {
		t.Parallel()
		name, _ := ts.CreateCSR(t)
		ts.Approve(t, name)
		before := ts.Issue(t, name)
		ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: ts.CSRPath(name), Body: map[string]any{
			"metadata": map[string]any{"name": name},
		}}, http.StatusOK)
		after := ts.GetCSR(t, name)
		for _, path := range []string{"spec", "status"} {
			checkField(t, after, path, before.Field(path))
		}
	})
}

// The main endpoint cannot change status, and /approval cannot change the certificate. /status and /approval can change the
// remaining status fields.
func TestCSRStatusByEndpoint(t *testing.T) {
	t.Parallel()
	certificate := base64.StdEncoding.EncodeToString(gen.RobotCertificate())
	other := base64.StdEncoding.EncodeToString(gen.RobotAuthority())
	for _, w := range updateMethods() {
		write := func(t *testing.T, name string, change map[string]any, subresource ...string) ts.Response {
			t.Helper()
			return ts.Send(t, w.call(t, name, ts.CSRPath(name, subresource...), change))
		}
		t.Run(w.about+" of the object: status stays", func(t *testing.T) {
			t.Parallel()
			name, before := ts.CreateCSR(t)
			a := write(t, name, map[string]any{"status": map[string]any{"certificate": certificate, "conditions": []any{ts.Condition("Approved"), ts.Condition("Failed")}}})
			if a.Code != http.StatusOK {
				t.Fatalf("got status %d, want 200: %s", a.Code, a.Raw)
			}
			checkField(t, a, "status", map[string]any{})
			ts.WantCSRUnchanged(t, name, before)

			ts.SetConditions(t, name, ts.Condition("Approved", "reason", "ok"))
			before = ts.Issue(t, name)
			a = write(t, name, map[string]any{"status": map[string]any{"certificate": other, "conditions": []any{ts.Condition("Denied")}}})
			if a.Code != http.StatusOK {
				t.Fatalf("got status %d, want 200: %s", a.Code, a.Raw)
			}
			checkField(t, a, "status", before.Field("status"))
		})
		t.Run(w.about+" of approval: approved, certificate stays", func(t *testing.T) {
			t.Parallel()
			name, _ := ts.CreateCSR(t)
			since := time.Now()
			a := write(t, name, map[string]any{"status": map[string]any{
				"certificate": certificate, "conditions": []any{ts.Condition("Approved", "reason", "Policy", "message", "said so")},
			}}, "approval")
			if a.Code != http.StatusOK {
				t.Fatalf("got status %d, want 200: %s", a.Code, a.Raw)
			}
			checkRecent(t, a, "status.conditions.0.lastUpdateTime", since)
			checkField(t, a, "status.conditions.0.lastTransitionTime", a.Field("status.conditions.0.lastUpdateTime"))
			at := a.Field("status.conditions.0.lastUpdateTime")
			checkField(t, ts.GetCSR(t, name), "status", map[string]any{"conditions": []any{map[string]any{
				"type": "Approved", "status": "True", "reason": "Policy", "message": "said so", "lastUpdateTime": at, "lastTransitionTime": at,
			}}})
		})
		t.Run(w.about+" of status: issued and failed", func(t *testing.T) {
			t.Parallel()
			name, _ := ts.CreateCSR(t)
			a := write(t, name, map[string]any{"status": map[string]any{"certificate": certificate, "conditions": []any{ts.Condition("Failed")}}}, "status")
			if a.Code != http.StatusOK {
				t.Fatalf("got status %d, want 200: %s", a.Code, a.Raw)
			}
			checkField(t, ts.GetCSR(t, name), "status.certificate", certificate)
			if diff := cmp.Diff([]string{"Failed=True"}, ts.Conditions(a)); diff != "" {
				t.Errorf("conditions (-want +got):\n%s", diff)
			}
		})
		t.Run(w.about+" of status: approval is refused", func(t *testing.T) {
			t.Parallel()
			name, before := ts.CreateCSR(t)
			for _, kind := range []string{"Approved", "Denied"} {
				a := write(t, name, map[string]any{"status": map[string]any{"conditions": []any{ts.Condition(kind)}}}, "status")
				ts.WantCSRInvalid(t, a, name, fmt.Sprintf("status.conditions: Forbidden: updates may not add a condition of type %q", kind))
			}
			ts.WantCSRUnchanged(t, name, before)
		})
	}
}

func TestCSRReplacePreconditions(t *testing.T) {
	t.Parallel()
	set := func(key string, value any) func(object map[string]any) {
		return func(object map[string]any) { object["metadata"].(map[string]any)[key] = value }
	}
	unset := func(keys ...string) func(object map[string]any) {
		return func(object map[string]any) {
			for _, key := range keys {
				delete(object["metadata"].(map[string]any), key)
			}
		}
	}
	root := func(key string, value any) func(object map[string]any) {
		return func(object map[string]any) { object[key] = value }
	}
	const otherUID = "11111111-1111-1111-1111-111111111111"
	tests := map[string]struct {
		change func(object map[string]any)
		// want is the expected error, or zero if the update succeeds. $UID stands for the object's UID.
		want ts.StatusSummary
	}{
		"the resource version that is stored": {change: func(map[string]any) {}},
		"no resource version":                 {change: unset("resourceVersion")},
		"resource version 0":                  {change: set("resourceVersion", "0")},
		"an old resource version":             {change: set("resourceVersion", "1"), want: csrModified},
		"an invalid resource version": {
			change: set("resourceVersion", "abc"),
			want:   ts.StatusSummary{Code: http.StatusInternalServerError, Message: `strconv.ParseUint: parsing "abc": invalid syntax`},
		},
		"another uid": {
			change: set("uid", otherUID),
			want: ts.StatusSummary{
				Code: http.StatusConflict, Reason: "Conflict",
				Message: `Operation cannot be fulfilled on certificatesigningrequests.certificates.k8s.io "$NAME": StorageError: invalid object, Code: 4, ` +
					"Key: /registry/certificatesigningrequests/$NAME, ResourceVersion: 0, AdditionalErrorMsg: Precondition failed: " +
					"UID in precondition: " + otherUID + ", UID in object meta: $UID",
			},
		},
		"no uid and no creation time": {change: unset("uid", "creationTimestamp")},
		"another creation time":       {change: set("creationTimestamp", "2001-02-03T04:05:06Z")},
		"another name": {
			change: set("name", "other"), want: badRequest("the name of the object (other) does not match the name on the URL ($NAME)"),
		},
		"no name": {
			change: unset("name"), want: badRequest("the name of the object ($NAME based on URL) was undeterminable: name must be provided"),
		},
		"a namespace":  {change: set("namespace", "t")},
		"a generation": {change: set("generation", 7)},
		"a deletion time": {
			change: set("deletionTimestamp", "2001-02-03T04:05:06Z"),
			want: ts.StatusSummary{
				Code: http.StatusUnprocessableEntity, Reason: "Invalid",
				Message: `CertificateSigningRequest.certificates.k8s.io "$NAME" is invalid: ` +
					`metadata.deletionTimestamp: Invalid value: "2001-02-03T04:05:06Z": field is immutable`,
			},
		},
		"another kind": {
			change: root("kind", "Deployment"),
			want:   badRequest(`Deployment in version "v1" cannot be handled as a CertificateSigningRequest: no kind "Deployment" is registered for version "certificates.k8s.io/v1" in scheme "pkg/runtime/scheme.go:111"`),
		},
		"another version": {
			change: root("apiVersion", "certificates.k8s.io/v1beta1"),
			want:   badRequest("the API version in the data (certificates.k8s.io/v1beta1) does not match the expected API version (certificates.k8s.io/v1)"),
		},
		"no kind and no apiVersion": {change: func(object map[string]any) { delete(object, "kind"); delete(object, "apiVersion") }},
	}
	for about, test := range tests {
		for endpoint, subresource := range endpoints {
			t.Run(about+", "+endpoint, func(t *testing.T) {
				t.Parallel()
				name, before := ts.CreateCSR(t)
				object := merged(before.Object, withLabel("written", "yes"))
				test.change(object)
				a := ts.Send(t, ts.Request{Method: http.MethodPut, Path: ts.CSRPath(name, subresource...), Body: object})
				if test.want != (ts.StatusSummary{}) {
					want := test.want
					want.Message = strings.ReplaceAll(want.Message, "$UID", before.Text("metadata.uid"))
					ts.WantStatus(t, a, name, want)
					ts.WantCSRUnchanged(t, name, before)
					return
				}
				checkReplaced(t, a, before)
			})
		}
	}
	for endpoint, subresource := range endpoints {
		t.Run("an object that doesn't exist, "+endpoint, func(t *testing.T) {
			t.Parallel()
			name := ts.UniqueName("csr")
			ts.WantStatus(t, ts.Send(t, ts.Request{Method: http.MethodPut, Path: ts.CSRPath(name, subresource...), Body: ts.CSR(t, name)}), name, ts.CSRNotFound())
			ts.WantCSRNotFound(t, name)
		})
		t.Run("no change, "+endpoint, func(t *testing.T) {
			t.Parallel()
			name, before := ts.CreateCSR(t)
			ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: ts.CSRPath(name, subresource...), Body: before.Object}, http.StatusOK)
			ts.WantCSRUnchanged(t, name, before)
		})
	}
}

// checkReplaced checks that two responses are equal, except for the label written=yes and a newer resourceVersion.
func checkReplaced(t *testing.T, a, before ts.Response) {
	t.Helper()
	if a.Code != http.StatusOK || a.Text("metadata.resourceVersion") == before.Text("metadata.resourceVersion") {
		t.Fatalf("got %d and resource version %s: %s", a.Code, a.Text("metadata.resourceVersion"), a.Raw)
	}
	want, got := merged(before.Object, withLabel("written", "yes")), ts.Clone(a.Object)
	for _, object := range []map[string]any{want, got} {
		delete(object["metadata"].(map[string]any), "managedFields")
		delete(object["metadata"].(map[string]any), "resourceVersion")
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("object (-want +got):\n%s", diff)
	}
}

func TestCSRPatchBodies(t *testing.T) {
	t.Parallel()
	const (
		rejected = "the server rejected our request due to an error in our request"
		noName   = "the name of the object ($NAME based on URL) was undeterminable: name must be provided"
		wrong    = "the name of the object (other) does not match the name on the URL ($NAME)"
		head     = `"apiVersion":"certificates.k8s.io/v1","kind":"CertificateSigningRequest"`
		untyped  = "failed to create typed patch object (/$NAME; certificates.k8s.io/v1, Kind=CertificateSigningRequest): "
	)
	invalid := func(message string) ts.StatusSummary {
		return ts.StatusSummary{Code: http.StatusUnprocessableEntity, Reason: "Invalid", Message: message}
	}
	internal := func(message string) ts.StatusSummary {
		return ts.StatusSummary{Code: http.StatusInternalServerError, Message: message}
	}
	otherUID := invalid(`CertificateSigningRequest.certificates.k8s.io "$NAME" is invalid: metadata.uid: Invalid value: "1": field is immutable`)
	tests := map[string]struct {
		contentType, body string
		// want is the expected error, or zero if the patch is accepted. None of these patches changes the object.
		want ts.StatusSummary
	}{
		"JSON patch: a test that passes":       {ts.JSONPatch, `[{"op":"test","path":"/spec/signerName","value":"example.com/robot"}]`, ts.StatusSummary{}},
		"JSON patch: a test that fails":        {ts.JSONPatch, `[{"op":"test","path":"/spec/signerName","value":"example.com/x"}]`, invalid(rejected)},
		"JSON patch: remove a missing field":   {ts.JSONPatch, `[{"op":"remove","path":"/status/conditions"}]`, invalid(rejected)},
		"JSON patch: append to a missing list": {ts.JSONPatch, `[{"op":"add","path":"/status/conditions/-","value":{}}]`, invalid(rejected)},
		"JSON patch: not a list": {
			ts.JSONPatch, `{"op":"add"}`, badRequest("error decoding patch: json: cannot unmarshal object into Go value of type []handlers.jsonPatchOp"),
		},
		"JSON patch: remove the name": {ts.JSONPatch, `[{"op":"remove","path":"/metadata/name"}]`, badRequest(noName)},
		"JSON patch: another uid":     {ts.JSONPatch, `[{"op":"replace","path":"/metadata/uid","value":"1"}]`, otherUID},
		"merge patch: nothing":        {ts.MergePatch, `{}`, ts.StatusSummary{}},
		"merge patch: a list": {
			ts.MergePatch, `[]`, badRequest("error decoding patch: json: cannot unmarshal array into Go value of type map[string]interface {}"),
		},
		"merge patch: an old version":     {ts.MergePatch, `{"metadata":{"resourceVersion":"1","labels":{"a":"b"}}}`, csrModified},
		"merge patch: another uid":        {ts.MergePatch, `{"metadata":{"uid":"1"}}`, otherUID},
		"merge patch: another name":       {ts.MergePatch, `{"metadata":{"name":"other"}}`, badRequest(wrong)},
		"merge patch: no name":            {ts.MergePatch, `{"metadata":{"name":null}}`, badRequest(noName)},
		"strategic: nothing":              {ts.StrategicPatch, `{}`, ts.StatusSummary{}},
		"strategic: an unknown directive": {ts.StrategicPatch, `{"spec":{"$patch":"frob"}}`, internal("unknown patch type: frob in map: map[$patch:frob]")},
		"strategic: an old version":       {ts.StrategicPatch, `{"metadata":{"resourceVersion":"1","labels":{"a":"b"}}}`, csrModified},
		"strategic: another name":         {ts.StrategicPatch, `{"metadata":{"name":"other"}}`, badRequest(wrong)},
		"strategic: a field of another type": {
			ts.StrategicPatch, `{"spec":{"expirationSeconds":"x"}}`,
			invalid(` "" is invalid: patch: Invalid value: "map[spec:map[expirationSeconds:x]]": unrecognized type: int32`),
		},
		"apply: only the name": {ts.ApplyPatch, `{` + head + `,"metadata":{"name":"$NAME"}}`, ts.StatusSummary{}},
		"apply: no name":       {ts.ApplyPatch, `{` + head + `}`, ts.StatusSummary{}},
		"apply: no apiVersion": {
			ts.ApplyPatch, `{"kind":"CertificateSigningRequest","metadata":{"name":"$NAME"}}`,
			badRequest("invalid object type: /, Kind=CertificateSigningRequest"),
		},
		"apply: another name":            {ts.ApplyPatch, `{` + head + `,"metadata":{"name":"other"}}`, badRequest(wrong)},
		"apply: managedFields":           {ts.ApplyPatch, `{` + head + `,"metadata":{"name":"$NAME","managedFields":[]}}`, badRequest("metadata.managedFields must be nil")},
		"apply: an unknown field":        {ts.ApplyPatch, `{` + head + `,"metadata":{"name":"$NAME"},"spec":{"frob":1}}`, internal(untyped + ".spec.frob: field not declared in schema")},
		"apply: a field of another type": {ts.ApplyPatch, `{` + head + `,"metadata":{"name":"$NAME"},"spec":{"usages":7}}`, internal(untyped + ".spec.usages: expected list, got &{7}")},
		"an unknown patch type": {
			"application/frob", `{}`, ts.StatusSummary{Code: http.StatusUnsupportedMediaType, Reason: "UnsupportedMediaType", Message: "415: Unsupported Media Type"},
		},
	}
	for about, test := range tests {
		for endpoint, subresource := range endpoints {
			t.Run(about+", "+endpoint, func(t *testing.T) {
				t.Parallel()
				name, before := ts.CreateCSR(t)
				c := ts.Request{
					Method: http.MethodPatch, Path: ts.CSRPath(name, subresource...), ContentType: test.contentType,
					Body: strings.ReplaceAll(test.body, "$NAME", name),
				}
				if test.contentType == ts.ApplyPatch {
					c.Path += "?fieldManager=m"
				}
				a := ts.Send(t, c)
				ts.WantCSRUnchanged(t, name, before)
				if test.want != (ts.StatusSummary{}) {
					ts.WantStatus(t, a, name, test.want)
				} else if diff := cmp.Diff(before.Object, a.Object); a.Code != http.StatusOK || diff != "" {
					t.Errorf("got %d (-before +got):\n%s", a.Code, diff)
				}
			})
		}
	}

	for endpoint, subresource := range endpoints {
		t.Run("merge patch: a field with the wrong type, "+endpoint, func(t *testing.T) {
			t.Parallel()
			name, before := ts.CreateCSR(t)
			a := ts.Send(t, ts.Request{
				Method: http.MethodPatch, Path: ts.CSRPath(name, subresource...), ContentType: ts.MergePatch, Body: `{"spec":{"expirationSeconds":"x"}}`,
			})
			const (
				start = ` "" is invalid: patch: Invalid value: "{\"apiVersion\":\"certificates.k8s.io/v1\",\"kind\":\"CertificateSigningRequest\",`
				end   = `: json: cannot unmarshal string into Go struct field CertificateSigningRequestSpec.spec.expirationSeconds of type int32`
			)
			if a.Code != http.StatusUnprocessableEntity || !strings.HasPrefix(a.Message(), start) || !strings.HasSuffix(a.Message(), end) {
				t.Errorf("got %d: %s; want 422 with a message of the form %q...%q", a.Code, a.Message(), start, end)
			}
			ts.WantCSRUnchanged(t, name, before)
		})
		for _, contentType := range []string{ts.JSONPatch, ts.MergePatch, ts.StrategicPatch} {
			t.Run(contentType+" of a missing object, "+endpoint, func(t *testing.T) {
				t.Parallel()
				body := "{}"
				if contentType == ts.JSONPatch {
					body = "[]"
				}
				name := ts.UniqueName("csr")
				a := ts.Send(t, ts.Request{Method: http.MethodPatch, Path: ts.CSRPath(name, subresource...), ContentType: contentType, Body: body})
				ts.WantStatus(t, a, name, ts.CSRNotFound())
			})
		}
	}
}
