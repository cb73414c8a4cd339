// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"

	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
)

// StateAnnotation selects the state of a pod. On a Node, it selects the state in which pods without it start.
const StateAnnotation = testkinds.StateAnnotation

// The values of StateAnnotation.
const (
	Pending   = "Pending"
	Ready     = "Ready"
	NotReady  = "NotReady"
	Succeeded = "Succeeded"
	Failed    = "Failed"
)

const (
	reason            = "Simulated"
	invalidAnnotation = "InvalidAnnotation"
	// podRange is reserved for tests by RFC 2544.
	podRange = "198.18.0.0/16"
)

// syncPod acts as the kubelet of a pod. The node is nil if it does not exist.
func (s *simulator) syncPod(ctx context.Context, pod *corev1.Pod, node *corev1.Node) error {
	var state string
	lostNode := node == nil && (pod.Status.StartTime != nil || s.seenNodes.Has(pod.Spec.NodeName))
	switch deleted := pod.DeletionTimestamp != nil; {
	case deleted && podutil.IsPodTerminal(pod), !deleted && lostNode:
		return forceDelete(ctx, s.client, pod)
	case deleted && node == nil:
		state = Failed
	case deleted:
		state = stoppedState(pod) // the Job controller waits for a terminal phase
	case node == nil, !isReady(node), podutil.IsPodTerminal(pod):
		return nil
	case pod.Status.Phase == corev1.PodPending && pod.Status.PodIP == "":
		state = cmp.Or(pod.Annotations[StateAnnotation], node.Annotations[StateAnnotation], defaultState(pod))
	case pod.Annotations[StateAnnotation] != "":
		state = pod.Annotations[StateAnnotation]
	case pod.Status.Reason == invalidAnnotation, len(pod.Spec.ReadinessGates) > 0 && podutil.IsContainersReadyConditionTrue(pod.Status):
		state = Ready
	default: // keep the status that a test writes
		return nil
	}
	return updateStatus(ctx, s.client, pod, s.statusIn(state, pod))
}

func belongsToJob(pod *corev1.Pod) bool {
	owner := metav1.GetControllerOf(pod)
	return owner != nil && owner.APIVersion == "batch/v1" && owner.Kind == "Job"
}

func defaultState(pod *corev1.Pod) string {
	if belongsToJob(pod) {
		return Succeeded
	}
	return Ready
}

// stoppedState is the state after SIGTERM. A server exits with 0, but a Job's pod has not finished its work.
func stoppedState(pod *corev1.Pod) string {
	if pod.Status.Phase == corev1.PodRunning && !completes(pod) {
		return Succeeded
	}
	return Failed
}

func (s *simulator) statusIn(state string, pod *corev1.Pod) *corev1.PodStatus {
	return podStatus(state, pod, s.nextPodIP)
}

func (s *simulator) nextPodIP() string {
	s.lastPodIP++
	address := netip.MustParsePrefix(podRange).Addr().As4()
	address[2], address[3] = byte(s.lastPodIP>>8), byte(s.lastPodIP)
	return netip.AddrFrom4(address).String()
}

// podStatus returns the status of a pod in a state. It calls newIP when the pod starts.
func podStatus(state string, pod *corev1.Pod, newIP func() string) *corev1.PodStatus {
	status := pod.Status.DeepCopy()
	status.StartTime, status.ObservedGeneration = cmp.Or(status.StartTime, new(metav1.Now())), pod.Generation
	status.Reason, status.Message = "", ""
	switch state {
	case Pending, Succeeded, Failed:
		status.Phase = corev1.PodPhase(state)
	case Ready, NotReady:
		status.Phase = corev1.PodRunning
	default:
		status.Reason = invalidAnnotation
		status.Message = fmt.Sprintf("%s is %q, but must be Pending, Ready, NotReady, Succeeded or Failed", StateAnnotation, state)
		return status
	}
	if status.PodIP == "" && state != Pending {
		status.PodIP = newIP()
	}

	initialized := status.PodIP != ""
	status.InitContainerStatuses, status.ContainerStatuses = nil, nil
	for _, container := range pod.Spec.InitContainers {
		current := containerStatus(container, state, *status.StartTime)
		if initialized && !podutil.IsRestartableInitContainer(&container) {
			current = containerStatus(container, Succeeded, *status.StartTime)
			current.Ready = true
		}
		status.InitContainerStatuses = append(status.InitContainerStatuses, current)
	}
	for _, container := range pod.Spec.Containers {
		status.ContainerStatuses = append(status.ContainerStatuses, containerStatus(container, state, *status.StartTime))
	}

	gated := slices.ContainsFunc(pod.Spec.ReadinessGates, func(gate corev1.PodReadinessGate) bool {
		_, condition := podutil.GetPodCondition(status, gate.ConditionType)
		return condition == nil || condition.Status != corev1.ConditionTrue
	})
	setCondition(status, corev1.PodScheduled, true)
	setCondition(status, corev1.PodInitialized, initialized)
	setCondition(status, corev1.ContainersReady, state == Ready)
	setCondition(status, corev1.PodReady, state == Ready && !gated)
	return status
}

func containerStatus(container corev1.Container, state string, started metav1.Time) corev1.ContainerStatus {
	status := corev1.ContainerStatus{Name: container.Name, Image: container.Image, Ready: state == Ready}
	switch state {
	case Pending:
		status.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}
	case Succeeded:
		status.State.Terminated = &corev1.ContainerStateTerminated{Reason: "Completed", StartedAt: started, FinishedAt: started}
	case Failed:
		status.State.Terminated = &corev1.ContainerStateTerminated{Reason: "Error", ExitCode: 1, StartedAt: started, FinishedAt: metav1.Now()}
	default:
		status.State.Running = &corev1.ContainerStateRunning{StartedAt: started}
	}
	status.Started = new(status.State.Running != nil)
	return status
}

func setCondition(status *corev1.PodStatus, name corev1.PodConditionType, holds bool) {
	condition := corev1.PodCondition{Type: name, Status: corev1.ConditionFalse}
	if holds {
		condition.Status = corev1.ConditionTrue
	}
	podutil.UpdatePodCondition(status, &condition)
}

// offsetOf returns the position of an address in podRange, or 0.
func offsetOf(text string) int {
	address, _ := netip.ParseAddr(text)
	if !netip.MustParsePrefix(podRange).Contains(address) {
		return 0
	}
	return int(address.As4()[2])<<8 | int(address.As4()[3])
}

func updateStatus(ctx context.Context, client kubernetes.Interface, pod *corev1.Pod, status *corev1.PodStatus) error {
	if equality.Semantic.DeepEqual(&pod.Status, status) {
		return nil
	}
	pod = pod.DeepCopy()
	pod.Status = *status
	_, err := client.CoreV1().Pods(pod.Namespace).UpdateStatus(ctx, pod, metav1.UpdateOptions{})
	return err
}

// forceDelete ends a pod's grace period. Its finalizers still apply.
func forceDelete(ctx context.Context, client kubernetes.Interface, pod *corev1.Pod) error {
	if grace := pod.DeletionGracePeriodSeconds; grace != nil && *grace == 0 {
		return nil
	}
	return client.CoreV1().Pods(pod.Namespace).Delete(ctx, pod.Name, metav1.DeleteOptions{
		GracePeriodSeconds: new(int64(0)), Preconditions: metav1.NewUIDPreconditions(string(pod.UID)),
	})
}
