// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const protobufType = "application/vnd.kubernetes.protobuf"

// acceptAs returns the Accept header that requests another representation, such as a Table.
func acceptAs(kind, version string) string {
	return "application/json;as=" + kind + ";g=meta.k8s.io;v=" + version
}

func decodeProtobuf(t *testing.T, raw []byte) map[string]any {
	t.Helper()
	object, _, err := scheme.Codecs.UniversalDeserializer().Decode(raw, nil, nil)
	if err != nil {
		t.Fatalf("could not decode: %v", err)
	}
	return inJSON(t, object)
}

func inJSON(t *testing.T, object runtime.Object) map[string]any {
	t.Helper()
	data, err := json.Marshal(object)
	require.NoError(t, err)
	var out map[string]any
	require.NoError(t, json.Unmarshal(data, &out))
	return out
}

func inProtobuf(t *testing.T, object map[string]any) []byte {
	t.Helper()
	data, err := json.Marshal(object)
	require.NoError(t, err)
	typed, gvk, err := scheme.Codecs.UniversalDeserializer().Decode(data, nil, nil)
	require.NoError(t, err)
	info, ok := runtime.SerializerInfoForMediaType(scheme.Codecs.SupportedMediaTypes(), protobufType)
	if !ok {
		t.Fatal("client-go has no protobuf serializer")
	}
	out, err := runtime.Encode(scheme.Codecs.EncoderForVersion(info.Serializer, gvk.GroupVersion()), typed)
	require.NoError(t, err)
	return out
}

// TestResponseEncodings checks that each operation returns the same content in YAML and protobuf as in JSON.
func TestResponseEncodings(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, allOperations(s.reads(), s.writes(), s.deletes()), func(t *testing.T, o operation) {
			c, _, _ := o.prepare(t, s)
			if o.method != http.MethodGet {
				c.Path = ts.WithQuery(c.Path, "dryRun=All")
			}
			plain := ts.MustSend(t, c, o.code())
			c.Accept = ts.ContentYAML
			got := ts.MustSend(t, c, o.code())
			if got.Header.Get("Content-Type") != ts.ContentYAML {
				t.Fatalf("got Content-Type %s", got.Header.Get("Content-Type"))
			}
			if diff := cmp.Diff(withoutVolatileFields(plain.Object), withoutVolatileFields(got.DecodeYAML(t).Object)); diff != "" {
				t.Errorf("YAML (-JSON +YAML):\n%s", diff)
			}
			c.Accept = protobufType
			got = ts.MustSend(t, c, o.code())
			if got.Header.Get("Content-Type") != protobufType || !bytes.HasPrefix(got.Raw, []byte("k8s\x00")) {
				t.Fatalf("got Content-Type %s: %.20q", got.Header.Get("Content-Type"), got.Raw)
			}
			if diff := cmp.Diff(withoutVolatileFields(plain.Object), withoutVolatileFields(decodeProtobuf(t, got.Raw))); diff != "" {
				t.Errorf("protobuf (-JSON +protobuf):\n%s", diff)
			}
		})
	})
}

// withoutVolatileFields removes the fields that differ between two dry runs of the same write, or between a JSON list and the
// same list decoded by client-go.
func withoutVolatileFields(object map[string]any) map[string]any {
	out := maps.Clone(object)
	if items, ok := out["items"].([]any); ok {
		// Compare only the number of items, because the server omits their kind and apiVersion in every format.
		out["items"] = len(items)
		out["metadata"] = nil
		return out
	}
	metadata, ok := out["metadata"].(map[string]any)
	if !ok {
		return out
	}
	metadata = maps.Clone(metadata)
	for _, key := range []string{"uid", "creationTimestamp", "managedFields", "resourceVersion"} {
		delete(metadata, key)
	}
	out["metadata"] = metadata
	return out
}

