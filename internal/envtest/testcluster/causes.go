// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testcluster

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
)

// causes explains each object by the state of one of its pods, or else by its latest warning.
func (s snapshot) causes(ofPod func(*corev1.Pod) string) map[types.UID]string {
	causes := map[types.UID]string{}
	slices.SortStableFunc(s.events.Items, func(a, b corev1.Event) int { return a.LastTimestamp.Compare(b.LastTimestamp.Time) })
	for _, event := range s.events.Items {
		causes[event.InvolvedObject.UID] = event.Message
	}
	passToOwner := func(object metav1.Object) {
		if owner := metav1.GetControllerOf(object); owner != nil && causes[object.GetUID()] != "" {
			causes[owner.UID] = causes[object.GetUID()]
		}
	}
	for _, pod := range s.pods.Items {
		causes[pod.UID] = ofPod(&pod)
		passToOwner(&pod)
	}
	for _, set := range s.replicaSets.Items {
		if set.Status.AvailableReplicas < *set.Spec.Replicas {
			passToOwner(&set)
		}
	}
	return causes
}

// podFault says what keeps a pod from working. It returns "" if the pod works, or may only need more time.
func (s snapshot) podFault(pod *corev1.Pod) string {
	switch state := pod.Annotations[testkinds.StateAnnotation]; {
	case isEndlessHook(pod):
		return "a Helm hook or test never ends with restartPolicy: Always"
	case works(pod), pod.DeletionTimestamp != nil:
		return ""
	case statedCause(pod) != "":
		return statedCause(pod)
	case isUnreadyState(state):
		return fmt.Sprintf("pod %s has the annotation %s=%s", pod.Name, testkinds.StateAnnotation, state)
	case pod.Spec.NodeName != "":
		return s.nodeFault(pod.Spec.NodeName)
	case pod.Spec.SchedulerName != corev1.DefaultSchedulerName:
		return podDelay(pod)
	}
	return ""
}

func (s snapshot) nodeFault(name string) string {
	// The server sorts a list by name.
	i, found := slices.BinarySearchFunc(s.nodes.Items, name, func(n corev1.Node, name string) int { return strings.Compare(n.Name, name) })
	if !found {
		return fmt.Sprintf("node %s does not exist", name)
	}
	node := &s.nodes.Items[i]
	for _, condition := range node.Status.Conditions {
		if condition.Type == corev1.NodeReady && condition.Status != corev1.ConditionTrue {
			return fmt.Sprintf("node %s is not ready", name)
		}
	}
	if state := node.Annotations[testkinds.StateAnnotation]; isUnreadyState(state) {
		return fmt.Sprintf("node %s has the annotation %s=%s", name, testkinds.StateAnnotation, state)
	}
	return ""
}

func isUnreadyState(state string) bool {
	return state != "" && state != "Ready" && state != "Succeeded"
}

// podDelay says how far a pod has come. It returns "" if the pod works.
func podDelay(pod *corev1.Pod) string {
	switch {
	case pod.DeletionTimestamp != nil:
		return fmt.Sprintf("pod %s is being deleted", pod.Name)
	case works(pod):
		return ""
	case pod.Spec.NodeName == "":
		return fmt.Sprintf("pod %s waits for the scheduler %q", pod.Name, pod.Spec.SchedulerName)
	}
	return fmt.Sprintf("pod %s is %s on node %s, and not ready", pod.Name, pod.Status.Phase, pod.Spec.NodeName)
}

// works does not count the success of a pod that was stopped.
func works(pod *corev1.Pod) bool {
	return hasCondition(pod, corev1.PodReady) || (pod.Status.Phase == corev1.PodSucceeded && pod.DeletionTimestamp == nil)
}

func isEndlessHook(pod *corev1.Pod) bool {
	return hasCondition(pod, corev1.PodReady) && pod.Annotations["helm.sh/hook"] != ""
}

func hasCondition(pod *corev1.Pod, name corev1.PodConditionType) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == name && c.Status == corev1.ConditionTrue })
}

// statedCause returns what the scheduler or the kubelet has said about a pod that is not ready, or "".
func statedCause(pod *corev1.Pod) string {
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodScheduled && condition.Status == corev1.ConditionFalse {
			// The further sentences say that preemption would not help.
			first, _, _ := strings.Cut(condition.Message, ". ")
			return condition.Reason + ": " + first
		}
	}
	for _, container := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if waiting := container.State.Waiting; waiting != nil && waiting.Message != "" {
			return waiting.Reason + ": " + waiting.Message
		}
	}
	if pod.Status.Message != "" {
		return pod.Status.Reason + ": " + pod.Status.Message
	}
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.ContainersReady && condition.Message != "" {
			return condition.Reason + ": " + condition.Message
		}
	}
	for _, gate := range pod.Spec.ReadinessGates {
		if hasCondition(pod, corev1.ContainersReady) && !hasCondition(pod, gate.ConditionType) {
			return fmt.Sprintf("ReadinessGatesNotReady: the condition %q is not True", gate.ConditionType)
		}
	}
	return ""
}
