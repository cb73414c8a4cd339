// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestHeldCopiesHaveALimit(t *testing.T) {
	t.Parallel()
	labels := map[string]string{sourceUIDLabel: "uid"}
	newCopy := func() *appsv1.DaemonSet {
		return &appsv1.DaemonSet{Namespace: "ns", Name: "agent", ResourceVersion: "7", Labels: labels,
			Annotations: map[string]string{revisionAnnotation: "a", "note": strings.Repeat("x", 1000)}}
	}
	held := newHeldCopies(newCopy().Size())
	watch := func() *appsv1.DaemonSet {
		kept, err := held.reduce(newCopy())
		require.NoError(t, err)
		return kept.(*appsv1.DaemonSet)
	}

	first, second := watch(), watch()
	want := []*appsv1.DaemonSet{newCopy(), {Namespace: "ns", Name: "agent", ResourceVersion: "7", Labels: labels}}
	if diff := cmp.Diff(want, []*appsv1.DaemonSet{first, second}); diff != "" {
		t.Errorf("copies (-want +got):\n%s", diff)
	}
	// An informer transforms its initial objects twice.
	again, err := held.reduce(first)
	require.NoError(t, err)
	if diff := cmp.Diff(newCopy(), again); diff != "" {
		t.Errorf("the held copy, transformed again (-want +got):\n%s", diff)
	}
	source, r := &appsv1.DaemonSet{UID: "uid"}, record{Applied: "a"}
	if !r.owns(source, first) || r.owns(source, second) {
		t.Error("a sync must use the whole copy, and must not use the reduced one")
	}

	for deadline := time.Now().Add(time.Minute); watch().Annotations == nil; runtime.GC() {
		if time.Now().After(deadline) {
			t.Fatal("a copy that is no longer used still takes up the limit")
		}
	}
}
