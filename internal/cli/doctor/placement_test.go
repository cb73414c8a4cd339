// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

func etcdPod(n int, node string) *corev1.Pod {
	return &corev1.Pod{Spec: corev1.PodSpec{NodeName: node},
		Namespace: "pinnace-system", Name: fmt.Sprint("pinnace-etcd-", n), Labels: map[string]string{"app.kubernetes.io/name": "pinnace-etcd"}}
}

func reportOn(t *testing.T, objects ...runtime.Object) string {
	t.Helper()
	return newFakeCluster([]any{availableAPIService("certificates.pinnace.dev")}, nil, objects...).report(t)
}

func TestPlacement(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		members, replicas string
		want              []string
	}{
		{"a1 b1 c1", "a1 b1", nil},
		{"x y z", "x y", nil},
		{"x y x", "x y", []string{"node x holds etcd's quorum (pinnace-etcd-0 and pinnace-etcd-2)"}},
		{"b1 a1 a2", "b1 b1", []string{"zone a holds etcd's quorum (pinnace-etcd-1 and pinnace-etcd-2)", "node b1 holds every replica (r0 and r1)"}},
		{"", "a1 a2", []string{"zone a holds every replica (r0 and r1)"}},
		{"", "a1 a2 b1", nil},
	} {
		objects := []runtime.Object{service(corev1.ServiceSpec{Selector: serverPod(0).Labels})}
		for node, zone := range map[string]string{"a1": "a", "a2": "a", "b1": "b", "c1": "c", "x": "", "y": ""} {
			objects = append(objects, &corev1.Node{Name: node, Labels: map[string]string{corev1.LabelTopologyZone: zone}})
		}
		for n, node := range strings.Fields(test.members) {
			objects = append(objects, etcdPod(n, node))
		}
		for n, node := range strings.Fields(test.replicas) {
			pod := serverPod(time.Hour)
			pod.Name = fmt.Sprint("r", n)
			pod.Spec.NodeName = node
			objects = append(objects, pod)
		}
		var got []string
		for _, match := range regexp.MustCompile(`warning +placement +(.*), so its loss`).FindAllStringSubmatch(reportOn(t, objects...), -1) {
			got = append(got, match[1])
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("members on %q, replicas on %q (-want +got):\n%s", test.members, test.replicas, diff)
		}
	}
}

func TestMemberOnALostNode(t *testing.T) {
	t.Parallel()
	pod := etcdPod(0, "lost")
	pod.DeletionTimestamp = new(metav1.Now())
	node := &corev1.Node{Name: "lost"}
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown}}
	if got := reportOn(t, pod, node); !regexp.MustCompile(`pinnace-etcd-0 is on node lost, .*: kubectl delete node lost`).MatchString(got) {
		t.Errorf("the report does not say to delete the Node:\n%s", got)
	}
}
