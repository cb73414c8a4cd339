// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

func TestPodReadiness(t *testing.T) {
	t.Parallel()
	const remedy = " → check the Events and the log of pod-0: kubectl --namespace pinnace-system logs pod-0"
	ready := serverPod(time.Hour)
	for want, statuses := range map[string][]corev1.PodStatus{
		"ok readiness 2 of 2 pods are ready":               {ready.Status, ready.Status},
		"ok readiness 1 of 1 pods are ready":               {ready.Status, {Phase: corev1.PodFailed}},
		"warning readiness 1 of 2 pods are ready" + remedy: {{}, ready.Status},
		"problem readiness 0 of 1 pods are ready" + remedy: {{}},
	} {
		objects := []runtime.Object{service(corev1.ServiceSpec{Selector: ready.Labels})}
		for i, status := range statuses {
			pod := ready.DeepCopy()
			pod.Name, pod.Status = fmt.Sprint("pod-", i), status
			objects = append(objects, pod)
		}
		report := newFakeCluster([]any{availableAPIService("apps.pinnace.dev")}, nil, objects...).report(t)
		if diff := cmp.Diff(want, findingOf(report, "readiness")); diff != "" {
			t.Errorf("finding (-want +got):\n%s", diff)
		}
	}
}

// An APIService for a group that the server does not serve must not hide the readiness check.
func TestReadinessBesideALeftoverAPIService(t *testing.T) {
	t.Parallel()
	report := newFakeCluster([]any{
		remoteAPIService("apps.pinnace.dev", "False", "FailedDiscoveryCheck", "bad status 404"),
		availableAPIService("certificates.pinnace.dev"),
	}, nil, service(corev1.ServiceSpec{})).report(t)
	const want = "skipped Service pinnace-system/pinnace has neither pods nor an external name to query"
	if diff := cmp.Diff(want, findingsOf(report, "readiness")); diff != "" {
		t.Errorf("finding (-want +got):\n%s", diff)
	}
}