func TestRequestEncodings(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		for contentType, encode := range map[string]func(map[string]any) any{
			"application/json":                  func(o map[string]any) any { return o },
			"application/json; charset=utf-8":   func(o map[string]any) any { return o },
			"application/json;charset=us-ascii": func(o map[string]any) any { return o },
			"application/json;frob=1":           func(o map[string]any) any { return o },
			"Application/JSON":                  func(o map[string]any) any { return o },
			"application/yaml":                  func(o map[string]any) any { return asYAML(t, o) },
			"application/yaml; charset=utf-8":   func(o map[string]any) any { return asYAML(t, o) },
			"application/yaml;a=b":              func(o map[string]any) any { return o },
			protobufType:                        func(o map[string]any) any { return inProtobuf(t, o) },
			protobufType + ";stream=watch":      func(o map[string]any) any { return inProtobuf(t, o) },
			"":                                  func(o map[string]any) any { return o },
		} {
			t.Run(ts.OrDefault(contentType, "none"), func(t *testing.T) {
				t.Parallel()
				header := http.Header{"Content-Type": {contentType}}
				if contentType == "" {
					header = http.Header{"Content-Type": nil}
				}
				name := ts.UniqueName("o")
				created := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: s.root, Body: encode(s.object(name)), Header: header}, http.StatusCreated)
				if created.Text("metadata.name") != name {
					t.Errorf("created %s", created.Raw)
				}
				for _, subresource := range append([]string{""}, s.subresources...) {
					object := s.get(t, name).Object
					object["metadata"].(map[string]any)["labels"].(map[string]any)["at"] = subresource
					path := strings.TrimSuffix(s.path(name, subresource), "/")
					replaced := ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: path, Body: encode(object), Header: header}, http.StatusOK)
					if got := replaced.Text("metadata.labels.at"); got != subresource {
						t.Errorf("replaced at %q: %s", subresource, replaced.Raw)
					}
				}
				options := any(map[string]any{"kind": "DeleteOptions", "apiVersion": "v1", "dryRun": []string{"All"}})
				switch {
				case strings.HasPrefix(contentType, protobufType):
					options = protobufDeleteOptions(t)
				case strings.HasPrefix(contentType, "application/yaml"):
					options = "dryRun: [All]\n"
				}
				ts.MustSend(t, ts.Request{Method: http.MethodDelete, Path: s.path(name), Body: options, Header: header}, http.StatusOK)
				if !s.exists(t, name) {
					t.Error("the dry run deleted the object")
				}
			})
		}
	})
}

func asYAML(t *testing.T, object map[string]any) string {
	t.Helper()
	data, err := yaml.Marshal(object)
	require.NoError(t, err)
	return string(data)
}

func protobufDeleteOptions(t *testing.T) []byte {
	t.Helper()
	options := metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}}
	raw, err := options.Marshal()
	require.NoError(t, err)
	unknown := runtime.Unknown{APIVersion: "v1", Kind: "DeleteOptions", Raw: raw}
	data, err := unknown.Marshal()
	require.NoError(t, err)
	return append([]byte("k8s\x00"), data...)
}

// TestProtobufRoundTrip checks that writing back a protobuf response is a no-op.
func TestProtobufRoundTrip(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		created := s.new(t)
		name := created.Text("metadata.name")
		for _, subresource := range append([]string{""}, s.subresources...) {
			path := strings.TrimSuffix(s.path(name, subresource), "/")
			read := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: protobufType}, http.StatusOK)
			envelope := decodeEnvelope(t, read.Raw)
			if envelope.APIVersion != s.apiVersion || envelope.Kind != s.kind || envelope.ContentType != "" || envelope.ContentEncoding != "" {
				t.Errorf("envelope %+v", envelope.TypeMeta)
			}
			again := ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: path, ContentType: protobufType, Body: read.Raw}, http.StatusOK)
			if diff := cmp.Diff(created.Object, again.Object); diff != "" {
				t.Errorf("%q (-before +after):\n%s", subresource, diff)
			}
		}
		list := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath(), Accept: protobufType}, http.StatusOK)
		if got := decodeEnvelope(t, list.Raw); got.Kind != s.kind+"List" || got.APIVersion != s.apiVersion {
			t.Errorf("the list's protobuf envelope has the unexpected type %+v", got.TypeMeta)
		}
		missing := ts.Send(t, ts.Request{Method: http.MethodGet, Path: s.path("missing"), Accept: protobufType})
		if missing.Code != http.StatusNotFound || missing.Header.Get("Content-Type") != protobufType {
			t.Fatalf("got %d %s", missing.Code, missing.Header.Get("Content-Type"))
		}
		if got := (ts.Response{Code: 404, Object: decodeProtobuf(t, missing.Raw)}).Status(); got != (ts.StatusSummary{Code: 404, Reason: "NotFound", Message: s.qualified() + ` "missing" not found`}) {
			t.Errorf("got %+v", got)
		}
	})
}

const (
	unknownFormat  = "the body of the request was in an unknown format - accepted media types include: application/json, application/yaml, application/vnd.kubernetes.protobuf"
	unknownPatch   = "415: Unsupported Media Type"
	acceptedTypes  = "only the following media types are accepted: application/json, application/yaml, application/vnd.kubernetes.protobuf"
	acceptedRoutes = "406: Not Acceptable\n\nAvailable representations: application/json, application/yaml, application/vnd.kubernetes.protobuf"
)

