// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// staleVersionError returns the error for an update with an outdated resourceVersion.
func staleVersionError(name string) ts.Failure {
	return ts.Failure{
		Code: http.StatusConflict, Reason: "Conflict", Details: "{name: " + name + ", group: apps, kind: daemonsets}",
		Message: fmt.Sprintf("Operation cannot be fulfilled on daemonsets.apps %q: the object has been modified; please apply your changes to the latest version and try again", name),
	}
}

func TestDaemonSetPutRejected(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	created := ts.CreateDaemonSet(t, ns, "d")
	badRequest := func(message string) ts.Failure {
		return ts.Failure{Code: http.StatusBadRequest, Reason: "BadRequest", Message: message}
	}
	tests := map[string]struct {
		name string
		sent []ts.Mutation
		want ts.Failure
	}{
		"an old version": {"d", []ts.Mutation{ts.Metadata("resourceVersion: '1'")}, staleVersionError("d")},
		"no version":     {"d", []ts.Mutation{ts.Metadata("resourceVersion: abc")}, ts.Failure{Code: http.StatusInternalServerError, Message: `strconv.ParseUint: parsing "abc": invalid syntax`}},
		"another uid": {"d", []ts.Mutation{ts.Metadata("uid: x")}, ts.Failure{
			Code: http.StatusConflict, Reason: "Conflict", Details: "{name: d, group: apps, kind: daemonsets}",
			Message: `Operation cannot be fulfilled on daemonsets.apps "d": StorageError: invalid object, Code: 4, Key: /registry/daemonsets/` + ns +
				`/d, ResourceVersion: 0, AdditionalErrorMsg: Precondition failed: UID in precondition: x, UID in object meta: ` + created.Text("metadata.uid"),
		}},
		"another name":      {"d", []ts.Mutation{ts.Metadata("name: other")}, badRequest("the name of the object (other) does not match the name on the URL (d)")},
		"no name":           {"d", []ts.Mutation{ts.Metadata("name: null")}, badRequest("the name of the object (d based on URL) was undeterminable: name must be provided")},
		"another namespace": {"d", []ts.Mutation{ts.Metadata("namespace: other")}, badRequest("the namespace of the provided object does not match the namespace sent on the request")},
		"another version":   {"d", []ts.Mutation{ts.Merge("apiVersion: apps/v1beta2")}, badRequest("the API version in the data (apps/v1beta2) does not match the expected API version (apps/v1)")},
		"a missing object, which PUT does not create":                {"nope", nil, ts.DaemonSetNotFound("nope")},
		"a missing object with a version, which PUT does not create": {"nope", []ts.Mutation{ts.Metadata("resourceVersion: '5'")}, ts.DaemonSetNotFound("nope")},
		"a spec that is refused": {"d", []ts.Mutation{ts.Spec("minReadySeconds: -1")},
			ts.Invalid(t, "DaemonSet.apps", "d", "spec.minReadySeconds: Invalid value: -1: must be greater than or equal to 0")},
	}
	for sentence, test := range tests {
		t.Run(sentence, func(t *testing.T) {
			t.Parallel()
			got := ts.Send(t, ts.Request{Method: http.MethodPut, Path: ts.DaemonSetPath(ns, test.name), Body: ts.DaemonSet(t, test.name, test.sent...)})
			ts.WantFailure(t, got, test.want)
		})
	}
	for sentence, test := range map[string]struct{ change, prefix string }{
		"another kind":          {"kind: Deployment", `Deployment in version "v1" cannot be handled as a DaemonSet: `},
		"a nonexistent version": {"apiVersion: apps/v2", `DaemonSet in version "v2" cannot be handled as a DaemonSet: no kind "DaemonSet" is registered for version "apps/v2" in scheme `},
	} {
		t.Run(sentence, func(t *testing.T) {
			t.Parallel()
			got := ts.Send(t, ts.Request{Method: http.MethodPut, Path: ts.DaemonSetPath(ns, "d"), Body: ts.DaemonSet(t, "d", ts.Merge(test.change))})
			ts.WantFields(t, got, http.StatusBadRequest, map[string]string{"reason": "BadRequest"})
			if !strings.HasPrefix(got.Message(), test.prefix) {
				t.Errorf("the message is %q", got.Message())
			}
		})
	}
}

