// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apps_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	_ "k8s.io/kubernetes/pkg/apis/apps/install" // registers upstream's types

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/apps"
)

func schemeWithValidations(t *testing.T) *runtime.Scheme {
	t.Helper()
	scheme := runtime.NewScheme()
	scheme.AddKnownTypes(appsv1.SchemeGroupVersion, &appsv1.DaemonSet{}, &appsv1.ControllerRevision{})
	require.NoError(t, apps.RegisterValidations(scheme))
	return scheme
}

func TestRegisterValidations(t *testing.T) {
	t.Parallel()
	badMeta := metav1.ObjectMeta{Name: "n", Generation: -1, ManagedFields: []metav1.ManagedFieldsEntry{{Operation: "Guess"}}}
	otherMeta := metav1.ObjectMeta{Name: "n", UID: "u", CreationTimestamp: metav1.NewTime(time.Unix(1700000000, 0))}
	responders := func(n int) func(*appsv1.DaemonSet) {
		return func(ds *appsv1.DaemonSet) {
			for i := range n {
				responder := corev1.EvictionResponder{Name: fmt.Sprintf("example.com/r%d", i)}
				ds.Spec.Template.Spec.EvictionResponders = append(ds.Spec.Template.Spec.EvictionResponders, responder)
			}
		}
	}
	toleration := func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Spec.Tolerations = []corev1.Toleration{{Key: "k", Operator: "Maybe", TolerationSeconds: new(int64)}}
	}
	both := func(changes ...func(*appsv1.DaemonSet)) func(*appsv1.DaemonSet) {
		return func(ds *appsv1.DaemonSet) {
			for _, change := range changes {
				change(ds)
			}
		}
	}
	for name, test := range map[string]struct {
		obj, old     runtime.Object // old is nil on creation
		subresources []string
		violations   int
	}{
		"valid DaemonSet":     {obj: rawDaemonSet(nil)},
		"bad metadata":        {obj: rawDaemonSet(func(ds *appsv1.DaemonSet) { ds.ObjectMeta = badMeta }), violations: 2},
		"too many responders": {obj: rawDaemonSet(responders(12)), violations: 1},
		"too many responders and a bad toleration": {obj: rawDaemonSet(both(responders(12), toleration)), violations: 1},
		"too many responders, unchanged":           {obj: rawDaemonSet(responders(12)), old: rawDaemonSet(responders(12))},
		"one responder too many after the update":  {obj: rawDaemonSet(responders(11)), old: rawDaemonSet(responders(10)), violations: 1},
		"unchanged invalid template in a changed spec": {
			obj: rawDaemonSet(both(responders(12), func(ds *appsv1.DaemonSet) { ds.Spec.MinReadySeconds = 9 })), old: rawDaemonSet(responders(12)),
		},
		"immutable metadata changed":             {obj: rawDaemonSet(nil), old: rawDaemonSet(func(ds *appsv1.DaemonSet) { ds.ObjectMeta = otherMeta }), violations: 2},
		"unchanged invalid metadata":             {obj: rawDaemonSet(func(ds *appsv1.DaemonSet) { ds.ObjectMeta = badMeta }), old: rawDaemonSet(func(ds *appsv1.DaemonSet) { ds.ObjectMeta = badMeta })},
		"/status applies the same rules":         {obj: rawDaemonSet(responders(12)), old: rawDaemonSet(nil), subresources: []string{"status"}, violations: 1},
		"unknown subresource":                    {obj: rawDaemonSet(nil), subresources: []string{"scale"}, violations: 1},
		"valid ControllerRevision":               {obj: revision(nil)},
		"a ControllerRevision with bad metadata": {obj: revision(func(r *appsv1.ControllerRevision) { r.ObjectMeta = badMeta }), violations: 2},
		"unchanged invalid ControllerRevision": {
			obj: revision(func(r *appsv1.ControllerRevision) { r.ObjectMeta = badMeta }), old: revision(func(r *appsv1.ControllerRevision) { r.ObjectMeta = badMeta }),
		},
		"immutable ControllerRevision metadata changed": {
			obj: revision(nil), old: revision(func(r *appsv1.ControllerRevision) { r.ObjectMeta = otherMeta }), violations: 2,
		},
		"a ControllerRevision has no subresources": {obj: revision(nil), subresources: []string{"status"}, violations: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, want := schemeWithValidations(t).Validate(t.Context(), nil, test.obj, test.subresources...),
				legacyscheme.Scheme.Validate(t.Context(), nil, test.obj, test.subresources...)
			if test.old != nil {
				got = schemeWithValidations(t).ValidateUpdate(t.Context(), nil, test.obj, test.old, test.subresources...)
				want = legacyscheme.Scheme.ValidateUpdate(t.Context(), nil, test.obj, test.old, test.subresources...)
			}
			if diff := cmp.Diff(describe(want), describe(got)); diff != "" {
				t.Errorf("not upstream's errors (-upstream +got):\n%s", diff)
			}
			if len(got) != test.violations {
				t.Errorf("%d errors, want %d: %v", len(got), test.violations, got)
			}
		})
	}
}
