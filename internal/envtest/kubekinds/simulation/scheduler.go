// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	schedulinghelpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
)

// schedule binds a pod to the feasible node with the fewest pods, and counts it in load.
func (s *simulator) schedule(ctx context.Context, pod *corev1.Pod, nodes []*corev1.Node, load map[string]int) error {
	if pod.Spec.SchedulerName != corev1.DefaultSchedulerName || len(pod.Spec.SchedulingGates) > 0 ||
		pod.DeletionTimestamp != nil || podutil.IsPodTerminal(pod) {
		return nil
	}
	feasible := slices.DeleteFunc(slices.Clone(nodes), func(node *corev1.Node) bool { return !fits(klog.FromContext(ctx), pod, node) })
	if len(feasible) == 0 {
		status := pod.Status.DeepCopy()
		podutil.UpdatePodCondition(status, &corev1.PodCondition{
			Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable,
			Message: fmt.Sprintf("0/%d nodes are ready and match the pod's node selector, node affinity and tolerations", len(nodes)),
		})
		return updateStatus(ctx, s.client, pod, status)
	}
	node := slices.MinFunc(feasible, func(a, b *corev1.Node) int { return cmp.Or(load[a.Name]-load[b.Name], cmp.Compare(a.Name, b.Name)) })
	load[node.Name]++
	return s.client.CoreV1().Pods(pod.Namespace).Bind(ctx, &corev1.Binding{
		Name: pod.Name, UID: pod.UID, Target: corev1.ObjectReference{Kind: "Node", Name: node.Name},
	}, metav1.CreateOptions{})
}

func fits(logger klog.Logger, pod *corev1.Pod, node *corev1.Node) bool {
	taints := node.Spec.Taints
	if node.Spec.Unschedulable {
		taints = append(slices.Clip(taints), corev1.Taint{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule})
	}
	_, untolerated := schedulinghelpers.FindMatchingUntoleratedTaint(logger, taints, pod.Spec.Tolerations,
		func(taint *corev1.Taint) bool { return taint.Effect != corev1.TaintEffectPreferNoSchedule }, true)
	selected, _ := nodeaffinity.GetRequiredNodeAffinity(pod).Match(node) // an invalid term matches no node
	return isReady(node) && selected && !untolerated
}