func TestUnsupportedMediaType(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, s.writes(), func(t *testing.T, o operation) {
			c, name, before := o.prepare(t, s)
			want := unknownFormat
			types := []string{"text/plain", "application/cbor", "application/", "application/json/x", "a b", "garbage;;=", "*/*", "text/yaml", "application/x-yaml",
				"application/x-www-form-urlencoded", ts.MergePatch, ts.ApplyPatch}
			if o.method == http.MethodPatch {
				want = unknownPatch
				types = []string{"text/plain", "application/json", "application/yaml", "application/cbor", "application/apply-patch+cbor", "application/apply-patch+json",
					"application/Merge-Patch+json", " application/merge-patch+jsonx", protobufType}
			}
			for _, contentType := range types {
				c.ContentType = contentType
				if diff := cmp.Diff(ts.StatusSummary{Code: 415, Reason: "UnsupportedMediaType", Message: want}, ts.Send(t, c).Status()); diff != "" {
					t.Errorf("%s (-want +got):\n%s", contentType, diff)
				}
			}
			if o.method == http.MethodPatch {
				c.Header = http.Header{"Content-Type": nil}
				if diff := cmp.Diff(ts.StatusSummary{Code: 415, Reason: "UnsupportedMediaType", Message: want}, ts.Send(t, c).Status()); diff != "" {
					t.Errorf("none (-want +got):\n%s", diff)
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

func TestPatchMediaTypeParameters(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		for name, o := range patches() {
			c, _, _ := o.prepare(t, s)
			c.ContentType += "; charset=utf-8"
			if got := ts.MustSend(t, c, http.StatusOK).Text("metadata.labels.written"); got != "yes" {
				t.Errorf("%s: got %q", name, got)
			}
		}
	})
}

func TestNotAcceptable(t *testing.T) {
	t.Parallel()
	const m = ";g=meta.k8s.io;v=v1"
	cases := map[string]string{
		"text/html":                                   acceptedRoutes,
		"application/cbor":                            acceptedRoutes,
		"application/*":                               acceptedRoutes,
		"*/json":                                      acceptedRoutes,
		"text/plain, image/png":                       acceptedRoutes,
		"application/json;as=Frob" + m:                acceptedTypes,
		"application/json;as=Status;g=;v=v1":          acceptedTypes,
		"application/json;as=Table;v=v1":              acceptedTypes,
		"application/json;as=Table;g=meta.k8s.io":     acceptedTypes,
		"application/json;as=Table;g=meta.k8s.io;v=2": acceptedTypes,
		"application/json;as=table" + m:               acceptedTypes,
		protobufType + ";as=Table" + m:                acceptedTypes,
		"application/json;stream=frob":                acceptedTypes,
	}
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, allOperations(s.reads(), s.writes(), s.deletes()), func(t *testing.T, o operation) {
			c, name, before := o.prepare(t, s)
			for accept, message := range cases {
				want := message
				if o.collection && o.method == http.MethodGet && message == acceptedRoutes {
					// A list endpoint also offers the watch media types.
					want += ", application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch"
				}
				c.Accept = accept
				a := ts.Send(t, c)
				if diff := cmp.Diff(ts.StatusSummary{Code: 406, Reason: "NotAcceptable", Message: want}, a.Status()); diff != "" {
					t.Errorf("%s (-want +got):\n%s", accept, diff)
				}
				if got := a.Header.Get("Content-Type"); got != "application/json" {
					t.Errorf("%s: the error has Content-Type %q", accept, got)
				}
			}
			if !o.creates {
				if diff := cmp.Diff(before.Object, s.get(t, name).Object); diff != "" {
					t.Errorf("the object changed (-before +after):\n%s", diff)
				}
			}
		})
	})
}

