// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apimachinery

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"k8s.io/client-go/rest"

	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// fixture lets a generic test run against one kind. It isolates the test's objects with a unique label.
type fixture struct {
	kind, apiVersion, group, resource string
	// namespace is empty for a cluster-scoped kind.
	namespace string
	// root is the path of the collection.
	root string
	// subresources lists the kind's subresources. Each supports get, update and patch.
	subresources []string
	// label is the value of the "test" label on every object that the fixture creates.
	label string
	// spec is a valid spec for the kind. The number field names an optional int32 field of that spec.
	spec   map[string]any
	number string
	// config selects the server. It defaults to the shared one.
	config *rest.Config
}

// forEachKind runs test concurrently for each kind that supports all of the common API operations.
func forEachKind(t *testing.T, test func(t *testing.T, s fixture)) {
	t.Helper()
	t.Run("CertificateSigningRequest", func(t *testing.T) {
		t.Parallel()
		test(t, csrFixture(t))
	})
	t.Run("DaemonSet", func(t *testing.T) {
		t.Parallel()
		test(t, daemonSetFixture(t))
	})
}

func csrFixture(t *testing.T) fixture {
	t.Helper()
	return fixture{
		kind:         "CertificateSigningRequest",
		apiVersion:   "certificates.k8s.io/v1",
		group:        "certificates.k8s.io",
		resource:     "certificatesigningrequests",
		root:         "/apis/certificates.k8s.io/v1/certificatesigningrequests",
		subresources: []string{"status", "approval"},
		label:        ts.UniqueName("l"),
		number:       "expirationSeconds",
		spec: map[string]any{
			"request":    ts.CertificateRequest(t),
			"signerName": "example.com/robot",
			"usages":     []any{"client auth"},
		},
	}
}

func daemonSetFixture(t *testing.T) fixture {
	t.Helper()
	namespace := ts.NewNamespace(t)
	return fixture{
		kind:         "DaemonSet",
		apiVersion:   "apps/v1",
		group:        "apps",
		resource:     "daemonsets",
		namespace:    namespace,
		root:         "/apis/apps/v1/namespaces/" + namespace + "/daemonsets",
		subresources: []string{"status"},
		label:        ts.UniqueName("l"),
		number:       "minReadySeconds",
		spec: map[string]any{
			"selector": map[string]any{"matchLabels": map[string]any{"app": "x"}},
			"template": map[string]any{
				"metadata": map[string]any{"labels": map[string]any{"app": "x"}},
				"spec":     map[string]any{"containers": []any{map[string]any{"name": "c", "image": "img:1"}}},
			},
		},
	}
}

// object returns a valid object that has not been created. The caller may modify it.
func (s fixture) object(name string) map[string]any {
	metadata := map[string]any{"name": name, "labels": map[string]any{"test": s.label}}
	if s.namespace != "" {
		metadata["namespace"] = s.namespace
	}
	return map[string]any{
		"apiVersion": s.apiVersion,
		"kind":       s.kind,
		"metadata":   metadata,
		"spec":       maps.Clone(s.spec),
	}
}

func (s fixture) new(t *testing.T) ts.Response {
	t.Helper()
	return s.create(t, ts.UniqueName("o"))
}

func (s fixture) create(t *testing.T, name string) ts.Response {
	t.Helper()
	return ts.MustSend(t, ts.Request{Method: http.MethodPost, Path: s.root, Body: s.object(name), Config: s.config}, http.StatusCreated)
}

func (s fixture) get(t *testing.T, name string) ts.Response {
	t.Helper()
	return ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.path(name)}, http.StatusOK)
}

func (s fixture) exists(t *testing.T, name string) bool {
	t.Helper()
	return ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: s.path(name)}, http.StatusOK, http.StatusNotFound).Code == http.StatusOK
}

func (s fixture) path(name string, subresource ...string) string {
	return strings.Join(append([]string{s.root, name}, subresource...), "/")
}

// listPath returns the collection's path with a selector for this test's objects.
func (s fixture) listPath(query ...string) string {
	return ts.WithQuery(s.root, append([]string{"labelSelector=test%3D" + s.label}, query...)...)
}

// qualified returns the resource name used in messages, such as daemonsets.apps.
func (s fixture) qualified() string { return s.resource + "." + s.group }

func parameter(name, value string) string { return name + "=" + url.QueryEscape(value) }

// operation is one API call on a kind. Operations that write an object set the label written=yes.
type operation struct {
	method      string
	contentType string
	subresource string
	// options is the kind that the query parameters decode to, such as CreateOptions.
	options string
	// collection is set if the request goes to the collection, with a selector for one object.
	collection bool
	// creates is set if the object must not exist beforehand.
	creates bool
	query   string
	body    func(s fixture, before ts.Response) any
}

func (o operation) code() int {
	if o.creates {
		return http.StatusCreated
	}
	return http.StatusOK
}