func TestDaemonSetPutAccepted(t *testing.T) {
	t.Parallel()
	for name, sent := range map[string]ts.Mutation{
		"no version, for an unconditional update": ts.Metadata("{}"),
		"version 0":                 ts.Metadata("resourceVersion: '0'"),
		"an empty uid and no time":  ts.Metadata("{uid: '', creationTimestamp: null}"),
		"no namespace":              ts.Metadata("namespace: null"),
		"no kind and no version":    ts.Merge("{kind: null, apiVersion: null}"),
		"another creationTimestamp": ts.Metadata("creationTimestamp: '2001-01-01T00:00:00Z'"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := ts.NewNamespace(t)
			created := ts.CreateDaemonSet(t, ns, "d")
			got := ts.Send(t, ts.Request{Method: http.MethodPut, Path: ts.DaemonSetPath(ns, "d"), Body: ts.DaemonSet(t, "d", sent, ts.Metadata("labels: {a: b}"))})
			wantDaemonSet(t, got, http.StatusOK, ns, ts.Metadata("labels: {a: b}"))
			for _, path := range []string{"metadata.uid", "metadata.creationTimestamp"} {
				if got.Field(path) != created.Field(path) {
					t.Errorf("%s is %v, was %v", path, got.Field(path), created.Field(path))
				}
			}
		})
	}
}

// Of many concurrent updates with the same resourceVersion, exactly one succeeds.
func TestDaemonSetPutConcurrently(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	created := ts.CreateDaemonSet(t, ns, "d")
	const writers = 8
	responses := make([]ts.Response, writers)
	var group sync.WaitGroup
	for i := range responses {
		body := ts.Mutate(t, ts.ToObject(t, created.Object), ts.Spec(fmt.Sprintf("minReadySeconds: %d", i+1)))
		group.Go(func() {
			responses[i] = ts.Send(t, ts.Request{Method: http.MethodPut, Path: ts.DaemonSetPath(ns, "d"), Body: body})
		})
	}
	group.Wait()
	var made []ts.Response
	for _, a := range responses {
		if a.Code == http.StatusOK {
			made = append(made, a)
			continue
		}
		ts.WantFailure(t, a, staleVersionError("d"))
	}
	if len(made) != 1 {
		t.Fatalf("%d updates succeeded", len(made))
	}
	ts.WantUnchanged(t, made[0], ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "d"))))
}

func TestDaemonSetCreatePreconditions(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	ts.CreateDaemonSet(t, ns, "d")
	post := func(query string, name string, changes ...ts.Mutation) ts.Response {
		t.Helper()
		return ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns) + query, Body: ts.DaemonSet(t, name, changes...)})
	}
	exists := ts.Failure{
		Code: http.StatusConflict, Reason: "AlreadyExists", Message: `daemonsets.apps "d" already exists`, Details: "{name: d, group: apps, kind: daemonsets}",
	}
	ts.WantFailure(t, post("", "d"), exists)
	ts.WantFailure(t, post("?dryRun=All", "d"), exists)
	ts.WantFailure(t, post("", "e", ts.Metadata("resourceVersion: '5'")),
		ts.Failure{Code: http.StatusInternalServerError, Message: "resourceVersion should not be set on objects to be created"})
	wantDaemonSet(t, post("", "f", ts.Metadata("resourceVersion: abc")), http.StatusCreated, ns, ts.Metadata("name: f"))
	wantDaemonSet(t, post("", "g", ts.Metadata("{uid: x, creationTimestamp: '2001-01-01T00:00:00Z', deletionTimestamp: '2001-01-01T00:00:00Z'}")),
		http.StatusCreated, ns, ts.Metadata("name: g"))
	ts.WantFailure(t, ts.Send(t, ts.Patch(ts.ApplyPatch, ts.DaemonSetPath(ns, "d")+"?fieldManager=m", ts.DaemonSet(t, "d", ts.Metadata("resourceVersion: '1'")))), staleVersionError("d"))
}