func TestAcceptable(t *testing.T) {
	t.Parallel()
	const m = ";g=meta.k8s.io;v=v1"
	cases := map[string]struct{ contentType, kind string }{
		"*/*":                                            {"application/json", ""},
		"application/json":                               {"application/json", ""},
		"application/json;charset=utf-8":                 {"application/json", ""},
		"application/json;q=0":                           {"application/json", ""},
		"application/json;sv=v1":                         {"application/json", ""},
		"application/json;frob=1":                        {"application/json", ""},
		"text/html, */*;q=0.1":                           {"application/json", ""},
		"text/html, application/yaml":                    {"application/yaml", ""},
		"application/yaml, application/json":             {"application/yaml", ""},
		"application/yaml;q=0.5, application/json;q=0.9": {"application/json", ""},
		"application/json;as=Table;g=meta.k8s.io;v=v9, application/json":                                         {"application/json", ""},
		"application/json;as=Table" + m + ", application/json":                                                   {"application/json", "Table"},
		"application/json;as=Table;g=meta.k8s.io;v=v9, application/json;as=Table" + m:                            {"application/json", "Table"},
		"application/json;as=Frob" + m + ", application/json;as=Table;g=meta.k8s.io;v=v1beta1, application/json": {"application/json", "Table"},
		"application/yaml;as=PartialObjectMetadata" + m:                                                          {"application/yaml", "PartialObjectMetadata"},
		protobufType + ";as=PartialObjectMetadata" + m + ", application/json":                                    {protobufType, "PartialObjectMetadata"},
		protobufType + ";as=Table" + m + ", application/json;as=Table" + m:                                       {"application/json", "Table"},
	}
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.new(t).Text("metadata.name")
		for accept, want := range cases {
			a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.path(name), Accept: accept}, http.StatusOK).DecodeYAML(t)
			if a.Header.Get("Content-Type") == protobufType {
				envelope := decodeEnvelope(t, a.Raw)
				a.Object = map[string]any{"kind": envelope.Kind}
			}
			if got := a.Header.Get("Content-Type"); got != want.contentType || a.Text("kind") != ts.OrDefault(want.kind, s.kind) {
				t.Errorf("%s: got a %s in %s, want %+v", accept, a.Text("kind"), got, want)
			}
		}
		// A missing Accept header accepts any type.
		a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.path(name), Header: http.Header{"Accept": nil}}, http.StatusOK)
		if a.Text("kind") != s.kind {
			t.Errorf("no header: %s", a.Raw)
		}
	})
}

func TestPartialObjectMetadata(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		created := s.new(t)
		name := created.Text("metadata.name")
		want := func(version string) map[string]any {
			metadata := maps.Clone(created.Object["metadata"].(map[string]any))
			// Expect no annotations. kube-apiserver adds a DaemonSet's template generation annotation only when it converts the
			// whole object to v1.
			delete(metadata, "annotations")
			return map[string]any{"kind": "PartialObjectMetadata", "apiVersion": "meta.k8s.io/" + version, "metadata": metadata}
		}
		for _, version := range []string{"v1", "v1beta1"} {
			paths := []string{s.path(name)}
			for _, subresource := range s.subresources {
				paths = append(paths, s.path(name, subresource))
			}
			for _, path := range paths {
				a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path, Accept: acceptAs("PartialObjectMetadata", version)}, http.StatusOK)
				if diff := cmp.Diff(want(version), a.Object); diff != "" {
					t.Errorf("%s of %s (-want +got):\n%s", version, path, diff)
				}
			}
			patched := ts.MustSend(t, ts.Request{Method: http.MethodPatch, ContentType: ts.MergePatch, Path: s.path(name), Body: `{}`, Accept: acceptAs("PartialObjectMetadata", version)}, http.StatusOK)
			if diff := cmp.Diff(want(version), patched.Object); diff != "" {
				t.Errorf("%s of a patch (-want +got):\n%s", version, diff)
			}
			list := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath(), Accept: acceptAs("PartialObjectMetadataList", version)}, http.StatusOK)
			wantList := map[string]any{"kind": "PartialObjectMetadataList", "apiVersion": "meta.k8s.io/" + version,
				"metadata": map[string]any{"resourceVersion": list.Text("metadata.resourceVersion")}, "items": []any{want(version)}}
			if diff := cmp.Diff(wantList, list.Object); diff != "" {
				t.Errorf("%s of a list (-want +got):\n%s", version, diff)
			}
			empty := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(s.root, "fieldSelector=metadata.name%3Dmissing"), Accept: acceptAs("PartialObjectMetadataList", version)}, http.StatusOK)
			wantList["items"], wantList["metadata"] = nil, map[string]any{"resourceVersion": empty.Text("metadata.resourceVersion")}
			if diff := cmp.Diff(wantList, empty.Object); diff != "" {
				t.Errorf("%s of an empty list (-want +got):\n%s", version, diff)
			}
		}
		inProtobuf := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.path(name), Accept: protobufType + ";as=PartialObjectMetadata;g=meta.k8s.io;v=v1"}, http.StatusOK)
		var partial metav1.PartialObjectMetadata
		if err := partial.Unmarshal(decodeEnvelope(t, inProtobuf.Raw).Raw); err != nil || partial.Name != name || string(partial.UID) != created.Text("metadata.uid") {
			t.Errorf("protobuf: %v, %+v", err, partial)
		}
		listInProtobuf := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.listPath(), Accept: protobufType + ";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"}, http.StatusOK)
		var partials metav1.PartialObjectMetadataList
		if err := partials.Unmarshal(decodeEnvelope(t, listInProtobuf.Raw).Raw); err != nil || len(partials.Items) != 1 || partials.Items[0].Name != name {
			t.Errorf("protobuf PartialObjectMetadataList: got error %v and %+v, want only the created object", err, partials)
		}
	})
}

