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
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
)

// These are the kubelet's reasons for a waiting container.
const (
	invalidImage  = "InvalidImageName"
	invalidConfig = "CreateContainerConfigError"
	creating      = "ContainerCreating"
)

// obstacle is why a kubelet would not start a pod's containers.
type obstacle struct {
	reason, message string
	// event is the reason of the Warning event.
	event string
	// container is empty if the obstacle concerns the whole pod.
	container string
	// rejects is true if the pod fails. Otherwise it waits.
	rejects bool
}

func rejection(reason, message string) *obstacle {
	return &obstacle{reason: reason, message: message, event: reason, rejects: true}
}

func configError(message string) *obstacle {
	return &obstacle{reason: invalidConfig, message: message, event: "Failed"}
}

func mountError(message string) *obstacle {
	return &obstacle{reason: creating, message: message, event: "FailedMount"}
}

// findObstacle returns nil if the pod can run. The checks are in the kubelet's order.
func (k *kubelet) findObstacle(ctx context.Context, pod *corev1.Pod, node *corev1.Node) (*obstacle, error) {
	if pod.Status.PodIP != "" {
		return checkImages(pod), nil // only the images of a running pod can change
	}
	if found := k.admit(ctx, pod, node); found != nil {
		return found, nil
	}
	if found, err := k.checkPodSigners(pod); found != nil || err != nil {
		return found, err
	}
	if found, err := k.checkVolumes(ctx, pod); found != nil || err != nil {
		return found, err
	}
	if found := cmp.Or(checkHostname(pod), checkImages(pod), checkContainers(pod), checkStartup(pod)); found != nil {
		return found, nil
	}
	return k.checkReferences(ctx, pod)
}

// refuse reports an obstacle in the pod's status, and fails the pod if the kubelet would.
func (k *kubelet) refuse(ctx context.Context, pod *corev1.Pod, o obstacle) error {
	if !o.isShownBy(pod) {
		k.events.Event(pod, corev1.EventTypeWarning, o.event, o.message)
	}
	if !o.rejects || !k.mayReject(pod) {
		return cmp.Or(updateStatus(ctx, k.Client, pod, o.waitingStatus(pod)), errCheckAgain)
	}
	err := updateStatus(ctx, k.Client, pod, &corev1.PodStatus{
		Phase: corev1.PodFailed, Reason: o.reason, Message: "Pod was rejected: " + o.message,
		QOSClass: pod.Status.QOSClass, StartTime: new(metav1.Now()), ObservedGeneration: pod.Generation,
	})
	if owner := metav1.GetControllerOf(pod); err == nil && owner != nil {
		k.rejections.GC()
		k.rejections.Next(string(owner.UID), k.rejections.Clock.Now())
	}
	return err
}

// mayReject spaces out the rejections of a controller's pods, because it replaces each failed pod at once. Only its rate limit
// slows it down in a real cluster.
func (k *kubelet) mayReject(pod *corev1.Pod) bool {
	owner := metav1.GetControllerOf(pod)
	return owner == nil || !k.rejections.IsInBackOffSinceUpdate(string(owner.UID), k.rejections.Clock.Now())
}

func (o obstacle) waitingStatus(pod *corev1.Pod) *corev1.PodStatus {
	status := podStatus(Pending, pod, nil)
	status.Phase = pod.Status.Phase // a running pod whose image changes does not become pending again
	if !isScheduled(pod) {          // keep the sign that the scheduler has not checked this pod
		status.Conditions = slices.DeleteFunc(status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodScheduled })
	}
	for _, container := range slices.Concat(status.InitContainerStatuses, status.ContainerStatuses) {
		if waiting := container.State.Waiting; waiting != nil && (o.container == "" || o.container == container.Name) {
			*waiting = corev1.ContainerStateWaiting{Reason: o.reason, Message: o.message}
		}
	}
	var names []string
	for _, container := range pod.Spec.Containers {
		names = append(names, container.Name)
	}
	showUnready(status, names)
	return status
}

func showUnready(status *corev1.PodStatus, containers []string) {
	for _, name := range []corev1.PodConditionType{corev1.ContainersReady, corev1.PodReady} {
		_, condition := podutil.GetPodCondition(status, name)
		condition.Reason = "ContainersNotReady"
		condition.Message = fmt.Sprint("containers with unready status: ", containers)
	}
}

func (o obstacle) isShownBy(pod *corev1.Pod) bool {
	return slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), func(status corev1.ContainerStatus) bool {
		return status.State.Waiting != nil && status.State.Waiting.Message == o.message
	})
}