func TestDaemonSetDryRun(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	path := ts.DaemonSetPath(ns, "d")
	created := ts.CreateDaemonSet(t, ns, "d")

	post := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns) + "?dryRun=All", Body: ts.DaemonSet(t, "e")})
	wantDaemonSet(t, post, http.StatusCreated, ns, ts.Metadata("{name: e, resourceVersion: null}"))
	ts.WantFailure(t, ts.Send(t, ts.Get(ts.DaemonSetPath(ns, "e"))), ts.DaemonSetNotFound("e"))
	waiting := []ts.Mutation{ts.Spec("minReadySeconds: 7"), ts.Metadata("generation: 2")}
	put := ts.Send(t, ts.Request{Method: http.MethodPut, Path: path + "?dryRun=All", Body: ts.DaemonSet(t, "d", ts.Spec("minReadySeconds: 7"))})
	wantDaemonSet(t, put, http.StatusOK, ns, waiting...)
	wantDaemonSet(t, ts.Send(t, ts.Patch(ts.MergePatch, path+"?dryRun=All", `{"spec":{"minReadySeconds":7}}`)), http.StatusOK, ns, waiting...)
	apply := ts.Send(t, ts.Patch(ts.ApplyPatch, path+"?dryRun=All&fieldManager=m", "{apiVersion: apps/v1, kind: DaemonSet, spec: {minReadySeconds: 7}}"))
	wantDaemonSet(t, apply, http.StatusOK, ns, waiting...)
	applyNew := ts.Send(t, ts.Patch(ts.ApplyPatch, ts.DaemonSetPath(ns, "f")+"?dryRun=All&fieldManager=m", ts.DaemonSet(t, "f")))
	wantDaemonSet(t, applyNew, http.StatusCreated, ns, ts.Metadata("{name: f, resourceVersion: null}"))
	deleted := ts.Send(t, ts.Request{Method: http.MethodDelete, Path: path + "?dryRun=All"})
	ts.WantFields(t, deleted, http.StatusOK, map[string]string{"status": "Success", "details.name": "d"})
	ts.WantUnchanged(t, created, ts.MustSend(t, ts.Get(path)))

	for kind, c := range map[string]ts.Request{
		"CreateOptions": {Method: http.MethodPost, Path: ts.DaemonSetsPath(ns) + "?dryRun=Some", Body: ts.DaemonSet(t, "e")},
		"UpdateOptions": {Method: http.MethodPut, Path: path + "?dryRun=Some", Body: ts.DaemonSet(t, "d")},
		"PatchOptions":  ts.Patch(ts.MergePatch, path+"?dryRun=Some", "{}"),
		"DeleteOptions": {Method: http.MethodDelete, Path: path + "?dryRun=Some"},
	} {
		ts.WantFailure(t, ts.Send(t, c), ts.Invalid(t, kind+".meta.k8s.io", "", `dryRun: Unsupported value: ["Some"]: supported values: "All"`))
	}
}

func TestDaemonSetGenerateName(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	for base, kept := range map[string]string{"gn-": "gn-", strings.Repeat("g", 100): strings.Repeat("g", 58)} {
		got := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), Body: ts.DaemonSet(t, "x", ts.Metadata("{name: null, generateName: "+base+"}"))})
		name := got.Text("metadata.name")
		if !ts.GeneratedName(kept).MatchString(name) {
			t.Errorf("the name generated from %s is %q", base, name)
		}
		wantDaemonSet(t, got, http.StatusCreated, ns, ts.Metadata("{name: "+name+", generateName: "+base+"}"))
	}
	got := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), Body: ts.DaemonSet(t, "x", ts.Metadata("generateName: gn-"))})
	wantDaemonSet(t, got, http.StatusCreated, ns, ts.Metadata("{name: x, generateName: gn-}"))
}

