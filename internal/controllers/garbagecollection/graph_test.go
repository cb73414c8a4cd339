// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// thing returns an object in the namespace "here" whose UID equals its name. Its owners have the same kind. If an owner's name is
// prefixed with "!", the owner reference has the correct UID but a wrong name.
func thing(name string, finalizer string, owners ...string) *metav1.PartialObjectMetadata {
	out := &metav1.PartialObjectMetadata{Namespace: "here", Name: name, UID: types.UID(name)}
	if finalizer != "" {
		out.DeletionTimestamp, out.Finalizers = &metav1.Time{}, []string{finalizer}
	}
	for _, owner := range owners {
		reference := metav1.OwnerReference{APIVersion: "example.com/v1", Kind: "Thing", Name: owner, UID: types.UID(owner)}
		if owner[0] == '!' {
			reference.UID = types.UID(owner[1:])
		}
		out.OwnerReferences = append(out.OwnerReferences, reference)
	}
	return out
}

// newListedSource returns a reflector store whose initial list contained the given objects, and the resulting graph.
func newListedSource(t *testing.T, enqueue func(types.UID), things ...any) (*source, *graph) {
	t.Helper()
	version := schema.GroupVersion{Group: "example.com", Version: "v1"}
	s := &source{graph: newGraph(enqueue), kind: &kind{GroupVersionKind: version.WithKind("Thing"), namespaced: true}, listed: make(chan struct{})}
	require.NoError(t, s.Replace(things, "1"))
	<-s.listed
	return s, s.graph
}

func TestWhatIsEnqueued(t *testing.T) {
	t.Parallel()
	const other = "example.com/other"
	for name, test := range map[string]struct {
		before []any
		change func(*source) error
		want   []types.UID
	}{
		"nothing for an object without owners": {nil, func(s *source) error { return s.Add(thing("a", "")) }, nil},
		"a dependent":                          {nil, func(s *source) error { return s.Add(thing("a", "", "b")) }, []types.UID{"a"}},
		"nothing for an irrelevant update": {
			[]any{thing("a", "", "b"), thing("b", "")}, func(s *source) error { return s.Update(thing("a", "", "b")) }, nil,
		},
		"the dependents of a deleted owner": {
			[]any{thing("a", "", "b"), thing("b", ""), thing("c", "", "b"), thing("d", "", "a")},
			func(s *source) error { return s.Delete(thing("b", "")) }, []types.UID{"a", "c"},
		},
		"nothing for an owner with an unrelated finalizer": {
			[]any{thing("a", "", "b"), thing("b", "")}, func(s *source) error { return s.Update(thing("b", other)) }, nil,
		},
		"an owner in foreground deletion and its dependents": {
			[]any{thing("a", "", "b"), thing("b", "")}, func(s *source) error { return s.Update(thing("b", metav1.FinalizerDeleteDependents)) }, []types.UID{"a", "b"},
		},
		"an orphaning owner": {
			[]any{thing("a", "", "b"), thing("b", "")}, func(s *source) error { return s.Update(thing("b", metav1.FinalizerOrphanDependents)) }, []types.UID{"b"},
		},
		"an owner in foreground deletion when a dependent is deleted": {
			[]any{thing("a", "", "b"), thing("b", metav1.FinalizerDeleteDependents)}, func(s *source) error { return s.Delete(thing("a", "", "b")) }, []types.UID{"b"},
		},
		"an owner in foreground deletion when a dependent changes owners": {
			[]any{thing("a", "", "b"), thing("b", metav1.FinalizerDeleteDependents), thing("c", "")},
			func(s *source) error { return s.Update(thing("a", "", "c")) }, []types.UID{"a", "b"},
		},
		"the dependents of an owner that is missing after a relist": {
			[]any{thing("a", "", "b"), thing("b", ""), thing("c", "", "d"), thing("d", "")},
			func(s *source) error {
				return s.Replace([]any{thing("a", "", "b"), thing("c", "", "d"), thing("d", "")}, "2")
			}, []types.UID{"a"},
		},
		"the dependents of an owner that was never observed": {
			[]any{thing("a", "", "b")}, func(s *source) error { return s.Replace([]any{thing("a", "", "b")}, "2") }, []types.UID{"a"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var got []types.UID
			s, _ := newListedSource(t, func(uid types.UID) { got = append(got, uid) }, test.before...)
			got = nil
			require.NoError(t, test.change(s))
			slices.Sort(got)
			if diff := cmp.Diff(test.want, slices.Compact(got)); diff != "" {
				t.Errorf("enqueued (-want +got):\n%s", diff)
			}
		})
	}
}

func TestOwned(t *testing.T) {
	t.Parallel()
	elsewhere := thing("elsewhere", "")
	elsewhere.Namespace = "there"
	_, graph := newListedSource(t, func(types.UID) {}, thing("owner", ""), thing("waits", metav1.FinalizerDeleteDependents), thing("leaves", "example.com/other"), elsewhere,
		thing("no owners", ""), thing("live owner", "", "owner"), thing("terminating owner", "", "leaves"),
		thing("owner in foreground deletion", "", "owner", "waits"), thing("unknown owner", "", "owner", "stranger"), thing("owner with a different name", "", "!owner"),
		thing("owner in another namespace", "", "elsewhere"))
	for uid, want := range map[types.UID]bool{
		"no owners": true, "live owner": true, "terminating owner": true,
		"owner in foreground deletion": false, "unknown owner": false, "owner with a different name": false, "owner in another namespace": false,
	} {
		if got := graph.hasLiveOwners(graph.get(uid)); got != want {
			t.Errorf("%s: owned is %t, want %t", uid, got, want)
		}
	}
}
