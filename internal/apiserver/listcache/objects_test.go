// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package listcache

import (
	"bytes"
	"runtime"
	"testing"
	"weak"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func objectCodecs(t *testing.T) Codecs {
	t.Helper()
	codecs := newCodecs(t, DefaultSize)
	codecs.CacheObjects()
	return codecs
}

func (c Codecs) entries() (count int) {
	for _, cache := range c.caches {
		count += len(cache.young)
	}
	return count
}

func TestObjectsMatchUpstream(t *testing.T) {
	ours, theirs := objectCodecs(t), upstreamCodecs(t)
	for seed := range int64(50) {
		for _, stored := range random(t, seed, &appsv1.DaemonSetList{}).(*appsv1.DaemonSetList).Items {
			stored.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "kubectl"}}
			want, before := encode(t, theirs, cachedSerializer, &stored), ours.entries()
			for request, wantEntries := range []int{0, len(ours.caches), len(ours.caches)} {
				if got := encode(t, ours, cachedSerializer, new(stored)); !bytes.Equal(got, want) {
					t.Fatalf("seed %d, request %d: %s", seed, request, cmp.Diff(string(want), string(got)))
				}
				if got := ours.entries() - before; got != wantEntries {
					t.Fatalf("seed %d, request %d: the object has %d entries, want %d", seed, request, got, wantEntries)
				}
			}
		}
	}
}

func TestChangedCopiesOfAnObjectAreEncodedAgain(t *testing.T) {
	for name, test := range map[string]struct {
		withoutManagers bool
		change          func(appsv1.DaemonSet) *appsv1.DaemonSet
	}{
		"a deep copy, as in a dry run":      {false, func(set appsv1.DaemonSet) *appsv1.DaemonSet { return set.DeepCopy() }},
		"a deep copy without managedFields": {true, func(set appsv1.DaemonSet) *appsv1.DaemonSet { return set.DeepCopy() }},
		"another resource version": {false, func(set appsv1.DaemonSet) *appsv1.DaemonSet {
			set.ResourceVersion = "2"
			return &set
		}},
	} {
		t.Run(name, func(t *testing.T) {
			ours, stored := objectCodecs(t), daemonSetList("old").Items[0]
			if !test.withoutManagers {
				stored.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "kubectl"}}
			}
			for range 3 {
				encode(t, ours, cachedSerializer, new(stored))
			}
			changed := test.change(stored)
			changed.Labels = map[string]string{"image": "new"}
			if diff := cmp.Diff(string(encode(t, upstreamCodecs(t), cachedSerializer, changed)), string(encode(t, ours, cachedSerializer, changed))); diff != "" {
				t.Errorf("response (-want +got):\n%s", diff)
			}
		})
	}
}

func TestObjectsAndListsHaveSeparateEntries(t *testing.T) {
	ours, theirs, list := objectCodecs(t), upstreamCodecs(t), daemonSetList("a")
	list.Items[0].ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "kubectl"}}
	for range 3 {
		want := string(encode(t, theirs, cachedSerializer, list)) + string(encode(t, theirs, cachedSerializer, new(list.Items[0])))
		got := string(encode(t, ours, cachedSerializer, list)) + string(encode(t, ours, cachedSerializer, new(list.Items[0])))
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("responses (-want +got):\n%s", diff)
		}
	}
}

func TestAnEntryDoesNotKeepItsObjectInMemory(t *testing.T) {
	ours, stored := objectCodecs(t), daemonSetList("a").Items[0]
	stored.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "kubectl"}}
	managers := weak.Make(&stored.ManagedFields[0])
	for range 2 {
		encode(t, ours, cachedSerializer, new(stored))
	}
	stored.ManagedFields = nil
	runtime.GC()
	if managers.Value() != nil {
		t.Error("the cache keeps the object's managedFields, which its size does not count")
	}
	if got, want := ours.entries(), len(ours.caches); got != want {
		t.Errorf("the cache has %d entries, want %d", got, want)
	}
}
