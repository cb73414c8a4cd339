// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/cli/doctor"
	"github.com/pinnace-io/pinnace/internal/kube/daemonsetcopy"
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

func TestMissingSourcesAreSummarized(t *testing.T) {
	t.Parallel()
	for count, want := range map[int]string{
		1:   "warning the native DaemonSet agents/agent-000 runs without its source (SourceMissing)",
		500: "warning 500 native DaemonSets run without their sources (SourceMissing): agents/agent-000, agents/agent-001, agents/agent-002 and 497 more",
	} {
		var copies []runtime.Object
		var names []string
		for i := range count {
			name := fmt.Sprintf("agent-%03d", i)
			names = append(names, "agents/"+name)
			copies = append(copies, &appsv1.DaemonSet{
				Namespace: "agents", Name: name, UID: types.UID(name), Labels: map[string]string{daemonsetcopy.SourceUIDLabel: name},
				Annotations:   map[string]string{daemonsetcopy.SourceAnnotation: "daemonsets.apps.pinnace.dev/" + name},
				ManagedFields: []metav1.ManagedFieldsEntry{{Manager: daemonsetcopy.FieldManager}},
			})
		}
		cluster := newFakeCluster([]any{availableAPIService("apps.pinnace.dev")}, nil, copies...)
		cluster.paths["/apis/apps.pinnace.dev/v1/daemonsets?limit=500"] = appsv1.DaemonSetList{}
		var requests atomic.Int32
		cluster.refuse = func(_, resource string) error {
			if resource == "daemonsets" {
				requests.Add(1)
			}
			return nil
		}
		got := findingsOf(cluster.report(t), "daemonsets")
		if !strings.HasPrefix(got, want) || strings.Count(got, "(SourceMissing)") != 1 || requests.Load() != 2 {
			t.Errorf("%d copies: got %.300q after %d requests, want only %q after 2", count, got, requests.Load(), want)
		}
		var listed []string
		for _, finding := range cluster.examine(t).Findings {
			listed = append(listed, finding.Objects...)
		}
		if diff := cmp.Diff(names, listed); count > 1 && diff != "" {
			t.Errorf("the copies of the summary (-want +got):\n%s", diff)
		}
		cluster.server = &doctor.Server{Name: "fleet", Groups: builtingroups.Standalone()}
		if report := cluster.report(t); count > 1 && !strings.Contains(report, "fleet doctor --output=json") {
			t.Errorf("the report of a custom server does not name its program:\n%s", report)
		}
	}
}
