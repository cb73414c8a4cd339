// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const fleetGroup = "fleet.example.com"

// portField maps each version to its name for the port field, the only field that differs between versions.
var portField = map[string]string{"v1": "port", "v1alpha1": "destination"}

type testServer struct {
	*envtest.Environment
	kube    kubernetes.Interface
	dynamic dynamic.Interface

	mu       sync.Mutex
	warnings []string
}

func newTestServer(t *testing.T, env *envtest.Environment) *testServer {
	t.Helper()
	config, err := env.Start(t.Context())
	noError(t, err)
	t.Cleanup(func() { noError(t, env.Stop(context.WithoutCancel(t.Context()))) })
	s := &testServer{Environment: env}
	config = rest.CopyConfig(config)
	config.WarningHandler = s
	s.kube, s.dynamic = kubernetes.NewForConfigOrDie(config), dynamic.NewForConfigOrDie(config)
	return s
}

// HandleWarningHeader implements rest.WarningHandler.
func (s *testServer) HandleWarningHeader(_ int, _, text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.warnings = append(s.warnings, text)
}

func (s *testServer) takeWarnings() (warnings []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	warnings, s.warnings = s.warnings, nil
	return warnings
}

func (s *testServer) shipsIn(version, namespace string) dynamic.ResourceInterface {
	return s.dynamic.Resource(schema.GroupVersionResource{Group: fleetGroup, Version: version, Resource: "ships"}).Namespace(namespace)
}

func (s *testServer) ships(version string) dynamic.ResourceInterface {
	return s.shipsIn(version, "default")
}

func untypedShip(version, name, port string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": fleetGroup + "/" + version, "kind": "Ship",
		"metadata": map[string]any{"name": name}, "spec": map[string]any{portField[version]: port},
	}}
}

// tryApply applies a Ship with server-side apply. It uses the API version as the field manager name.
func (s *testServer) tryApply(t *testing.T, version, name, port string) (*unstructured.Unstructured, error) {
	return s.ships(version).Apply(t.Context(), name, untypedShip(version, name, port), metav1.ApplyOptions{FieldManager: version})
}

func (s *testServer) apply(t *testing.T, version, name, port string) *unstructured.Unstructured {
	t.Helper()
	ship, err := s.tryApply(t, version, name, port)
	noError(t, err)
	return ship
}

func (s *testServer) get(t *testing.T, version, name string) *unstructured.Unstructured {
	t.Helper()
	ship, err := s.ships(version).Get(t.Context(), name, metav1.GetOptions{})
	noError(t, err)
	return ship
}

func (s *testServer) patch(t *testing.T, version, name string, kind types.PatchType, patch string, subresource ...string) *unstructured.Unstructured {
	t.Helper()
	result, err := s.ships(version).Patch(t.Context(), name, kind, []byte(patch), metav1.PatchOptions{}, subresource...)
	noError(t, err)
	return result
}

func (s *testServer) checkVersions(t *testing.T, want ...string) {
	t.Helper()
	all, err := s.kube.Discovery().ServerGroups()
	noError(t, err)
	var aggregated, legacy metav1.APIGroup
	for _, group := range all.Groups {
		if group.Name == fleetGroup {
			aggregated = group
		}
	}
	body, err := s.kube.Discovery().RESTClient().Get().AbsPath("/apis", fleetGroup).DoRaw(t.Context())
	noError(t, err)
	noError(t, json.Unmarshal(body, &legacy))
	for _, group := range []metav1.APIGroup{aggregated, legacy} {
		var got []string
		for _, version := range group.Versions {
			got = append(got, version.Version)
		}
		checkEqual(t, "versions", want, got)
		checkEqual(t, "preferred version", want[0], group.PreferredVersion.Version)
	}
}

func (s *testServer) waitForReconcile(t *testing.T, name string) {
	t.Helper()
	pollUntil(t, "the controller has reconciled "+name, func() bool {
		ship := s.get(t, "v1", name)
		observed, _, _ := unstructured.NestedInt64(ship.Object, "status", "observedGeneration")
		return observed == ship.GetGeneration()
	})
}

func checkShip(t *testing.T, ship *unstructured.Unstructured, version, port string) {
	t.Helper()
	checkEqual(t, "apiVersion", fleetGroup+"/"+version, ship.GetAPIVersion())
	checkEqual(t, "spec", fmt.Sprintf("map[crew:1 %s:%s]", portField[version], port), fmt.Sprint(ship.Object["spec"]))
}

func checkEqual[T any](t *testing.T, what string, want, got T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func pollUntil(t *testing.T, what string, done func() bool) {
	t.Helper()
	err := wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, 2*time.Minute, true, func(context.Context) (bool, error) { return done(), nil })
	if err != nil {
		t.Fatalf("waiting until %s: %v", what, err)
	}
}