// TestDaemonSetSizes covers the limits of a request (3 MiB), of one write to etcd (1.5 MiB) and of annotations.
func TestDaemonSetSizes(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	created := ts.CreateDaemonSet(t, ns, "d")
	value := func(size int) ts.Mutation {
		return container("env: [{name: E, value: " + strings.Repeat("x", size) + "}]")
	}
	post := func(name string, changes ...ts.Mutation) ts.Response {
		t.Helper()
		return ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), Body: ts.DaemonSet(t, name, changes...)})
	}
	tooLarge := ts.Failure{
		Code: http.StatusRequestEntityTooLarge, Reason: "RequestEntityTooLarge", Message: "Request entity too large: limit is 3145728",
	}
	ts.WantCode(t, post("large", value(1_400_000)), http.StatusCreated)
	ts.WantFailure(t, post("larger", value(1_600_000)), ts.Failure{Code: http.StatusInternalServerError, Message: "etcdserver: request is too large"})
	ts.WantFailure(t, post("largest", value(3_200_000)), tooLarge)
	ts.WantFailure(t, postChunked(t, ts.DaemonSetsPath(ns), ts.DaemonSet(t, "largest", value(3_200_000))), tooLarge)
	ts.WantCode(t, postChunked(t, ts.DaemonSetsPath(ns), ts.DaemonSet(t, "chunked", value(100_000))), http.StatusCreated)
	ts.WantFailure(t, ts.Send(t, ts.Patch(ts.MergePatch, ts.DaemonSetPath(ns, "d"), `{"metadata":{"annotations":{"a":"`+strings.Repeat("x", 3_200_000)+`"}}}`)), tooLarge)
	ts.WantUnchanged(t, created, ts.MustSend(t, ts.Get(ts.DaemonSetPath(ns, "d"))))

	// The size of an annotation includes its key, so subtract the length of the key "a".
	annotation := func(size int) ts.Mutation {
		return ts.Metadata("annotations: {a: " + strings.Repeat("x", size-len("a")) + "}")
	}
	ts.WantCode(t, post("annotated", annotation(262_144)), http.StatusCreated)
	ts.WantFailure(t, post("over-annotated", annotation(262_145)),
		ts.Invalid(t, "DaemonSet.apps", "over-annotated", "metadata.annotations: Too long: may not be more than 262144 bytes"))
}

func postChunked(t *testing.T, path string, body any) ts.Response {
	t.Helper()
	data, err := json.Marshal(body)
	require.NoError(t, err)
	client, err := rest.HTTPClientFor(ts.Config())
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, ts.Config().Host+path, io.NopCloser(bytes.NewReader(data)))
	require.NoError(t, err)
	request.Header.Set("Content-Type", ts.ContentJSON)
	response, err := client.Do(request)
	require.NoError(t, err)
	defer func() { _ = response.Body.Close() }()
	out := ts.Response{Code: response.StatusCode, Header: response.Header}
	if out.Raw, err = io.ReadAll(response.Body); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(out.Raw, &out.Object); err != nil {
		t.Fatalf("the response is not JSON: %v: %s", err, out.Raw)
	}
	return out
}

func TestDaemonSetFieldValidation(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	const (
		inJSON = `{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"d","Name":"a"},"spec":{"minReadySeconds":1,"minReadySeconds":2,
			"minreadyseconds":3,"selector":{"matchLabels":{"app":"x"}},"template":{"metadata":{"labels":{"app":"x"}},
			"spec":{"containers":[{"name":"c","image":"img:1","bogus":1}]}}}}`
		inYAML = `apiVersion: apps/v1
kind: DaemonSet
metadata: {name: d}
spec:
  minReadySeconds: 1
  minReadySeconds: 2
  selector: {matchLabels: {app: x}}
  bogus: 1
  template: {metadata: {labels: {app: x}}, spec: {containers: [{name: c, image: 'img:1'}]}}
`
	)
	problems := map[string][]string{
		inJSON: {
			`unknown field "metadata.Name"`, `duplicate field "spec.minReadySeconds"`, `unknown field "spec.minreadyseconds"`,
			`unknown field "spec.template.spec.containers[0].bogus"`,
		},
		inYAML: {`line 6: key "minReadySeconds" already set in map`, `unknown field "spec.bogus"`},
	}
	strict := map[string]string{
		inJSON: strings.Join(problems[inJSON], ", "),
		inYAML: "yaml: unmarshal errors:\n  " + strings.Join(problems[inYAML], ", "),
	}
	for name, body := range map[string]string{ts.ContentJSON: inJSON, ts.ContentYAML: inYAML} {
		post := func(t *testing.T, mode string) ts.Response {
			t.Helper()
			return ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns) + "?dryRun=All&fieldValidation=" + mode, ContentType: name, Body: body})
		}
		for mode, warned := range map[string]bool{"": true, "Warn": true, "Ignore": false} {
			t.Run(name+" "+ts.OrDefault(mode, "no mode"), func(t *testing.T) {
				t.Parallel()
				got := post(t, mode)
				wantDaemonSet(t, got, http.StatusCreated, ns, ts.Spec("minReadySeconds: 2"), ts.Metadata("resourceVersion: null"))
				if warned {
					wantWarnings(t, got, problems[body]...)
				} else {
					wantWarnings(t, got)
				}
			})
		}
		t.Run(name+" Strict", func(t *testing.T) {
			t.Parallel()
			ts.WantFailure(t, post(t, "Strict"), ts.Failure{
				Code: http.StatusBadRequest, Reason: "BadRequest",
				Message: `DaemonSet in version "v1" cannot be handled as a DaemonSet: strict decoding error: ` + strict[body],
			})
		})
		t.Run(name+" an unknown mode", func(t *testing.T) {
			t.Parallel()
			ts.WantFailure(t, post(t, "strict"), ts.Invalid(t, "CreateOptions.meta.k8s.io", "",
				`fieldValidation: Unsupported value: "strict": supported values: "", "Ignore", "Strict", "Warn"`))
		})
	}
}

