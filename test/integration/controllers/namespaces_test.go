// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
)

// report holds the expected conditions of a terminating namespace, by type. Omitted conditions must be as in good.
type report map[string]string

const (
	contentRemains   = "NamespaceContentRemaining"
	finalizersRemain = "NamespaceFinalizersRemaining"
)

// good holds the conditions of an empty namespace.
func good() report {
	return report{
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
		prepare act
		// says holds the expected conditions while the deletion is blocked, or nil if it is not. free is called after they are
		// checked.
		says report
		free act
	}{
		"an empty one goes": {},
		"what is in one goes with it": {
			members: []member{{name: "a", kind: daemonSet}, {name: "b", owners: []owner{{name: "a", blocks: true}}}, {name: "c", finalizers: []string{metav1.FinalizerOrphanDependents}}},
		},
		"objects that are held are counted, and awaited": {
			members: []member{{name: "a", kind: daemonSet, finalizers: held()}, {name: "b", finalizers: append(held(), "example.com/another")}, {name: "c"}},
			says: report{
				contentRemains:   "True SomeResourcesRemain: Some resources are remaining: controllerrevisions.apps has 1 resource instances, daemonsets.apps has 1 resource instances",
				finalizersRemain: "True SomeFinalizersRemain: Some content in the namespace has finalizers remaining: example.com/another in 1 resource instances, example.com/held in 2 resource instances",
			},
			free: func(f *family) { free("a")(f); free("b")(f) },
		},
		"an owner that waits for a dependent waits no longer": {
			members: []member{{name: "a", kind: daemonSet}, {name: "b", owners: []owner{{name: "a", blocks: true}}, finalizers: held()}},
			prepare: func(f *family) { f.settle(); remove("a", foreground)(f) },
			says: report{
				contentRemains:   "True SomeResourcesRemain: Some resources are remaining: controllerrevisions.apps has 1 resource instances",
				finalizersRemain: "True SomeFinalizersRemain: Some content in the namespace has finalizers remaining: example.com/held in 1 resource instances",
			},
			free: free("b"),
		},
		"one with a finalizer of somebody else is emptied, and stays": {
			members: []member{{name: "a"}},
			prepare: finalize("kubernetes", "example.com/mine"),
			says:    report{"finalizers": "example.com/mine"},
			free:    finalize(),
		},
	} {
		t.Run(name, func(t *testing.T) {
			onEach(t, func(t *testing.T, config *rest.Config) {
				f := newFamily(t, config, append(test.members, member{name: "elsewhere", elsewhere: true})...)
				if test.prepare != nil {
					test.prepare(f)
				}
				if err := namespaces(f.client).Delete(t.Context(), f.here, metav1.DeleteOptions{}); err != nil {
					t.Fatal(err)
				}
				if test.says != nil {
					f.wantReport(test.says)
					f.wantClosed()
					test.free(f)
				}
				f.wantGone()
				want := map[string]string{"elsewhere": "there"}
				for _, m := range test.members {
					want[m.name] = "gone"
				}
				if diff := cmp.Diff(want, f.fates()); diff != "" {
					t.Errorf("fates (-want +got):\n%s", diff)
				}
			})
		})
	}
}

// The controller does not empty a namespace whose finalizer a user has removed.
func TestNamespacesWithoutFinalizers(t *testing.T) {
	onEach(t, func(t *testing.T, config *rest.Config) {
		f, later := newFamily(t, config, member{name: "a"}), newFamily(t, config)
		finalize()(f)
		for _, deleted := range []*family{f, later} {
			if err := namespaces(f.client).Delete(t.Context(), deleted.here, metav1.DeleteOptions{}); err != nil {
				t.Fatal(err)
			}
		}
		later.wantGone()
		if diff := cmp.Diff(map[string]string{"a": "there"}, f.fates()); diff != "" {
			t.Errorf("fates (-want +got):\n%s", diff)
		}
	})
}

// finalize replaces spec.finalizers of the graph's namespace.
func finalize(finalizers ...string) act {
	return func(f *family) {
		f.Helper()
		eventually(f.T, func() string {
			namespace := f.namespace()
			if err := unstructured.SetNestedStringSlice(namespace.Object, finalizers, "spec", "finalizers"); err != nil {
				f.Fatal(err)
			}
			_, err := namespaces(f.client).Update(f.Context(), namespace, metav1.UpdateOptions{}, "finalize")
			if apierrors.IsConflict(err) {
				return err.Error()
			}
			if err != nil {
				f.Fatal(err)
			}
			return ""
		})
	}
}

func (f *family) namespace() *unstructured.Unstructured {
	f.Helper()
	namespace, err := namespaces(f.client).Get(f.Context(), f.here, metav1.GetOptions{})
	if err != nil {
		f.Fatal(err)
	}
	return namespace
}

// wantReport waits until the graph's namespace has the expected conditions.
func (f *family) wantReport(says report) {
	f.Helper()
	want := good()
	want["finalizers"] = "kubernetes"
	for condition, text := range says {
		want[condition] = text
	}
	eventually(f.T, func() string {
		namespace, got := f.namespace(), report{}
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

// wantClosed checks that the graph's namespace rejects new objects.
func (f *family) wantClosed() {
	f.Helper()
	object := body(f.T, revision)
	object.SetName("late")
	_, err := f.resource(member{}).Create(f.Context(), object, metav1.CreateOptions{})
	if !apierrors.HasStatusCause(err, "NamespaceTerminating") {
		f.Errorf("an object for a deleted namespace: %v", err)
	}
}

// wantGone waits until the graph's namespace is gone.
func (f *family) wantGone() {
	f.Helper()
	eventually(f.T, func() string {
		namespace, err := namespaces(f.client).Get(f.Context(), f.here, metav1.GetOptions{})
		if apierrors.IsNotFound(err) {
			return ""
		}
		if err != nil {
			f.Fatal(err)
		}
		text, _ := namespace.MarshalJSON()
		return "still there: " + string(text)
	})
}
