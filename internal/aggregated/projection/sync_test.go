// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"errors"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	eventrecord "k8s.io/client-go/tools/record"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// These tests cover short-lived states that test/integration/aggregated cannot produce reliably.

func TestOwnershipAfterInterruptedSync(t *testing.T) {
	source := signedSource(t, record{})
	native := func(revision string) *appsv1.DaemonSet {
		ds := desiredCopy(source, nil, record{}, "agent", revision)
		ds.UID, ds.Generation = "copy", 2
		return ds
	}
	for name, test := range map[string]struct {
		record record
		native *appsv1.DaemonSet
		want   string
	}{
		"before the create":         {record{Pending: "a"}, nil, ""},
		"after the create":          {record{Pending: "a"}, native("a"), ""},
		"before the update":         {record{Applied: "a", Pending: "b"}, native("a"), ""},
		"after the update":          {record{Applied: "a", Pending: "b"}, native("b"), ""},
		"restored during an update": {record{Applied: "a", Pending: "b"}, native("c"), reasonSourceOutdated},
		"before the adoption":       {record{Adopting: true, CopyUID: "copy", CopyGeneration: 2}, native("c"), ""},
		"restored during adoption":  {record{Adopting: true, CopyUID: "copy", CopyGeneration: 1}, native("c"), reasonSourceOutdated},
		"exported together":         {record{Restored: testKey.revisionID("c")}, native("c"), ""},
		"exported before the copy":  {record{Restored: testKey.revisionID("b")}, native("c"), reasonSourceOutdated},
		"replaced during adoption":  {record{Adopting: true, CopyUID: "other", CopyGeneration: 2}, native(""), reasonNameConflict},
	} {
		c := &controller{Projector: &Projector{key: testKey, sources: &sourceClient{}}}
		if o, blocked := c.checkOwnership(source, test.native, test.record, false); o.reason != test.want || blocked != (test.want != "") {
			t.Errorf("%s: reason %q, blocked %t; want reason %q", name, o.reason, blocked, test.want)
		}
	}
}

func TestDeletionWithOtherFinalizer(t *testing.T) {
	const hold = "example.com/hold"
	for name, test := range map[string]struct {
		// writes holds the finalizers after each write, excluding Pinnace's own. The first write is the DELETE.
		writes   [][]string
		wantCopy bool
	}{
		"held":           {[][]string{{hold}}, true},
		"released":       {[][]string{{hold}, nil}, false},
		"foreground":     {[][]string{{hold, metav1.FinalizerDeleteDependents}, {hold}}, false},
		"orphaned later": {[][]string{{hold}, {hold, metav1.FinalizerOrphanDependents}, nil}, true},
	} {
		source := signedSource(t, record{Applied: "a"})
		native := desiredCopy(source, nil, record{}, "agent", "a")
		native.UID = "copy"
		c := &controller{Projector: &Projector{key: testKey, host: fake.NewClientset(native)}}
		store, now := signingStorage{Projector: c.Projector}, metav1.Now()
		for _, others := range test.writes {
			old := source.DeepCopy()
			source.DeletionTimestamp, source.Finalizers = &now, append([]string{finalizer}, others...)
			require.NoError(t, store.updateRecord(t.Context(), source, old, false))
		}
		if _, err := c.deleteCopy(t.Context(), source, versions{}); err != nil {
			t.Fatal(err)
		}
		if got, err := c.getNative(t.Context(), source.Namespace, source.Name); err != nil || (got != nil) != test.wantCopy {
			t.Errorf("%s: copy exists = %t, error %v; want %t", name, got != nil, err, test.wantCopy)
		}
	}
}

func TestOutlivedNamespace(t *testing.T) {
	written := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	namespace := func(uid types.UID, age time.Duration) *corev1.Namespace {
		return &corev1.Namespace{UID: uid, CreationTimestamp: metav1.NewTime(written.Add(-age))}
	}
	recorded := record{Namespace: testKey.namespaceID(namespace("first", 0))}
	for name, test := range map[string]struct {
		record    record
		namespace *corev1.Namespace
		want      bool
	}{
		"the same namespace":                      {recorded, namespace("first", time.Hour), false},
		"the same namespace, by a faster clock":   {recorded, namespace("first", -time.Hour), false},
		"recreated within a second":               {recorded, namespace("second", 0), true},
		"deleted":                                 {recorded, nil, true},
		"a released record in an older namespace": {record{}, namespace("first", time.Hour), false},
		"a released record in a newer namespace":  {record{}, namespace("second", -time.Minute), true},
	} {
		source := &appsv1.DaemonSet{CreationTimestamp: metav1.NewTime(written)}
		if got := testKey.outlivedNamespace(source, test.record, test.namespace); got != test.want {
			t.Errorf("%s: outlivedNamespace = %t, want %t", name, got, test.want)
		}
	}
}