// prepare creates the operation's target object, if it needs one. It returns the request, the object's name and the create
// response.
func (o operation) prepare(t *testing.T, s fixture) (ts.Request, string, ts.Response) {
	t.Helper()
	name := ts.UniqueName("o")
	before := ts.Response{Object: s.object(name)}
	if !o.creates {
		before = s.create(t, name)
	}
	c := ts.Request{Method: o.method, ContentType: o.contentType, Path: s.root}
	switch {
	case o.collection:
		c.Path = ts.WithQuery(s.root, "fieldSelector=metadata.name%3D"+name)
	case o.subresource != "":
		c.Path = s.path(name, o.subresource)
	case o.method != http.MethodPost:
		c.Path = s.path(name)
	}
	c.Path = ts.WithQuery(c.Path, o.query)
	if o.body != nil {
		c.Body = o.body(s, before)
	}
	return c, name, before
}

func (s fixture) reads() map[string]operation {
	out := map[string]operation{
		"get":  {method: http.MethodGet, options: "GetOptions"},
		"list": {method: http.MethodGet, options: "ListOptions", collection: true},
	}
	for _, subresource := range s.subresources {
		out[subresource+" get"] = operation{method: http.MethodGet, options: "GetOptions", subresource: subresource}
	}
	return out
}

func (s fixture) writes() map[string]operation {
	out := map[string]operation{
		"create": {method: http.MethodPost, options: "CreateOptions", creates: true, body: labelWritten},
		"apply to create": {method: http.MethodPatch, options: "PatchOptions", creates: true, contentType: ts.ApplyPatch,
			query: "fieldManager=applier", body: labelWritten},
	}
	for _, subresource := range append([]string{""}, s.subresources...) {
		prefix := strings.TrimPrefix(subresource+" ", " ")
		out[prefix+"replace"] = operation{method: http.MethodPut, options: "UpdateOptions", subresource: subresource, body: labelWritten}
		for name, patch := range patches() {
			patch.subresource = subresource
			out[prefix+name] = patch
		}
	}
	return out
}

func (s fixture) deletes() map[string]operation {
	return map[string]operation{
		"delete":            {method: http.MethodDelete, options: "DeleteOptions"},
		"delete collection": {method: http.MethodDelete, options: "DeleteOptions", collection: true},
	}
}

func patches() map[string]operation {
	merge := func(fixture, ts.Response) any { return `{"metadata":{"labels":{"written":"yes"}}}` }
	return map[string]operation{
		"json patch": {method: http.MethodPatch, options: "PatchOptions", contentType: ts.JSONPatch, body: func(fixture, ts.Response) any {
			return `[{"op":"add","path":"/metadata/labels/written","value":"yes"}]`
		}},
		"merge patch":     {method: http.MethodPatch, options: "PatchOptions", contentType: ts.MergePatch, body: merge},
		"strategic patch": {method: http.MethodPatch, options: "PatchOptions", contentType: ts.StrategicPatch, body: merge},
		"apply": {method: http.MethodPatch, options: "PatchOptions", contentType: ts.ApplyPatch, query: "fieldManager=applier",
			body: func(s fixture, before ts.Response) any {
				return map[string]any{"apiVersion": s.apiVersion, "kind": s.kind, "metadata": map[string]any{
					"name": before.Text("metadata.name"), "labels": map[string]any{"written": "yes"},
				}}
			}},
	}
}

// labelWritten returns a copy of the response's object with the label written=yes added.
func labelWritten(_ fixture, before ts.Response) any {
	var object map[string]any
	data, err := json.Marshal(before.Object)
	if err == nil {
		err = json.Unmarshal(data, &object)
	}
	if err != nil {
		return err.Error()
	}
	object["metadata"].(map[string]any)["labels"].(map[string]any)["written"] = "yes"
	return object
}

func forEachOperation(t *testing.T, operations map[string]operation, test func(t *testing.T, o operation)) {
	t.Helper()
	for name, o := range operations {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, o)
		})
	}
}

func allOperations(operations ...map[string]operation) map[string]operation {
	out := map[string]operation{}
	for _, m := range operations {
		maps.Copy(out, m)
	}
	return out
}

var upstreamModule = sync.OnceValues(func() (string, error) {
	out, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "k8s.io/kubernetes").Output()
	return strings.TrimSpace(string(out)), err
})

func upstreamFile(t *testing.T, elements ...string) string {
	t.Helper()
	dir, err := upstreamModule()
	if err != nil {
		t.Fatalf("could not find the source of k8s.io/kubernetes: %v", err)
	}
	return filepath.Join(append([]string{dir}, elements...)...)
}

func without(values []string, drop ...string) []string {
	return slices.DeleteFunc(slices.Clone(values), func(v string) bool { return slices.Contains(drop, v) })
}

func jsonOf(object any) (string, error) {
	data, err := json.Marshal(object)
	return string(data), err
}
