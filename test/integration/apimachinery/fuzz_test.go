// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"bytes"
	"net/http"
	"net/url"
	"testing"

	"k8s.io/apimachinery/pkg/util/rand"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// FuzzPatch checks that an arbitrary DaemonSet patch is either applied or rejected cleanly.
func FuzzPatch(f *testing.F) {
	types := []string{ts.JSONPatch, ts.MergePatch, ts.StrategicPatch, ts.ApplyPatch}
	for i, bodies := range [][]string{
		{`[{"op":"add","path":"/metadata/labels/a","value":"b"},{"op":"copy","from":"/spec","path":"/spec/template/x"}]`, `[{"op":"test","path":"","value":null}]`, `[]`},
		{`{"metadata":{"labels":{"a":null}}}`, `null`, `[1]`, `{"spec":{"template":{"spec":{"containers":[]}}}}`},
		{`{"spec":{"template":{"spec":{"containers":[{"name":"c","$patch":"delete"}]}}}}`, `{"$patch":"replace"}`, `{"$setElementOrder/a":[1]}`, `{"$retainKeys":["x"]}`},
		{"apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {name: x}\n", "a: &a [*a]", "{}", "- 1"},
	} {
		for _, body := range bodies {
			f.Add(uint8(i), []byte(body))
		}
	}
	f.Fuzz(func(t *testing.T, kind uint8, body []byte) {
		namespace := "fuzz-" + rand.String(8)
		ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: "/api/v1/namespaces", Body: map[string]any{"metadata": map[string]any{"name": namespace}}})
		collection := "/apis/apps/v1/namespaces/" + namespace + "/daemonsets"
		ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: collection, Body: `{"metadata":{"name":"x"},"spec":{"selector":{"matchLabels":{"a":"b"}},` +
			`"template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}}`})
		patched := ts.Send(t, ts.Request{
			Method: http.MethodPatch, Path: collection + "/x?fieldManager=fuzz&force=true", ContentType: types[int(kind)%len(types)], Body: body,
		})
		// As in kube-apiserver, server-side apply reports an unknown field as an internal error.
		undeclared := bytes.Contains(patched.Raw, []byte("failed to create typed patch object"))
		if patched.Code >= http.StatusInternalServerError && !undeclared {
			t.Errorf("%s %q: %d %s", types[int(kind)%len(types)], body, patched.Code, patched.Raw)
		}
		ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: collection + "/x"})
	})
}

func FuzzShardSelector(f *testing.F) {
	for _, selector := range []string{
		"", "shardRange(object.metadata.uid, '0x0', '0x8000000000000000')", "shardRange(object.metadata.uid, '', '')", "x", "1 == 1", "((((((((((",
		"shardRange(object.metadata.uid, '0x0', '0x1') || shardRange(object.metadata.namespace, '0x1', '0x2')",
	} {
		f.Add(selector)
	}
	f.Fuzz(func(t *testing.T, selector string) {
		listed := ts.Send(t, ts.Request{Method: http.MethodGet, Path: "/apis/apps/v1/daemonsets?limit=1&shardSelector=" + url.QueryEscape(selector)})
		if listed.Code != http.StatusOK && listed.Code != http.StatusBadRequest {
			t.Errorf("%q: %d %s", selector, listed.Code, listed.Raw)
		}
	})
}
