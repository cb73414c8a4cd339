// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllerrevision_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	upstreamapps "k8s.io/kubernetes/pkg/apis/apps"
	"k8s.io/kubernetes/pkg/printers"
	"k8s.io/kubernetes/pkg/printers/internalversion"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/registry/apps/controllerrevision"
)

func TestColumns(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, time.January, 17, 12, 0, 0, 0, time.UTC)
	columns := controllerrevision.NewColumns(clocktesting.NewFakePassiveClock(now))

	table, err := printers.NewTableGenerator().With(internalversion.AddHandlers).GenerateTable(&upstreamapps.ControllerRevision{}, printers.GenerateOptions{Wide: true})
	require.NoError(t, err)
	if diff := cmp.Diff(table.ColumnDefinitions, columns.Definitions()); diff != "" {
		t.Errorf("definitions (-upstream +got):\n%s", diff)
	}

	owned := func(owner metav1.OwnerReference) *appsv1.ControllerRevision {
		return &appsv1.ControllerRevision{
			Name: "r", CreationTimestamp: metav1.NewTime(now.Add(-3 * time.Hour)), OwnerReferences: []metav1.OwnerReference{owner},
			Revision: 7,
		}
	}
	for name, test := range map[string]struct {
		revision *appsv1.ControllerRevision
		want     []any
	}{
		"nothing": {
			revision: &appsv1.ControllerRevision{},
			want:     []any{"", "<none>", int64(0), "<unknown>"},
		},
		"owned by a DaemonSet": {
			revision: owned(metav1.OwnerReference{APIVersion: "apps/v1", Kind: "DaemonSet", Name: "d", Controller: new(true)}),
			want:     []any{"r", "daemonset.apps/d", int64(7), "3h"},
		},
		"owner in the core group": {
			revision: owned(metav1.OwnerReference{APIVersion: "v1", Kind: "Pod", Name: "p", Controller: new(true)}),
			want:     []any{"r", "pod/p", int64(7), "3h"},
		},
		"owner without a kind": {
			revision: owned(metav1.OwnerReference{APIVersion: "v1", Name: "p", Controller: new(true)}),
			want:     []any{"r", "p", int64(7), "3h"},
		},
		"owner is not a controller": {
			revision: owned(metav1.OwnerReference{APIVersion: "apps/v1", Kind: "DaemonSet", Name: "d"}),
			want:     []any{"r", "<none>", int64(7), "3h"},
		},
		"owner with an invalid apiVersion": {
			revision: owned(metav1.OwnerReference{APIVersion: "a/b/c", Kind: "DaemonSet", Name: "d", Controller: new(true)}),
			want:     []any{"r", "<none>", int64(7), "3h"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(test.want, columns.Cells(test.revision)); diff != "" {
				t.Errorf("cells (-want +got):\n%s", diff)
			}
		})
	}
}
