// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/klog/v2"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	"k8s.io/kubernetes/pkg/controller/util/consistency"
)

func TestFits(t *testing.T) {
	ready := corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}}
	tainted := func(key string, effect corev1.TaintEffect) corev1.Node {
		return corev1.Node{Spec: corev1.NodeSpec{Taints: []corev1.Taint{{Key: key, Effect: effect}}}, Status: ready}
	}
	pod := &corev1.Pod{Spec: corev1.PodSpec{Tolerations: []corev1.Toleration{{Key: "tolerated", Operator: corev1.TolerationOpExists}}}}
	for name, c := range map[string]struct {
		node corev1.Node
		want bool
	}{
		"ready":      {corev1.Node{Status: ready}, true},
		"not ready":  {corev1.Node{}, false},
		"cordoned":   {corev1.Node{Spec: corev1.NodeSpec{Unschedulable: true}, Status: ready}, false},
		"tainted":    {tainted("other", corev1.TaintEffectNoExecute), false},
		"preference": {tainted("other", corev1.TaintEffectPreferNoSchedule), true},
		"tolerated":  {tainted("tolerated", corev1.TaintEffectNoSchedule), true},
	} {
		if got := fits(klog.Background(), pod, &c.node); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

// Each write causes another pass, so a state that is not final must give the same status again.
func TestStatusIsStable(t *testing.T) {
	for _, state := range []string{Pending, Ready, NotReady, "invalid"} {
		s, pod := &simulator{}, &corev1.Pod{Spec: corev1.PodSpec{InitContainers: []corev1.Container{{}}, Containers: []corev1.Container{{}}}}
		pod.Status = *s.statusIn(state, pod)
		if diff := cmp.Diff(&pod.Status, s.statusIn(state, pod)); diff != "" {
			t.Errorf("%s (-first +second):\n%s", state, diff)
		}
	}
}

func TestReadinessGates(t *testing.T) {
	s, pod := &simulator{}, &corev1.Pod{Spec: corev1.PodSpec{ReadinessGates: []corev1.PodReadinessGate{{ConditionType: "gate"}}}}
	for _, open := range []bool{false, true} {
		setCondition(&pod.Status, "gate", open)
		if got := podutil.IsPodReadyConditionTrue(*s.statusIn(Ready, pod)); got != open {
			t.Errorf("with the gate at %t, the pod's readiness is %t", open, got)
		}
	}
}

func TestDeletedNodeLosesUnstartedPods(t *testing.T) {
	node := &corev1.Node{Name: "deleted"}
	var pods []*corev1.Pod
	for _, name := range []string{"deleted", "future"} {
		pods = append(pods, &corev1.Pod{Name: name, Spec: corev1.PodSpec{NodeName: name}})
	}
	s := &simulator{client: fake.NewSimpleClientset(node, pods[0], pods[1])}
	s.sync(t.Context(), []*corev1.Node{node}, nil)
	s.sync(t.Context(), nil, pods)
	left, err := s.client.CoreV1().Pods("").List(t.Context(), metav1.ListOptions{})
	if err != nil || len(left.Items) != 1 || left.Items[0].Name != "future" {
		t.Errorf("got the pods %v and error %v, want only the one whose node has never existed", left, err)
	}
}

func TestStaleCacheMatchesUpstream(t *testing.T) {
	if err := (&consistency.ConsistencyError{}); !isStaleCache(err) {
		t.Errorf("%q would be logged", err)
	}
}