// goType returns the Go type name that appears in error messages. kube-apiserver reports its internal types instead of v1 types.
func (s fixture) goType(suffix string) string {
	if !ts.External() {
		return "*v1." + s.kind + suffix
	}
	return "*" + strings.TrimSuffix(s.group, ".k8s.io") + "." + s.kind + suffix
}

// TestPartialObjectMetadataMismatch checks that requesting the list kind for an object, or the object kind for a list, fails.
func TestPartialObjectMetadataMismatch(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.new(t).Text("metadata.name")
		for _, version := range []string{"v1", "v1beta1"} {
			list := ts.Send(t, ts.Request{Method: http.MethodGet, Path: s.listPath(), Accept: acceptAs("PartialObjectMetadata", version)})
			want := ts.StatusSummary{Code: 406, Reason: "NotAcceptable", Message: "you requested PartialObjectMetadata, but the requested object is a list (" + s.goType("List") + ")"}
			if diff := cmp.Diff(want, list.Status()); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			object := ts.Send(t, ts.Request{Method: http.MethodGet, Path: s.path(name), Accept: acceptAs("PartialObjectMetadataList", version)})
			want = ts.StatusSummary{Code: 406, Reason: "NotAcceptable", Message: "you requested PartialObjectMetadataList, but the requested object is not a list (" + s.goType("") + ")"}
			if diff := cmp.Diff(want, object.Status()); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		}
	})
}

func TestTable(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		names := s.createSeveral(t, 2)
		object := s.get(t, names[0]).Object
		metadata := maps.Clone(object["metadata"].(map[string]any))
		delete(metadata, "annotations")
		paths := map[string]int{s.listPath(): 2, s.listPath("resourceVersion=0"): 2, s.path(names[0]): 1, ts.WithQuery(s.path(names[0], "status")): 1,
			ts.WithQuery(s.root, "fieldSelector=metadata.name%3Dmissing"): 0}
		for path, rows := range paths {
			for _, version := range []string{"v1", "v1beta1"} {
				partial := map[string]any{"kind": "PartialObjectMetadata", "apiVersion": "meta.k8s.io/" + version, "metadata": metadata}
				for query, want := range map[string]any{
					"":                       partial,
					"includeObject=":         partial,
					"includeObject=Metadata": partial,
					"includeObject=Object":   object,
					"includeObject=None":     nil,
					"includeObject=None&includeObject=Object": nil,
				} {
					if strings.Contains(path, "resourceVersion=0") {
						require.Eventually(t, func() error {
							return ts.DiffError(2, len(ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: path}, http.StatusOK).Names()))
						})
					}
					a := ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(path, query), Accept: acceptAs("Table", version)}, http.StatusOK)
					s.checkTable(t, a, version, rows)
					if rows > 0 {
						if diff := cmp.Diff(want, a.Field("rows.0.object")); diff != "" {
							t.Errorf("%s %q (-want +got):\n%s", path, query, diff)
						}
					}
				}
				bogus := ts.Send(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(path, "includeObject=Bogus"), Accept: acceptAs("Table", version)})
				want := ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: `Unable to convert to Table as requested: includeObject: Invalid value: "Bogus": must be 'Metadata', 'Object', 'None', or empty`}
				if diff := cmp.Diff(want, bogus.Status()); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
			}
			// includeObject applies only to tables.
			ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: ts.WithQuery(path, "includeObject=Bogus")}, http.StatusOK)
		}
	})
}

