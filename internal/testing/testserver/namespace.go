// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// NamespacesPath is the path of the Namespace collection.
const NamespacesPath = "/api/v1/namespaces"

// NamespacePath returns the path of a Namespace.
func NamespacePath(name string) string { return "/api/v1/namespaces/" + name }

// Namespace returns a minimal Namespace with the mutations applied.
func Namespace(t *testing.T, name string, changes ...Mutation) map[string]any {
	t.Helper()
	return Mutate(t, FromYAML(t, "{apiVersion: v1, kind: Namespace, metadata: {name: "+name+"}}"), changes...)
}

// NewNamespace creates a namespace with a unique name and returns the name. The namespace is never deleted.
func NewNamespace(t *testing.T) string {
	t.Helper()
	name := UniqueName("ns")
	MustSend(t, Request{Method: http.MethodPost, Path: "/api/v1/namespaces", Body: map[string]any{
		"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": name},
	}})
	return name
}

// CreateNamespace builds an object with [Namespace] and creates it on the server.
func CreateNamespace(t *testing.T, name string, changes ...Mutation) Response {
	t.Helper()
	return MustSend(t, Request{Method: http.MethodPost, Path: NamespacesPath, Body: Namespace(t, name, changes...)}, http.StatusCreated)
}

// FinalizeNamespace builds an object with [Namespace] and sends it to the finalize subresource.
func FinalizeNamespace(t *testing.T, name, query string, changes ...Mutation) Response {
	t.Helper()
	return Send(t, Request{Method: http.MethodPut, Path: NamespacePath(name) + "/finalize" + query, Body: Namespace(t, name, changes...)})
}

// SpecFinalizers sets spec.finalizers to a YAML list.
func SpecFinalizers(list string) Mutation {
	return func(t *testing.T, object map[string]any) {
		object["spec"] = map[string]any{"finalizers": ValueFromYAML(t, list)}
	}
}

// Terminating marks an expected Namespace as being deleted. Unlike other kinds, a Namespace gets no deletionGracePeriodSeconds.
func Terminating() Mutation {
	return Merge("{metadata: {deletionTimestamp: TIME}, status: {phase: Terminating}}")
}

// WantNamespace checks that the response is a minimal Namespace with the server's defaults and the given mutations applied.
func WantNamespace(t *testing.T, resp Response, code int, name string, changes ...Mutation) {
	t.Helper()
	WantCode(t, resp, code)
	want := Mutate(t, FromYAML(t, `
apiVersion: v1
kind: Namespace
metadata: {name: `+name+`, uid: UID, resourceVersion: VERSION, creationTimestamp: TIME, labels: {kubernetes.io/metadata.name: `+name+`}}
spec: {finalizers: [kubernetes]}
status: {phase: Active}
`), changes...)
	if diff := cmp.Diff(want, Scrub(t, resp.Object)); diff != "" {
		t.Errorf("the object differs (-want +got):\n%s", diff)
	}
}

// NamespaceNotFound returns the error for a missing Namespace.
func NamespaceNotFound(name string) Failure {
	return Failure{
		Code: http.StatusNotFound, Reason: "NotFound", Message: `namespaces "` + name + `" not found`, Details: "{name: " + name + ", kind: namespaces}",
	}
}
