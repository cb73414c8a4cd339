// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crdparity

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

var (
	seed   = flag.Uint64("seed", 1, "The seed of the mutations.")
	writes = flag.Int("writes", 600, "The number of mutated writes for each kind.")
)

type kind struct {
	group, plural, name string
	versions            []string
	// status is a valid status in YAML.
	status string
}

var (
	routes = kind{"gateway.networking.k8s.io", "httproutes", "HTTPRoute", []string{"v1", "v1beta1"}, `
parents:
  - parentRef: {name: gateway}
    controllerName: example.com/controller
    conditions: [{type: Accepted, status: "True", reason: Accepted, message: "", observedGeneration: 0, lastTransitionTime: "2026-01-01T01:00:00+01:00"}]`}
	widgets = kind{"toys.example.com", "widgets", "Widget", []string{"v1"}, "{phase: Ready, replicas: 2, selector: app=widget}"}
)

func (k kind) path(version string, elements ...string) string {
	return path.Join("/apis", k.group, version, "namespaces/default", k.plural, path.Join(elements...))
}

// named returns a copy of an example with a new name and version.
func (k kind) named(example object, version, name string) object {
	u := unstructured.Unstructured{Object: runtime.DeepCopyJSON(example)}
	u.SetAPIVersion(k.group + "/" + version)
	u.SetNamespace("")
	u.SetName(name)
	return u.Object
}