func (s fixture) checkTable(t *testing.T, a ts.Response, version string, rows int) {
	t.Helper()
	if a.Text("kind") != "Table" || a.Text("apiVersion") != "meta.k8s.io/"+version || a.Text("metadata.resourceVersion") == "" {
		t.Errorf("got a %s of %s: %v", a.Text("kind"), a.Text("apiVersion"), a.Field("metadata"))
	}
	columns, _ := a.Field("columnDefinitions").([]any)
	if len(columns) == 0 || a.Text("columnDefinitions.0.name") != "Name" || a.Text("columnDefinitions.0.format") != "name" {
		t.Errorf("columns: %v", columns)
	}
	got, isList := a.Field("rows").([]any)
	if len(got) != rows || !isList {
		t.Errorf("rows = %v, want %d", a.Field("rows"), rows)
	}
	for i := range got {
		if cells, _ := a.Field(fmt.Sprintf("rows.%d.cells", i)).([]any); len(cells) != len(columns) {
			t.Errorf("row %d has %d cells for %d columns", i, len(cells), len(columns))
		}
	}
}

func TestTableForOtherRequests(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		forEachOperation(t, allOperations(s.writes(), s.deletes()), func(t *testing.T, o operation) {
			c, name, _ := o.prepare(t, s)
			c.Path, c.Accept = ts.WithQuery(c.Path, "dryRun=All"), acceptAs("Table", "v1")
			if o.subresource == "approval" {
				// /approval is the only endpoint that cannot return a Table.
				if diff := cmp.Diff(ts.StatusSummary{Code: 406, Reason: "NotAcceptable", Message: acceptedTypes}, ts.Send(t, c).Status()); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
				c.Accept += ", application/json"
			}
			a := ts.MustSend(t, c, o.code())
			switch {
			case o.method == http.MethodDelete && !o.collection:
				if a.Text("kind") != "Status" {
					t.Errorf("a Status must not be a table: %s", a.Raw)
				}
			case o.subresource == "approval":
				if a.Text("kind") != s.kind {
					t.Errorf("/approval must not return a table: %s", a.Raw)
				}
			default:
				if a.Text("kind") != "Table" || a.Text("rows.0.cells.0") != name || len(a.Field("rows").([]any)) != 1 {
					t.Errorf("got %s", a.Raw)
				}
			}
		})
		for _, version := range []string{"v1", "v1beta1"} {
			for accept := range map[string]bool{acceptAs("Table", version): true, acceptAs("PartialObjectMetadata", version): true} {
				missing := ts.Send(t, ts.Request{Method: http.MethodGet, Path: s.path("missing"), Accept: accept})
				if got := missing.Status(); got != (ts.StatusSummary{Code: 404, Reason: "NotFound", Message: s.qualified() + ` "missing" not found`}) {
					t.Errorf("GET of a missing object with Accept %s: got %+v, want 404", accept, got)
				}
			}
		}
	})
}

// TestGzip checks that a response is compressed only if the client accepts gzip and the body exceeds 128 KiB.
func TestGzip(t *testing.T) {
	t.Parallel()
	s := daemonSetFixture(t)
	object := s.object(ts.UniqueName("o"))
	annotations := map[string]any{}
	for i := range 20 {
		annotations[fmt.Sprintf("example.com/a%02d", i)] = strings.Repeat("x", 10000)
	}
	object["metadata"].(map[string]any)["annotations"] = annotations
	large := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: s.root, Body: object}, http.StatusCreated).Text("metadata.name")
	small := s.new(t).Text("metadata.name")
	for path, compressed := range map[string]bool{
		s.path(large):                   true,
		s.listPath():                    true,
		s.listPath("resourceVersion=0"): true,
		s.path(large, "status"):         true,
		s.path(small):                   false,
		s.path("missing"):               false,
		s.listPath("fieldSelector=metadata.name%3Dxx"): false,
		"/openapi/v2": true,
		"/apis":       false,
		"/version":    false,
	} {
		plain := ts.Send(t, ts.Request{Method: http.MethodGet, Path: path})
		if compressed && len(plain.Raw) < 128<<10 && strings.HasPrefix(path, "/apis") && !strings.Contains(path, "resourceVersion=0") {
			t.Fatalf("the response from %s has only %d bytes, too few to trigger compression", path, len(plain.Raw))
		}
		for _, encoding := range []string{"gzip", "br, gzip", "gzip;q=0", "deflate", ""} {
			a := ts.Send(t, ts.Request{Method: http.MethodGet, Path: path, Header: http.Header{"Accept-Encoding": {encoding}}})
			want := ""
			if compressed && (encoding == "gzip" || encoding == "br, gzip") {
				want = "gzip"
			}
			if got := a.Header.Get("Content-Encoding"); got != want {
				t.Errorf("%s, %q: Content-Encoding = %q, want %q", path, encoding, got, want)
				continue
			}
			if want == "" {
				continue
			}
			if !slices.Contains(a.Header.Values("Vary"), "Accept-Encoding") {
				t.Errorf("%s, %q: Vary = %q", path, encoding, a.Header.Values("Vary"))
			}
			reader, err := gzip.NewReader(bytes.NewReader(a.Raw))
			require.NoError(t, err)
			body, err := io.ReadAll(reader)
			require.NoError(t, err)
			if !strings.Contains(path, "?") && !bytes.Equal(body, plain.Raw) {
				t.Errorf("%s: the compressed body differs", path)
			}
		}
	}
}

