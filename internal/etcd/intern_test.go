// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"reflect"
	"testing"

	"k8s.io/apiserver/pkg/apis/example"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// Callers may modify an object that Get returns, so that object must not share interned values with other objects.
func TestOnlyListsAndWatchesAreInterned(t *testing.T) {
	e := start(t)
	labels := map[string]string{"team": "agents"}
	create := func(s storage.Interface, name string) {
		pod := &example.Pod{Namespace: "ns", Name: name, Labels: labels}
		require.NoError(t, s.Create(t.Context(), podsPrefix+"ns/"+name, pod, &example.Pod{}, 0))
	}
	s, destroy, err := storageFactory{e, &e.interned}.newStorage(podArgs(podConfig(t, false)))
	require.NoError(t, err)
	defer destroy()
	watching, err := s.Watch(t.Context(), podsPrefix, storage.ListOptions{ResourceVersion: "1", Predicate: storage.Everything, Recursive: true})
	require.NoError(t, err)
	defer watching.Stop()
	create(s, "one")
	create(s, "two")

	seen := (<-watching.ResultChan()).Object.(*example.Pod)
	var list example.PodList
	require.NoError(t, s.GetList(t.Context(), podsPrefix, storage.ListOptions{Predicate: storage.Everything, Recursive: true}, &list))
	var own example.Pod
	require.NoError(t, s.Get(t.Context(), podsPrefix+"ns/one", storage.GetOptions{}, &own))
	address := func(pod *example.Pod) uintptr { return reflect.ValueOf(pod.Labels).Pointer() }
	if address(seen) != address(&list.Items[0]) || address(seen) != address(&list.Items[1]) {
		t.Error("listed and watched objects do not share labels")
	}
	if address(&own) == address(seen) {
		t.Error("an object from Get shares its labels")
	}
}

func TestInterningDoesNotChangeResponses(t *testing.T) {
	e := start(t)
	_, err := e.client.Put(t.Context(), "/other", "x")
	require.NoError(t, err)
	compareStorage(t, e.client, pods(t, e.Uncached(), "pods", true), decorated(t, e, "pods", true))
}