// A namespace that is created again has no RoleBinding for Pinnace.
func TestLeftoverIsDeletedWithoutRoleBinding(t *testing.T) {
	namespace := &corev1.Namespace{Name: "agents", UID: "second", CreationTimestamp: metav1.Now()}
	forbidden := apierrors.NewForbidden(appsv1.Resource(daemonSets), "agent", errors.New("no RoleBinding"))
	for name, test := range map[string]struct {
		record  record
		copyErr error
		want    bool
	}{
		"from an earlier namespace": {record{Namespace: "first"}, forbidden, true},
		"with a released record":    {record{}, forbidden, true},
		"from this namespace":       {record{Namespace: testKey.namespaceID(namespace)}, forbidden, false},
		"restored with its copy":    {record{}, nil, false},
	} {
		source := signedSource(t, test.record)
		source.CreationTimestamp = metav1.NewTime(namespace.CreationTimestamp.Add(-time.Hour))
		c := &controller{Projector: &Projector{key: testKey, host: fake.NewClientset(namespace)}}
		if got := c.isDeletedWithNamespace(t.Context(), source, test.copyErr); got != test.want {
			t.Errorf("%s: isDeletedWithNamespace = %t, want %t", name, got, test.want)
		}
	}
}

func TestAdoptionKeepsPruneProtection(t *testing.T) {
	for key, want := range map[string]bool{
		"helm.sh/resource-policy":           true,
		"kustomize.toolkit.fluxcd.io/prune": true,
		"argocd.argoproj.io/sync-options":   true,
		"argocd.argoproj.io/tracking-id":    false,
		"meta.helm.sh/release-name":         false,
	} {
		native := &appsv1.DaemonSet{Annotations: map[string]string{key: "x"}}
		removeClaims(native)
		if _, kept := native.Annotations[key]; kept != want {
			t.Errorf("%s: kept = %t, want %t", key, kept, want)
		}
	}
}

func TestObservedGeneration(t *testing.T) {
	daemonSet := func(generation, observed int64) *appsv1.DaemonSet {
		return &appsv1.DaemonSet{Generation: generation, Status: appsv1.DaemonSetStatus{ObservedGeneration: observed}}
	}
	for name, test := range map[string]struct {
		source, native *appsv1.DaemonSet
		upToDate       bool
		want           int64
	}{
		"observed":         {daemonSet(3, 1), daemonSet(7, 7), true, 3},
		"not yet observed": {daemonSet(3, 1), daemonSet(7, 6), true, 1},
		"rejected":         {daemonSet(3, 1), daemonSet(7, 7), false, 1},
		"recreated":        {daemonSet(3, 3), daemonSet(1, 0), true, 2},
	} {
		mirrorStatus(test.source, test.native, test.upToDate)
		if got := test.source.Status.ObservedGeneration; got != test.want {
			t.Errorf("%s: observedGeneration = %d, want %d", name, got, test.want)
		}
	}
}

func TestRefusedHandoverOfDetachedCopy(t *testing.T) {
	source := signedSource(t, record{Applied: "a", CopyUID: "copy"})
	native := desiredCopy(source, nil, record{}, "agent", "a")
	native.UID = "copy"
	delete(native.Labels, sourceUIDLabel)
	host := fake.NewClientset(native)
	host.PrependReactor("update", daemonSets, func(clienttesting.Action) (bool, runtime.Object, error) {
		return true, nil, apierrors.NewBadRequest("refused by a policy")
	})
	events := eventrecord.NewFakeRecorder(1)
	c := &controller{Projector: &Projector{key: testKey, host: host}, events: events}
	if done, err := c.deleteCopy(t.Context(), source, versions{}); !done || err != nil || len(events.Events) != 1 {
		t.Errorf("got done=%t, error %v and %d Events, want a finished deletion with one Event", done, err, len(events.Events))
	}
}