func TestRequestBodies(t *testing.T) {
	t.Parallel()
	const header = `struct { APIVersion string "json:\"apiVersion,omitempty\""; Kind string "json:\"kind,omitempty\"" }`
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.new(t).Text("metadata.name")
		bad := func(message string) ts.StatusSummary {
			return ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: message}
		}
		unrecognized := "the object provided is unrecognized (must be of type " + s.kind + "): "
		noHeader := unrecognized + "couldn't get version/kind; json parse error: "
		noProtobuf := unrecognized + "provided data does not appear to be a protobuf message, expected prefix [107 56 115 0] "
		kinds := `","kind":"` + s.kind + `"}`
		cases := map[string]struct {
			contentType, body string
			want              ts.StatusSummary
		}{
			"nothing":                        {ts.ContentJSON, ``, bad(noHeader + `unexpected end of JSON input (<empty>)`)},
			"space":                          {ts.ContentJSON, ` `, bad(noHeader + `unexpected end of JSON input (20)`)},
			"a word":                         {ts.ContentJSON, `x`, bad(noHeader + `invalid character 'x' looking for beginning of value (78)`)},
			"an array":                       {ts.ContentJSON, `[]`, bad(noHeader + `json: cannot unmarshal array into Go value of type ` + header + ` (5b5d)`)},
			"a string":                       {ts.ContentJSON, `""`, bad(noHeader + `json: cannot unmarshal string into Go value of type ` + header + ` (2222)`)},
			"a truncated object":             {ts.ContentJSON, `{"kind":`, bad(noHeader + `unexpected end of JSON input ({"kind":)`)},
			"a kind that is a number":        {ts.ContentJSON, `{"kind":5}`, bad(noHeader + `json: cannot unmarshal number into Go struct field .kind of type string ({"kind":5})`)},
			"an apiVersion with two slashes": {ts.ContentJSON, `{"apiVersion":"a/b/c` + kinds, bad(unrecognized + `unexpected GroupVersion string: a/b/c ({"apiVersion":"a/b/c","kind":" ...)`)},
			"two objects":                    {ts.ContentJSON, `{} {}`, bad(noHeader + `invalid character '{' after top-level value ({} {})`)},
			"a byte-order mark":              {ts.ContentJSON, "\ufeff{}", bad(noHeader + `invalid character '\ufeff' looking for beginning of value (efbbbf7b7d)`)},
			"an array in YAML":               {ts.ContentYAML, `[]`, bad(noHeader + `json: cannot unmarshal array into Go value of type ` + header + ` (5b5d)`)},
			"a string in YAML":               {ts.ContentYAML, `x`, bad(noHeader + `json: cannot unmarshal string into Go value of type ` + header + ` (78)`)},
			"no YAML":                        {ts.ContentYAML, "a: b: c", bad(unrecognized + `yaml: mapping values are not allowed in this context (613a20623a2063)`)},
			"an empty protobuf body":         {protobufType, ``, bad(unrecognized + `empty data (<empty>)`)},
			"JSON sent as protobuf":          {protobufType, `{}`, bad(noProtobuf + `({})`)},
			"only the protobuf prefix":       {protobufType, "k8s\x00", bad(unrecognized + `empty body (6b387300)`)},
		}
		for caseName, tc := range cases {
			for what, c := range map[string]ts.Request{
				"create":         {Method: http.MethodPost, Path: ts.WithQuery(s.root, "dryRun=All")},
				"replace":        {Method: http.MethodPut, Path: ts.WithQuery(s.path(name), "dryRun=All")},
				"status replace": {Method: http.MethodPut, Path: ts.WithQuery(s.path(name, "status"), "dryRun=All")},
			} {
				c.Body, c.ContentType = tc.body, tc.contentType
				if diff := cmp.Diff(tc.want, ts.Send(t, c).Status()); diff != "" {
					t.Errorf("%s, %s (-want +got):\n%s", what, caseName, diff)
				}
			}
		}
		s.checkBodiesWithoutTypeMeta(t, name)
	})
}

