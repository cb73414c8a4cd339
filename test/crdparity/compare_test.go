// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crdparity

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type object = map[string]any

const (
	mergePatch = "application/merge-patch+json"
	jsonPatch  = "application/json-patch+json"
	applyPatch = "application/apply-patch+yaml"
	asTable    = "application/json;as=Table;g=meta.k8s.io;v=v1"
)

type request struct {
	method, path, query, contentType, accept string
	body                                     any
	// current adds each server's own resourceVersion to the body.
	current bool
}

type response struct {
	Code     int
	Warnings []string
	Body     object
}

func parse(t *testing.T, content []byte) object {
	t.Helper()
	var parsed object
	if yaml.Unmarshal(content, &parsed) != nil {
		return object{"text": string(content)}
	}
	return parsed
}

func encode(t *testing.T, value any) []byte {
	t.Helper()
	if text, ok := value.(string); ok || value == nil {
		return []byte(text)
	}
	content, err := json.Marshal(value)
	require.NoError(t, err)
	return content
}

// both sends a request to both servers, and returns their responses without the values that are specific to a server.
func (s *servers) both(t *testing.T, r request) (oracle, pinnace response) {
	t.Helper()
	r.contentType = cmp.Or(r.contentType, "application/json")
	send := func(to server) response {
		body := r.body
		if r.current {
			version, _, _ := unstructured.NestedString(to.send(t, request{path: r.path}, nil).Body, "metadata", "resourceVersion")
			body = runtime.DeepCopyJSONValue(body)
			require.NoError(t, unstructured.SetNestedField(body.(object), version, "metadata", "resourceVersion"))
		}
		result := to.send(t, r, encode(t, body))
		normalize(result.Body)
		return result
	}
	return send(s.oracle), send(s.pinnace)
}

// compare requires the same response from both servers, and returns it.
func (s *servers) compare(t *testing.T, r request) response {
	t.Helper()
	want, got := s.both(t, r)
	if diff := gocmp.Diff(want, got); diff != "" {
		t.Fatalf("%s %s?%s (%s) %s\n-kube-apiserver +Pinnace:\n%s", r.method, r.path, r.query, r.contentType, encode(t, r.body), diff)
	}
	return want
}

// expect is like compare, and also checks that the request had the intended outcome.
func (s *servers) expect(t *testing.T, code int, r request) response {
	t.Helper()
	got := s.compare(t, r)
	if got.Code != code {
		t.Fatalf("%s %s %s: want status %d, got %+v", r.method, r.path, encode(t, r.body), code, got)
	}
	return got
}

func (s server) key(k kind, name string) string {
	return path.Join(s.etcdPrefix, k.group, k.plural, "default", name)
}

// compareStored requires the same content in etcd.
func (s *servers) compareStored(t *testing.T, k kind, name string) {
	t.Helper()
	read := func(from server) (stored object) {
		result, err := s.etcd.Get(t.Context(), from.key(k, name))
		require.NoError(t, err)
		for _, kv := range result.Kvs {
			stored = parse(t, kv.Value)
		}
		normalize(stored)
		return stored
	}
	if diff := gocmp.Diff(read(s.oracle), read(s.pinnace)); diff != "" {
		t.Fatalf("stored %s, -kube-apiserver +Pinnace:\n%s", name, diff)
	}
}

// normalize replaces identifiers and times, and sorts what has no defined order.
func normalize(value any) {
	items, _ := value.([]any)
	for _, item := range items {
		normalize(item)
	}
	fields, _ := value.(object)
	for key, child := range fields {
		normalize(child)
		switch list, _ := child.([]any); key {
		case "uid", "resourceVersion", "creationTimestamp", "deletionTimestamp", "time", "continue":
			if text, _ := child.(string); text != "" {
				fields[key] = "set"
			}
		case "managedFields", "causes":
			slices.SortFunc(list, func(a, b any) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
		}
	}
	if fields["kind"] == "Status" {
		normalizeStatus(fields)
	}
	// The last column of HTTPRoute is its age.
	if cells, ok := fields["cells"].([]any); ok && len(cells) == 3 {
		cells[2] = "age"
	}
}

func normalizeStatus(status object) {
	message, _ := status["message"].(string)
	causes, _, _ := unstructured.NestedSlice(status, "details", "causes")
	switch {
	case len(causes) == 1 && causes[0].(object)["field"] == "patch":
		// The error quotes the whole patched object, and ends with the reason.
		status["message"] = message[strings.LastIndex(message, `": `)+1:]
		delete(status, "details")
	case len(causes) > 0:
		delete(status, "message") // it lists the causes in random order
	case status["code"] == int64(http.StatusInternalServerError) && strings.HasPrefix(message, "failed to create typed patch object"):
		status["message"] = "failed to create typed patch object" // it names one of the errors at random
	}
}
