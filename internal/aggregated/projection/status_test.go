// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func kstatusOf(t *testing.T, apiVersion string, ds *appsv1.DaemonSet) kstatus.Status {
	t.Helper()
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(ds)
	require.NoError(t, err)
	object := &unstructured.Unstructured{Object: content}
	object.SetAPIVersion(apiVersion)
	object.SetKind("DaemonSet")
	result, err := kstatus.Compute(object)
	require.NoError(t, err)
	return result.Status
}

// v0.9.0 reads this condition by its message during a rolling update.
func TestPendingConditionIsStable(t *testing.T) {
	var status appsv1.DaemonSetStatus
	setPending(&status)
	want := []appsv1.DaemonSetCondition{{Type: "Ready", Status: "False", Reason: "Pending", Message: "Waiting for Pinnace to write the native DaemonSet."}}
	if diff := cmp.Diff(want, status.Conditions, cmpopts.IgnoreFields(appsv1.DaemonSetCondition{}, "LastTransitionTime")); diff != "" {
		t.Errorf("conditions (-want +got):\n%s", diff)
	}
}

// Each bit of the case number chooses one of two values for a field.
func TestRolloutStatusEqualsNative(t *testing.T) {
	current := 0
	for bits := range int32(1 << 8) {
		bit := func(i int) int32 { return bits >> i & 1 }
		native := &appsv1.DaemonSet{Status: appsv1.DaemonSetStatus{
			DesiredNumberScheduled: bit(0), CurrentNumberScheduled: bit(1), UpdatedNumberScheduled: bit(2),
			NumberReady: bit(3), NumberAvailable: bit(4), ObservedGeneration: int64(bit(5)),
		}}
		native.Generation = 1
		source := &appsv1.DaemonSet{}
		source.Generation = int64(1 + bit(6))
		source.Status.ObservedGeneration = int64(bit(7))
		setOutcome(source, namespaceNotEnabled())

		mirrorStatus(source, native, true)
		setOutcome(source, outcome{reason: reasonSynced})
		want := kstatusOf(t, "apps/v1", native)
		if got := kstatusOf(t, "apps.pinnace.dev/v1", source); got != want {
			t.Errorf("the source is %s with %+v, but its copy is %s", got, source.Status, want)
		}
		if want == kstatus.CurrentStatus {
			current++
		}
	}
	if current == 0 {
		t.Error("no case is Current")
	}
}
