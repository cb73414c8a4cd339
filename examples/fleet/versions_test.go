// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	fleetv1 "example.com/fleet/pkg/apis/fleet/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/pinnace-io/pinnace/cmd/pinnace/app"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const alphaWarning = "fleet.example.com/v1alpha1 Ship is deprecated; use fleet.example.com/v1 Ship"

// release returns server options with the given API versions. The controller is disabled, so that only the test writes objects.
func release(storage string, versions ...resource.Version) app.Options {
	o := serverOptions()
	o.Controllers = nil
	o.Groups[0].StorageVersion, o.Groups[0].Versions = storage, versions
	return o
}

// TestVersionLifecycle follows docs/extending/api-versions.md. Each step restarts the server with the previous step's data.
func TestVersionLifecycle(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	v1, alpha := resource.Version{Name: "v1"}, resource.Version{Name: "v1alpha1"}
	// migrate sends an empty patch. The server rewrites the object only if it is not yet stored in the storage version.
	migrate := func(t *testing.T, s *testServer) (rewritten bool) {
		before := s.get(t, "v1", "vega").GetResourceVersion()
		return s.patch(t, "v1", "vega", types.MergePatchType, "{}").GetResourceVersion() != before
	}
	checkConflict := func(t *testing.T, s *testServer) {
		if _, err := s.tryApply(t, "v1", "vega", "Riga"); !apierrors.IsConflict(err) {
			t.Errorf("applying a field that a v1alpha1 manager owns: got %v, want a conflict", err)
		}
	}

	t.Run("store v1alpha1", func(t *testing.T) {
		s := newTestServer(t, &envtest.Environment{DataDir: dir, Extension: release("v1alpha1", alpha, v1)})
		s.checkVersions(t, "v1alpha1", "v1")
		s.apply(t, "v1alpha1", "vega", "Oslo")
		checkEqual(t, "rewritten", false, migrate(t, s))
		checkConflict(t, s)
	})
	t.Run("store v1", func(t *testing.T) {
		log := filepath.Join(t.TempDir(), "audit.log")
		alpha.Deprecated = true
		s := newTestServer(t, &envtest.Environment{DataDir: dir, Extension: release("v1", v1, alpha), Args: []string{"--audit-log-path=" + log}})
		s.checkVersions(t, "v1", "v1alpha1")
		for version, want := range map[string][]string{"v1": nil, "v1alpha1": {alphaWarning}} {
			checkShip(t, s.get(t, version, "vega"), version, "Oslo")
			checkEqual(t, "warnings of get", want, s.takeWarnings())
			checkShip(t, nextShip(t, s.watch(t, version, "vega", "")), version, "Oslo")
			checkEqual(t, "warnings of watch", want, s.takeWarnings())
		}
		checkEqual(t, "rewritten by the first migration", true, migrate(t, s))
		checkEqual(t, "rewritten by the second migration", false, migrate(t, s))
		s.apply(t, "v1alpha1", "vega", "Oslo")
		pollUntil(t, "the audit log shows the deprecated request", func() bool {
			events, err := os.ReadFile(log)
			return err == nil && strings.Contains(string(events), `"k8s.io/deprecated":"true"`)
		})
	})
	t.Run("stop serving v1alpha1", func(t *testing.T) {
		alpha.Unserved = true
		s := newTestServer(t, &envtest.Environment{DataDir: dir, Extension: release("v1", v1, alpha)})
		s.checkVersions(t, "v1")
		if _, err := s.ships("v1alpha1").List(t.Context(), metav1.ListOptions{}); !apierrors.IsNotFound(err) {
			t.Errorf("listing v1alpha1: got %v, want NotFound", err)
		}
		checkConflict(t, s)
	})
	t.Run("remove v1alpha1", func(t *testing.T) {
		o := release("v1", v1)
		o.Groups[0].Install = func(scheme *runtime.Scheme, gv schema.GroupVersion) error {
			scheme.AddKnownTypes(schema.GroupVersion{Group: gv.Group, Version: runtime.APIVersionInternal}, &fleetv1.Ship{}, &fleetv1.ShipList{})
			return fleetv1.Install(scheme)
		}
		s := newTestServer(t, &envtest.Environment{DataDir: dir, Extension: o})
		checkShip(t, s.get(t, "v1", "vega"), "v1", "Oslo")
		ship := s.apply(t, "v1", "vega", "Riga")
		checkShip(t, ship, "v1", "Riga")
		checkEqual(t, "managedFields entries", 1, len(ship.GetManagedFields()))
	})
}