// checkBodiesWithoutTypeMeta sends objects that have no apiVersion or kind. The server infers both from the path.
func (s fixture) checkBodiesWithoutTypeMeta(t *testing.T, name string) {
	t.Helper()
	for _, drop := range [][]string{{"kind"}, {"apiVersion"}, {"kind", "apiVersion"}} {
		for _, contentType := range []string{ts.ContentJSON, ts.ContentYAML} {
			object := s.object(ts.UniqueName("o"))
			for _, key := range drop {
				delete(object, key)
			}
			a := ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: ts.WithQuery(s.root, "dryRun=All"), ContentType: contentType, Body: object}, http.StatusCreated)
			if a.Text("kind") != s.kind || a.Text("apiVersion") != s.apiVersion {
				t.Errorf("without %v: got a %s of %s", drop, a.Text("kind"), a.Text("apiVersion"))
			}
			object["metadata"].(map[string]any)["name"] = name
			ts.MustSend(t, ts.Request{Method: http.MethodPut, Path: ts.WithQuery(s.path(name), "dryRun=All"), ContentType: contentType, Body: object}, http.StatusOK)
		}
	}
	// An empty object, or an empty YAML document, decodes to an object without a name.
	for contentType, bodies := range map[string][]string{ts.ContentJSON: {"{}", "null"}, ts.ContentYAML: {"{}", "null", "", " ", "# nothing\n", "---\n"}} {
		for _, body := range bodies {
			a := ts.Send(t, ts.Request{Method: http.MethodPost, Path: s.root, ContentType: contentType, Body: body})
			if a.Code != http.StatusUnprocessableEntity || !slices.Contains(a.Causes(), "metadata.name") {
				t.Errorf("%s %q: got %d %s", contentType, body, a.Code, a.Raw)
			}
		}
	}
}

func TestBodyOfAnotherKind(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, s fixture) {
		name := s.new(t).Text("metadata.name")
		// These beta versions are not served, but are registered in the scheme, as in kube-apiserver. Sending one to the v1
		// endpoint must therefore fail with a version mismatch, not with "no kind is registered".
		older := s.group + map[string]string{"DaemonSet": "/v1beta2", "CertificateSigningRequest": "/v1beta1"}[s.kind]
		cases := map[string]struct {
			apiVersion, kind, message string
		}{
			"an older version": {older, s.kind, `the API version in the data (` + older + `) does not match the expected API version (` + s.apiVersion + `)`},
			"an unknown version": {s.group + "/v9", s.kind,
				s.kind + ` in version "v9" cannot be handled as a ` + s.kind + `: no kind "` + s.kind + `" is registered for version "` + s.group + `/v9" in scheme `},
			"an unknown kind": {s.apiVersion, "Frob", `Frob in version "v1" cannot be handled as a ` + s.kind + `: no kind "Frob" is registered for version "` + s.apiVersion + `" in scheme `},
			"an unknown group": {"example.com/v1", s.kind,
				s.kind + ` in version "v1" cannot be handled as a ` + s.kind + `: no kind "` + s.kind + `" is registered for version "example.com/v1" in scheme `},
			"a kind of the core group": {"v1", "Namespace", `Namespace in version "v1" cannot be handled as a ` + s.kind + `: converting (v1.Namespace) to (` + s.goType("")[1:] + `): unknown conversion`},
			"its list":                 {s.apiVersion, s.kind + "List", s.kind + `List in version "v1" cannot be handled as a ` + s.kind + `: converting (v1.` + s.kind + `List) to (` + s.goType("")[1:] + `): unknown conversion`},
		}
		for caseName, tc := range cases {
			for what, c := range map[string]ts.Request{
				"create":  {Method: http.MethodPost, Path: ts.WithQuery(s.root, "dryRun=All")},
				"replace": {Method: http.MethodPut, Path: ts.WithQuery(s.path(name), "dryRun=All")},
			} {
				object := s.object(name)
				if strings.HasSuffix(tc.kind, "List") {
					object = map[string]any{"items": []any{}}
				}
				object["apiVersion"], object["kind"] = tc.apiVersion, tc.kind
				c.Body = object
				got := ts.Send(t, c).Status()
				// Remove the scheme's name from the message, because it differs between Pinnace and kube-apiserver.
				if before, _, ok := strings.Cut(got.Message, ` in scheme "`); ok {
					got.Message = before + " in scheme "
				}
				if diff := cmp.Diff(ts.StatusSummary{Code: 400, Reason: "BadRequest", Message: tc.message}, got); diff != "" {
					t.Errorf("%s, %s (-want +got):\n%s", what, caseName, diff)
				}
			}
		}
	})
}