// examples returns the objects of a kind in the YAML files under root.
func (k kind) examples(t *testing.T, root string, atLeast int) (found []object) {
	require.NoError(t, filepath.WalkDir(root, func(name string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(name) != ".yaml" {
			return err
		}
		content, err := os.ReadFile(name)
		for decoder := yaml.NewYAMLToJSONDecoder(strings.NewReader(string(content))); err == nil; {
			var document object
			err = decoder.Decode(&document)
			if document["kind"] == k.name {
				found = append(found, parse(t, encode(t, document)))
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		return err
	}))
	if len(found) < atLeast {
		t.Fatalf("%s has %d examples, want at least %d", root, len(found), atLeast)
	}
	return found
}

func TestParity(t *testing.T) {
	s := startServers(t)
	valid := routes.examples(t, s.gatewayAPI+"/examples/standard", 40)
	invalid := routes.examples(t, s.gatewayAPI+"/hack/invalid-examples/standard", 15)
	// The standard CRD prunes the experimental fields, which the Go types have.
	experimental := append(routes.examples(t, s.gatewayAPI+"/examples/experimental", 1), routes.examples(t, s.gatewayAPI+"/hack/invalid-examples/experimental", 1)...)
	widgetExamples := widgets.examples(t, "testdata/widgets.yaml", 3)

	t.Run("valid examples", func(t *testing.T) { s.createAll(t, routes, "valid", valid, http.StatusCreated) })
	t.Run("invalid examples", func(t *testing.T) { s.createAll(t, routes, "invalid", invalid, http.StatusUnprocessableEntity) })
	t.Run("experimental examples", func(t *testing.T) { s.createAll(t, routes, "experimental", experimental, 0) })
	t.Run("widgets", func(t *testing.T) { s.createAll(t, widgets, "valid", widgetExamples, http.StatusCreated) })
	t.Run("reads", s.testReads)
	t.Run("schemas", s.testSchemas)
	t.Run("requests", func(t *testing.T) { s.testRequests(t, widgetExamples[2]) })
	t.Run("scale", func(t *testing.T) { s.testScale(t, widgetExamples[2]) })
	t.Run("known differences", func(t *testing.T) { s.testDifferences(t, valid[0], widgetExamples[2]) })
	t.Run("ratcheting", func(t *testing.T) { s.testRatcheting(t, invalid) })
	t.Run("mutated routes", func(t *testing.T) { s.testMutations(t, routes, valid, append(invalid, experimental...)) })
	t.Run("mutated widgets", func(t *testing.T) { s.testMutations(t, widgets, widgetExamples, nil) })
	t.Run("backup", func(t *testing.T) { s.testBackup(t, widgetExamples) })
	// This is last, because it leaves webhooks in the kube-apiserver.
	t.Run("admission", func(t *testing.T) { s.testAdmission(t, widgetExamples[1]) })
}

// createAll creates the examples in every version. A code of 0 accepts any status that both servers return.
func (s *servers) createAll(t *testing.T, k kind, prefix string, examples []object, code int) {
	for i, example := range examples {
		for _, version := range k.versions {
			name := fmt.Sprintf("%s-%s-%d", prefix, version, i)
			r := request{method: http.MethodPost, path: k.path(version), body: k.named(example, version, name)}
			if got := s.compare(t, r); code != 0 && got.Code != code {
				t.Errorf("%s: want status %d, got %+v", encode(t, r.body), code, got)
			}
			s.compareStored(t, k, name)
		}
	}
}

func (s *servers) testReads(t *testing.T) {
	for _, k := range []kind{routes, widgets} {
		for _, version := range k.versions {
			for _, accept := range []string{"", "application/yaml", asTable, "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"} {
				for _, query := range []string{"", "pretty=true", "limit=2", "includeObject=Object", "fieldSelector=metadata.name=valid-v1-1", "labelSelector=none"} {
					s.expect(t, http.StatusOK, request{path: k.path(version), accept: accept, query: query})
				}
			}
			for _, accept := range []string{"", "application/yaml", asTable} {
				s.expect(t, http.StatusOK, request{path: k.path(version, "valid-v1-1"), accept: accept})
				s.expect(t, http.StatusOK, request{path: k.path(version, "valid-v1-1", "status"), accept: accept})
				s.expect(t, http.StatusNotFound, request{path: k.path(version, "missing"), accept: accept})
			}
			s.expect(t, http.StatusOK, request{path: k.path(version), accept: "application/vnd.kubernetes.protobuf,application/json"})
			s.expect(t, http.StatusBadRequest, request{path: k.path(version), query: "fieldSelector=spec.serial=a1"})
			for _, accept := range []string{"", asTable} {
				s.expect(t, http.StatusOK, request{path: k.path(version), accept: accept, query: "watch=true&timeoutSeconds=1&fieldSelector=metadata.name=valid-v1-1"})
			}
		}
	}
	for selector, want := range map[string]int{"spec.color=": 1, "spec.enabled=false": 1, "spec.enabled=true": 2, "spec.replicas=0": 1, "spec.replicas!=3": 2} {
		if items := s.compare(t, request{path: widgets.path("v1"), query: "fieldSelector=" + selector}).Body["items"].([]any); len(items) != want {
			t.Errorf("%s selects %d widgets, want %d", selector, len(items), want)
		}
	}
}

func (s *servers) testSchemas(t *testing.T) {
	definitions := func(from server, path string, fields ...string) object {
		found, _, err := unstructured.NestedFieldNoCopy(from.send(t, request{path: path}, nil).Body, fields...)
		require.NoError(t, err)
		return found.(object)
	}
	wantV2, gotV2 := definitions(s.oracle, "/openapi/v2", "definitions"), definitions(s.pinnace, "/openapi/v2", "definitions")
	for k, prefix := range map[*kind]string{&routes: "io.k8s.networking.gateway.", &widgets: "com.example.toys."} {
		for _, version := range k.versions {
			v3 := "/openapi/v3/apis/" + k.group + "/" + version
			wantV3, gotV3 := definitions(s.oracle, v3, "components", "schemas"), definitions(s.pinnace, v3, "components", "schemas")
			for _, name := range []string{prefix + version + "." + k.name, prefix + version + "." + k.name + "List"} {
				if diff := cmp.Diff([]any{wantV2[name], wantV3[name]}, []any{gotV2[name], gotV3[name]}); diff != "" || gotV2[name] == nil || gotV3[name] == nil {
					t.Errorf("schemas of %s, -kube-apiserver +Pinnace:\n%s", name, diff)
				}
			}
		}
		s.compareKubectl(t, "explain", k.plural+".spec", "--recursive")
		s.compareKubectl(t, "api-resources", "--api-group="+k.group, "--output=name")
	}
	// The second apply needs a patch type that the server accepts.
	s.compareKubectl(t, "apply", "--filename=testdata/widgets.yaml")
	s.compareKubectl(t, "patch", "wd", "full", "--type=merge", `--patch={"spec":{"interval":"2m"}}`)
	s.compareKubectl(t, "apply", "--filename=testdata/widgets.yaml")
	s.compareKubectl(t, "get", "toys", "--output=wide")
}

func (s *servers) compareKubectl(t *testing.T, args ...string) {
	t.Helper()
	run := func(on server) string {
		output, err := exec.CommandContext(t.Context(), s.kubectl, append([]string{"--kubeconfig=" + on.kubeconfig, "--cache-dir=" + t.TempDir()}, args...)...).CombinedOutput()
		if err != nil {
			t.Fatalf("kubectl %q: %v\n%s", args, err, output)
		}
		return string(output)
	}
	if diff := cmp.Diff(run(s.oracle), run(s.pinnace)); diff != "" {
		t.Errorf("kubectl %q, -kube-apiserver +Pinnace:\n%s", args, diff)
	}
}

// testRequests covers the mistakes that mutations of spec and status do not make.
func (s *servers) testRequests(t *testing.T, example object) {
	widget, collection, item := widgets.named(example, "v1", "requests"), widgets.path("v1"), widgets.path("v1", "requests")
	s.expect(t, http.StatusCreated, request{method: http.MethodPost, path: collection, query: "dryRun=All", body: widget})
	s.expect(t, http.StatusNotFound, request{method: http.MethodPut, path: item, body: widget})
	s.expect(t, http.StatusCreated, request{method: http.MethodPost, path: collection, body: widget})
	s.expect(t, http.StatusConflict, request{method: http.MethodPost, path: collection, body: widget})
	s.expect(t, http.StatusUnprocessableEntity, request{method: http.MethodPut, path: item, body: widget})
	s.expect(t, http.StatusUnprocessableEntity, request{method: http.MethodPut, path: item + "/status", body: widget})
	const header = `"apiVersion":"toys.example.com/v1","kind":"Widget"`
	for _, body := range []string{
		`{` + header + `,"metadata":{"name":"Not_Valid"},"spec":{"color":"red"}}`,
		`{` + header + `,"metadata":{"name":"a","unknown":1,"finalizers":["plain"]},"spec":{"color":"red","color":"green"}}`,
		`{` + header + `,"metadata":{"name":"b","labels":{"a":1}},"spec":{"color":"red"}}`,
		`{` + header + `,"metadata":{"name":"c","namespace":"other"},"spec":{"color":"red"}}`,
		`{` + header + `,"metadata":{"name":"d"},"spec":{"color":"red"},"status":"wrong"}`,
		`{` + header + `,"metadata":{"name":"e"},"spec":{"color":"red","limits":{"cpu":2.0}}}`,
		`{` + header + `,"spec":{"color":"red"}}`,
		`{"metadata":{"name":"h"},"spec":{"color":"red"}}`,
		`[]`, `{`,
	} {
		for _, validation := range []string{"Strict", "Warn"} {
			t.Run(validation, func(t *testing.T) {
				s.compare(t, request{method: http.MethodPost, path: collection, query: "dryRun=All&fieldValidation=" + validation, body: body})
			})
		}
	}
	for _, patch := range []string{`{"metadata":{"generation":9}}`, `{"metadata":{"finalizers":["example.com/wait"]}}`} {
		s.compare(t, request{method: http.MethodPatch, path: item, contentType: mergePatch, body: patch})
	}
	s.expect(t, http.StatusOK, request{method: http.MethodDelete, path: item})
	s.compareStored(t, widgets, "requests")
	s.expect(t, http.StatusOK, request{method: http.MethodPatch, path: item, contentType: mergePatch, body: `{"metadata":{"finalizers":null}}`})
	s.expect(t, http.StatusNotFound, request{path: item})
}

func (s *servers) testScale(t *testing.T, example object) {
	item := widgets.path("v1", "scaled")
	s.expect(t, http.StatusCreated, request{method: http.MethodPatch, path: item, query: "fieldManager=a", contentType: applyPatch, body: widgets.named(example, "v1", "scaled")})
	s.expect(t, http.StatusOK, request{method: http.MethodPatch, path: item + "/status", contentType: mergePatch, body: object{"status": parse(t, []byte(widgets.status))}})
	s.expect(t, http.StatusOK, request{path: item + "/scale"})
	scale := func(replicas int) string {
		return fmt.Sprintf(`{"apiVersion":"autoscaling/v1","kind":"Scale","metadata":{"name":"scaled"},"spec":{"replicas":%d}}`, replicas)
	}
	for _, step := range []struct {
		code int
		request
	}{
		{http.StatusConflict, request{method: http.MethodPatch, query: "fieldManager=b", contentType: applyPatch, body: scale(4)}},
		{http.StatusOK, request{method: http.MethodPut, body: scale(0)}},
		{http.StatusUnprocessableEntity, request{method: http.MethodPut, body: scale(11)}},
		{http.StatusUnprocessableEntity, request{method: http.MethodPut, body: scale(-1)}},
		{http.StatusBadRequest, request{method: http.MethodPut, body: scale(-1 << 31)}},
		{http.StatusOK, request{method: http.MethodPatch, contentType: mergePatch, body: `{"spec":{"replicas":2}}`}},
	} {
		step.path = item + "/scale"
		s.expect(t, step.code, step.request)
		s.compareStored(t, widgets, "scaled")
	}
}

// testRatcheting stores the invalid examples, as an older schema would have, and then changes them.
func (s *servers) testRatcheting(t *testing.T, invalid []object) {
	accepted := 0
	for i, example := range invalid {
		name := fmt.Sprint("old-", i)
		stored := routes.named(example, "v1", name)
		stored["metadata"] = object{"name": name, "namespace": "default", "uid": name, "creationTimestamp": "2026-01-01T00:00:00Z"}
		for _, on := range []server{s.oracle, s.pinnace} {
			_, err := s.etcd.Put(t.Context(), on.key(routes, name), string(encode(t, stored)))
			require.NoError(t, err)
		}
		s.expect(t, http.StatusOK, request{path: routes.path("v1beta1", name)})
		for _, patch := range []string{`{"metadata":{"labels":{"a":"b"}}}`, `{"spec":{"parentRefs":[{"name":"other"}]}}`, `{"spec":{"hostnames":["-"]}}`} {
			if s.compare(t, request{method: http.MethodPatch, path: routes.path("v1", name), contentType: mergePatch, body: patch}).Code == http.StatusOK {
				accepted++
			}
		}
		s.compareStored(t, routes, name)
	}
	if accepted < len(invalid) {
		t.Errorf("only %d changes of %d invalid objects were accepted", accepted, len(invalid))
	}
}

func (s *servers) testMutations(t *testing.T, k kind, valid, others []object) {
	const writesPerObject = 10
	status, codes := parse(t, []byte(k.status)), map[int]int{}
	seen := valuesByName(append(append([]object{{"status": status}}, valid...), others...))
	for i := range *writes / writesPerObject {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			m, name := mutator{rand.New(rand.NewPCG(*seed, uint64(i))), seen}, fmt.Sprint("mutated-", i)
			example := k.named(valid[i%len(valid)], "v1", name)
			// An object has either a status or several versions; see testDifferences.
			k := k
			if i%3 > 0 {
				example["status"], k.versions = status, []string{pick(m, k.versions...)}
			}
			first := pick(m, k.versions...)
			example = k.named(example, first, name)
			if m.IntN(2) == 0 {
				s.expect(t, http.StatusCreated, request{method: http.MethodPost, path: k.path(first), body: example})
			} else {
				s.expect(t, http.StatusCreated, request{method: http.MethodPatch, path: k.path(first, name), query: "fieldManager=a", contentType: applyPatch, body: example})
			}
			for range writesPerObject {
				codes[s.compare(t, m.write(t, k, example, name)).Code]++
				s.compareStored(t, k, name)
			}
			s.expect(t, http.StatusOK, request{path: k.path(pick(m, k.versions...), name), accept: pick(m, "", asTable)})
		})
	}
	t.Logf("responses by status code: %v", codes)
	if !t.Failed() && (codes[http.StatusOK] < *writes/10 || codes[http.StatusUnprocessableEntity] < *writes/10) {
		t.Errorf("the mutations must give both valid and invalid objects, got the status codes %v", codes)
	}
}