func TestStoredAsV1alpha1(t *testing.T) {
	t.Parallel()
	// Neither version is deprecated here, so watches of both versions use the optimized watch handler.
	s := newTestServer(t, &envtest.Environment{Extension: release("v1alpha1", resource.Version{Name: "v1"}, resource.Version{Name: "v1alpha1"})})
	t.Run("list and watch", s.testListAndWatch)
	t.Run("writes", s.testWrites)
	t.Run("server-side apply", s.testApply)
	t.Run("OpenAPI", s.testOpenAPI)
	t.Run("garbage collection", s.testGarbageCollection)
	t.Run("namespace deletion", s.testNamespaceDeletion)
}

func (s *testServer) watch(t *testing.T, version, name, after string) watch.Interface {
	t.Helper()
	w, err := s.ships(version).Watch(t.Context(), metav1.ListOptions{FieldSelector: "metadata.name=" + name, ResourceVersion: after, TimeoutSeconds: new(int64(120))})
	noError(t, err)
	t.Cleanup(w.Stop)
	return w
}

func nextShip(t *testing.T, w watch.Interface) *unstructured.Unstructured {
	t.Helper()
	event := <-w.ResultChan()
	ship, ok := event.Object.(*unstructured.Unstructured)
	if !ok {
		t.Fatalf("got event %v, want a Ship", event)
	}
	return ship
}

// testListAndWatch alternates API versions, to check that the encoding cache and shared watches never mix the versions.
func (s *testServer) testListAndWatch(t *testing.T) {
	created := s.apply(t, "v1", "watched", "Oslo")
	versions := []string{"v1", "v1alpha1", "v1", "v1alpha1", "v1"}
	var watches []watch.Interface
	for _, version := range versions {
		list, err := s.ships(version).List(t.Context(), metav1.ListOptions{FieldSelector: "metadata.name=watched"})
		noError(t, err)
		checkShip(t, &list.Items[0], version, "Oslo")
		checkShip(t, nextShip(t, s.watch(t, version, "watched", "")), version, "Oslo")
		watches = append(watches, s.watch(t, version, "watched", created.GetResourceVersion()))
	}
	s.apply(t, "v1", "watched", "Riga")
	noError(t, s.ships("v1").Delete(t.Context(), "watched", metav1.DeleteOptions{}))
	for i, w := range watches {
		checkShip(t, nextShip(t, w), versions[i], "Riga") // modified
		checkShip(t, nextShip(t, w), versions[i], "Riga") // deleted
	}
}

func (s *testServer) testWrites(t *testing.T) {
	for version, field := range portField {
		name := "written-" + version
		ship, err := s.ships(version).Create(t.Context(), untypedShip(version, name, "Oslo"), metav1.CreateOptions{FieldValidation: "Strict"})
		noError(t, err)
		unchanged, err := s.ships(version).Update(t.Context(), ship, metav1.UpdateOptions{})
		noError(t, err)
		checkEqual(t, "result of a no-op update", ship, unchanged)

		checkShip(t, s.patch(t, version, name, types.MergePatchType, `{"spec":{"`+field+`":"Riga"}}`), version, "Riga")
		checkShip(t, s.patch(t, version, name, types.StrategicMergePatchType, `{"spec":{"`+field+`":"Kiel"}}`), version, "Kiel")
		checkShip(t, s.patch(t, version, name, types.JSONPatchType, `[{"op":"replace","path":"/spec/`+field+`","value":"Cork"}]`), version, "Cork")

		scale := s.patch(t, version, name, types.MergePatchType, `{"spec":{"replicas":3}}`, "scale")
		checkEqual(t, "apiVersion of the scale", "autoscaling/v1", scale.GetAPIVersion())
		checkEqual(t, "spec", "map[crew:3 port:Cork]", fmt.Sprint(s.get(t, "v1", name).Object["spec"]))
	}
}

