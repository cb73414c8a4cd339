// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/cli/doctor"
)

func TestBundledEtcd(t *testing.T) {
	t.Parallel()
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	waiting := func(reason string) corev1.ContainerState {
		return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
	}
	preparing := func(state corev1.ContainerState) corev1.PodStatus {
		return corev1.PodStatus{InitContainerStatuses: []corev1.ContainerStatus{{Name: "prepare", State: state}}}
	}
	prepared := func(state corev1.ContainerState) corev1.PodStatus {
		out := preparing(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}})
		out.InitContainerStatuses[0].Ready = true
		out.ContainerStatuses = []corev1.ContainerStatus{{Name: "etcd", State: state}}
		return out
	}
	ready := corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}}
	unschedulable := corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: "no nodes"}}}
	const degraded = `problem etcd is degraded, and loses its quorum if another member fails: `

	for name, test := range map[string]struct {
		pods []corev1.PodStatus
		want string
	}{
		"not bundled":   {nil, ``},
		"healthy":       {[]corev1.PodStatus{ready, ready, ready}, `ok all 3 members of the bundled etcd are ready`},
		"missing":       {[]corev1.PodStatus{ready, ready}, degraded + `there is no pod pinnace-etcd-2 → .* describe statefulset pinnace-etcd`},
		"unschedulable": {[]corev1.PodStatus{unschedulable, ready, ready}, degraded + `pinnace-etcd-0 cannot be scheduled: "no nodes" → .*`},
		"no image": {
			[]corev1.PodStatus{ready, ready, preparing(waiting("ImagePullBackOff"))},
			degraded + `pinnace-etcd-2 has not started \(ImagePullBackOff\) → .*delete no healthy pod.* describe pod pinnace-etcd-2`,
		},
		"image of an earlier release": {
			[]corev1.PodStatus{ready, ready, preparing(waiting("CrashLoopBackOff"))},
			degraded + `pinnace-etcd-2 cannot prepare its data → .*older than the manifests.*delete no healthy pod.* logs pinnace-etcd-2 --container prepare`,
		},
		"crash loop": {
			[]corev1.PodStatus{ready, prepared(waiting("CrashLoopBackOff")), ready},
			degraded + `pinnace-etcd-1 keeps exiting → .*: kubectl --namespace pinnace-system delete pod pinnace-etcd-1`,
		},
		"two lost volumes": {
			[]corev1.PodStatus{prepared(running), preparing(running), preparing(running)},
			`problem etcd has no quorum: 0 of 3 members are ready → .* delete no volume.*
problem pinnace-etcd-0 is running, but is not part of a quorum → .*
problem pinnace-etcd-1 is waiting to join: "only pinnace-etcd-0 has data\\x1b" → .* --container prepare
problem pinnace-etcd-2 is waiting to join → .*`,
		},
	} {
		var pods []runtime.Object
		for n, status := range test.pods {
			pods = append(pods, &corev1.Pod{Status: status,
				Namespace: "pinnace-system", Name: fmt.Sprint("pinnace-etcd-", n), Labels: map[string]string{"app.kubernetes.io/name": "pinnace-etcd"}})
		}
		report := newFakeCluster([]any{availableAPIService("certificates.pinnace.dev")}, map[string]any{
			"/api/v1/namespaces/pinnace-system/pods/pinnace-etcd-1/log?container=prepare&tailLines=1": &doctor.Response{
				Code: http.StatusOK, Body: []byte("Waiting: only pinnace-etcd-0 has data\x1b\n"),
			},
		}, pods...).report(t)
		var findings []string
		for _, match := range regexp.MustCompile(`(?m)^(\w+) +etcd +(.*)`).FindAllStringSubmatch(report, -1) {
			findings = append(findings, match[1]+" "+match[2])
		}
		if got := strings.Join(findings, "\n"); !regexp.MustCompile("^" + test.want + "$").MatchString(got) {
			t.Errorf("%s: got\n%s\nwant a match for\n%s", name, got, test.want)
		}
	}
}