// write returns a random write of a mutated example.
func (m mutator) write(t *testing.T, k kind, example object, name string) request {
	version, field := pick(m, k.versions...), pick(m, "spec", "spec", "spec", "status")
	if example["status"] == nil {
		field = "spec"
	}
	original := k.named(example, version, name)
	changed := m.mutate(original, field)
	r := request{method: http.MethodPatch, path: k.path(version, name), body: changed}
	r.query = "fieldManager=" + pick(m, "a", "b") + "&fieldValidation=" + pick(m, "Ignore", "Warn", "Warn", "Strict")
	if field == "status" && m.IntN(4) > 0 {
		r.path += "/status"
	}
	switch m.IntN(6) {
	case 0:
		r.method, r.path, r.query, r.body = http.MethodPost, k.path(version), r.query+"&dryRun=All", k.named(changed, version, "new")
	case 1:
		r.method, r.current = http.MethodPut, true
	case 2:
		patch, err := jsonpatch.CreateMergePatch(encode(t, original), encode(t, changed))
		require.NoError(t, err)
		r.contentType, r.body = mergePatch, string(patch)
	case 3:
		r.contentType, r.body = jsonPatch, []any{object{"op": "add", "path": "/" + field, "value": changed[field]}}
	default:
		r.contentType, r.query = applyPatch, r.query+pick(m, "", "&force=true")
	}
	return r
}