// TestDaemonSetBadUTF8 checks that invalid UTF-8 is stored as replacement characters, so that the object is readable in every
// encoding.
func TestDaemonSetBadUTF8(t *testing.T) {
	t.Parallel()
	ns := ts.NewNamespace(t)
	post := func(query, name, annotation string) ts.Response {
		t.Helper()
		data, err := json.Marshal(ts.DaemonSet(t, name, ts.Metadata("annotations: {a: HERE}")))
		require.NoError(t, err)
		return ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns) + query, Body: strings.Replace(string(data), "HERE", annotation, 1)})
	}
	tests := map[string]struct{ query, sent, want string }{
		"a": {"", "\xff\xfe", "\ufffd\ufffd"},
		"b": {"?fieldValidation=Strict", "\xff\xfe", "\ufffd\ufffd"},
		"c": {"", `x\u0000y\ud800`, "x\x00y\ufffd"},
	}
	for name, test := range tests {
		got := post(test.query, name, test.sent)
		ts.WantCode(t, got, http.StatusCreated)
		if diff := cmp.Diff(test.want, got.Text("metadata.annotations.a")); diff != "" {
			t.Errorf("the annotation of %s differs (-want +got):\n%s", name, diff)
		}
	}
	bom := ts.Send(t, ts.Request{Method: http.MethodPost, Path: ts.DaemonSetsPath(ns), Body: "\xef\xbb\xbf{}"})
	ts.WantFailure(t, bom, ts.Failure{
		Code: http.StatusBadRequest, Reason: "BadRequest",
		Message: "the object provided is unrecognized (must be of type DaemonSet): couldn't get version/kind; json parse error: invalid character '\\ufeff' looking for beginning of value (efbbbf7b7d)",
	})
	apply := ts.Send(t, ts.Patch(ts.ApplyPatch, ts.DaemonSetPath(ns, "e")+"?fieldManager=m", "apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {annotations: {a: \"\xff\"}}\n"))
	ts.WantFailure(t, apply, ts.Failure{Code: http.StatusBadRequest, Reason: "BadRequest", Message: "error encoding patch: yaml: invalid leading UTF-8 octet"})

	if diff := cmp.Diff([]string{"a", "b", "c"}, ts.ItemNames(ts.MustSend(t, ts.Get(ts.DaemonSetsPath(ns)), http.StatusOK))); diff != "" {
		t.Errorf("the list differs (-want +got):\n%s", diff)
	}
	list := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.DaemonSetsPath(ns), Accept: ts.ContentProtobuf}, http.StatusOK)
	if !bytes.HasPrefix(list.Raw, ts.ProtobufMagic) {
		t.Errorf("the list in protobuf begins with %q", list.Raw[:min(4, len(list.Raw))])
	}
}
