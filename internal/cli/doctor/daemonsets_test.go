// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A server cannot report a delay in the condition Projected if admission refuses its writes to the status.
func TestUnansweredChange(t *testing.T) {
	t.Parallel()
	for age, want := range map[time.Duration]string{
		0:         "ok",
		time.Hour: "problem DaemonSet agents/agent is not projected: its last change has waited for 1h",
	} {
		source := appsv1.DaemonSet{Namespace: "agents", Name: "agent",
			Annotations: map[string]string{"projection.pinnace.dev/record": "signature {}"}}
		source.Status.Conditions = []appsv1.DaemonSetCondition{{Type: "Projected", Status: corev1.ConditionTrue}, {
			Type: "Ready", Status: corev1.ConditionFalse, Reason: "Pending", Message: "Any text.",
			LastTransitionTime: metav1.NewTime(time.Now().Add(-age - 5*time.Second)),
		}}
		cluster := newFakeCluster([]any{availableAPIService("apps.pinnace.dev")}, nil)
		cluster.paths["/apis/apps.pinnace.dev/v1/daemonsets?limit=500"] = appsv1.DaemonSetList{Items: []appsv1.DaemonSet{source}}
		if got := findingsOf(cluster.report(t), "daemonsets"); !strings.HasPrefix(got, want) {
			t.Errorf("after %s: got %q, want the prefix %q", age, got, want)
		}
	}
}
