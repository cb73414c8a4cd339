// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// namespaceConditions holds the expected conditions of a terminating namespace, by type. Omitted conditions must match
// emptyNamespaceConditions.
type namespaceConditions map[string]string

const (
	contentRemains   = "NamespaceContentRemaining"
	finalizersRemain = "NamespaceFinalizersRemaining"
)

func emptyNamespaceConditions() namespaceConditions {
	return namespaceConditions{
		"NamespaceDeletionDiscoveryFailure":           "False ResourcesDiscovered: All resources successfully discovered",
		"NamespaceDeletionGroupVersionParsingFailure": "False ParsedGroupVersions: All legacy kube types successfully parsed",
		"NamespaceDeletionContentFailure":             "False ContentDeleted: All content successfully deleted, may be waiting on finalization",
		contentRemains:                                "False ContentRemoved: All content successfully removed",
		finalizersRemain:                              "False ContentHasNoFinalizers: All content-preserving finalizers finished",
	}
}

func TestNamespacesAreDeleted(t *testing.T) {
	for name, test := range map[string]struct {
		members []member
		// prepare runs before the deletion.
		prepare action
		// wantConditions holds the expected conditions while the deletion is blocked, or nil if nothing blocks it. removeFinalizers
		// runs after the conditions are checked.
		wantConditions   namespaceConditions
		removeFinalizers action
	}{
		"an empty namespace is deleted": {},
		"its contents are deleted": {
			members: []member{{name: "a", kind: daemonSet}, {name: "b", owners: []owner{{name: "a", blocks: true}}}, {name: "c", finalizers: []string{metav1.FinalizerOrphanDependents}}},
		},
		"objects with finalizers are counted and block the deletion": {
			members: []member{{name: "a", kind: daemonSet, finalizers: blockingFinalizer()}, {name: "b", finalizers: append(blockingFinalizer(), "example.com/another")}, {name: "c"}},
			wantConditions: namespaceConditions{
				contentRemains:   "True SomeResourcesRemain: Some resources are remaining: controllerrevisions.apps has 1 resource instances, daemonsets.apps has 1 resource instances",
				finalizersRemain: "True SomeFinalizersRemain: Some content in the namespace has finalizers remaining: example.com/another in 1 resource instances, example.com/held in 2 resource instances",
			},
			removeFinalizers: func(f *graph) { removeFinalizers("a")(f); removeFinalizers("b")(f) },
		},
		"a foreground deletion in the namespace completes": {
			members: []member{{name: "a", kind: daemonSet}, {name: "b", owners: []owner{{name: "a", blocks: true}}, finalizers: blockingFinalizer()}},
			prepare: func(f *graph) { f.settle(); remove("a", foreground)(f) },
			wantConditions: namespaceConditions{
				contentRemains:   "True SomeResourcesRemain: Some resources are remaining: controllerrevisions.apps has 1 resource instances",
				finalizersRemain: "True SomeFinalizersRemain: Some content in the namespace has finalizers remaining: example.com/held in 1 resource instances",
			},
			removeFinalizers: removeFinalizers("b"),
		},
		"a namespace with a third-party finalizer is emptied but remains": {
			members:          []member{{name: "a"}},
			prepare:          finalize("kubernetes", "example.com/mine"),
			wantConditions:   namespaceConditions{"finalizers": "example.com/mine"},
			removeFinalizers: finalize(),
		},
	} {
		t.Run(name, func(t *testing.T) {
			onEach(t, func(t *testing.T, config *rest.Config) {
				f := newGraph(t, config, append(test.members, member{name: "elsewhere", inOtherNamespace: true})...)
				if test.prepare != nil {
					test.prepare(f)
				}
				require.NoError(t, namespaces(f.client).Delete(t.Context(), f.here, metav1.DeleteOptions{}))
				if test.wantConditions != nil {
					f.wantNamespaceConditions(test.wantConditions)
					f.wantClosed()
					test.removeFinalizers(f)
				}
				f.wantGone()
				want := map[string]string{"elsewhere": "present"}
				for _, m := range test.members {
					want[m.name] = "gone"
				}
				if diff := cmp.Diff(want, f.states()); diff != "" {
					t.Errorf("states (-want +got):\n%s", diff)
				}
			})
		})
	}
}

// If a user removes a namespace's finalizer, the namespace controller does not delete the objects in it.
func TestNamespacesWithoutFinalizers(t *testing.T) {
	onEach(t, func(t *testing.T, config *rest.Config) {
		f, later := newGraph(t, config, member{name: "a"}), newGraph(t, config)
		finalize()(f)
		for _, deleted := range []*graph{f, later} {
			require.NoError(t, namespaces(f.client).Delete(t.Context(), deleted.here, metav1.DeleteOptions{}))
		}
		later.wantGone()
		if diff := cmp.Diff(map[string]string{"a": "present"}, f.states()); diff != "" {
			t.Errorf("states (-want +got):\n%s", diff)
		}
	})
}

func finalize(finalizers ...string) action {
	return func(f *graph) {
		f.Helper()
		require.Poll(f.T, func() string {
			namespace := f.namespace()
			require.NoError(f, unstructured.SetNestedStringSlice(namespace.Object, finalizers, "spec", "finalizers"))
			_, err := namespaces(f.client).Update(f.Context(), namespace, metav1.UpdateOptions{}, "finalize")
			if apierrors.IsConflict(err) {
				return err.Error()
			}
			require.NoError(f, err)
			return ""
		})
	}
}

func (g *graph) namespace() *unstructured.Unstructured {
	g.Helper()
	namespace, err := namespaces(g.client).Get(g.Context(), g.here, metav1.GetOptions{})
	require.NoError(g, err)
	return namespace
}

func (g *graph) wantNamespaceConditions(wantConditions namespaceConditions) {
	g.Helper()
	want := emptyNamespaceConditions()
	want["finalizers"] = "kubernetes"
	maps.Copy(want, wantConditions)
	require.Poll(g.T, func() string {
		namespace, got := g.namespace(), namespaceConditions{}
		finalizers, _, _ := unstructured.NestedStringSlice(namespace.Object, "spec", "finalizers")
		got["finalizers"] = strings.Join(finalizers, " ")
		conditions, _, _ := unstructured.NestedSlice(namespace.Object, "status", "conditions")
		for _, entry := range conditions {
			if c, ok := entry.(map[string]any); ok && c["lastTransitionTime"] != nil {
				got[c["type"].(string)] = c["status"].(string) + " " + c["reason"].(string) + ": " + c["message"].(string)
			}
		}
		return cmp.Diff(want, got)
	})
}

func (g *graph) wantClosed() {
	g.Helper()
	object := body(g.T, revision)
	object.SetName("late")
	_, err := g.resource(member{}).Create(g.Context(), object, metav1.CreateOptions{})
	if !apierrors.HasStatusCause(err, "NamespaceTerminating") {
		g.Errorf("creating an object in a terminating namespace: %v", err)
	}
}

func (g *graph) wantGone() {
	g.Helper()
	require.Poll(g.T, func() string {
		namespace, err := namespaces(g.client).Get(g.Context(), g.here, metav1.GetOptions{})
		if apierrors.IsNotFound(err) {
			return ""
		}
		require.NoError(g, err)
		text, _ := namespace.MarshalJSON()
		return "still exists: " + string(text)
	})
}