func (s *testServer) testApply(t *testing.T) {
	for version, other := range map[string]string{"v1": "v1alpha1", "v1alpha1": "v1"} {
		name := "applied-" + version
		ship := untypedShip(version, name, "Oslo")
		ship.Object["status"] = map[string]any{"position": "ignored"}
		ship, err := s.ships(version).Apply(t.Context(), name, ship, metav1.ApplyOptions{FieldManager: version})
		noError(t, err)
		checkEqual(t, "owned fields", `{"f:spec":{"f:`+portField[version]+`":{}}}`, ship.GetManagedFields()[0].FieldsV1.String())

		if _, err := s.tryApply(t, other, name, "Riga"); !apierrors.IsConflict(err) {
			t.Errorf("applying %s over %s: got %v, want a conflict", other, version, err)
		}
		ship, err = s.ships(other).Apply(t.Context(), name, untypedShip(other, name, "Riga"), metav1.ApplyOptions{FieldManager: other, Force: true})
		noError(t, err)
		checkShip(t, ship, other, "Riga")
		checkEqual(t, "managedFields entries", 1, len(ship.GetManagedFields()))
	}
}

func (s *testServer) testOpenAPI(t *testing.T) {
	for version, field := range portField {
		for _, path := range []string{"/openapi/v2", "/openapi/v3/apis/" + fleetGroup + "/" + version} {
			document, err := s.kube.Discovery().RESTClient().Get().AbsPath(path).DoRaw(t.Context())
			noError(t, err)
			for _, want := range []string{`"title":"fleet"`, `"` + field + `":{`, `[{"group":"fleet.example.com","kind":"Ship","version":"` + version + `"}]`} {
				if !strings.Contains(string(document), want) {
					t.Errorf("%s does not contain %s", path, want)
				}
			}
		}
	}
}

// testGarbageCollection uses owner references to v1alpha1, a version that the garbage collector does not watch.
func (s *testServer) testGarbageCollection(t *testing.T) {
	gone := func(name string) bool {
		_, err := s.ships("v1").Get(t.Context(), name, metav1.GetOptions{})
		return apierrors.IsNotFound(err)
	}
	for _, policy := range []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground, metav1.DeletePropagationOrphan} {
		owner := s.apply(t, "v1alpha1", "owner", "Oslo")
		tender := untypedShip("v1", "tender", "Oslo")
		tender.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(owner, owner.GroupVersionKind())})
		_, err := s.ships("v1").Create(t.Context(), tender, metav1.CreateOptions{})
		noError(t, err)
		noError(t, s.ships("v1").Delete(t.Context(), "owner", metav1.DeleteOptions{PropagationPolicy: &policy}))
		pollUntil(t, "the owner is gone", func() bool { return gone("owner") })
		if policy == metav1.DeletePropagationOrphan {
			checkEqual(t, "owners of the orphan", 0, len(s.get(t, "v1", "tender").GetOwnerReferences()))
		} else {
			pollUntil(t, "the dependent is gone", func() bool { return gone("tender") })
		}
	}
}

func (s *testServer) testNamespaceDeletion(t *testing.T) {
	namespaces, ships := s.kube.CoreV1().Namespaces(), s.shipsIn("v1alpha1", "baltic")
	_, err := namespaces.Create(t.Context(), &corev1.Namespace{Name: "baltic"}, metav1.CreateOptions{})
	noError(t, err)
	_, err = ships.Create(t.Context(), untypedShip("v1alpha1", "vega", "Riga"), metav1.CreateOptions{})
	noError(t, err)
	noError(t, namespaces.Delete(t.Context(), "baltic", metav1.DeleteOptions{}))
	pollUntil(t, "the namespace is gone", func() bool {
		_, err := namespaces.Get(t.Context(), "baltic", metav1.GetOptions{})
		return apierrors.IsNotFound(err)
	})
	left, err := ships.List(t.Context(), metav1.ListOptions{})
	noError(t, err)
	checkEqual(t, "remaining ships", 0, len(left.Items))
}
