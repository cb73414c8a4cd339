// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	"k8s.io/kubernetes/pkg/scheduler"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/util/parsers"
)

// These are the kubelet's reasons for a waiting container.
const (
	invalidImage  = "InvalidImageName"
	invalidConfig = "CreateContainerConfigError"
	creating      = "ContainerCreating"
)

// obstacle is why a kubelet would not start a pod's containers.
type obstacle struct{ reason, message string }

func (o obstacle) statusOf(pod *corev1.Pod) *corev1.PodStatus {
	status := podStatus(Pending, pod, nil)
	status.Phase = pod.Status.Phase // a running pod whose image changes does not become pending again
	if !isScheduled(pod) {          // keep the sign that the scheduler has not checked this pod
		status.Conditions = slices.DeleteFunc(status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodScheduled })
	}
	for i := range status.ContainerStatuses {
		status.ContainerStatuses[i].State.Waiting = &corev1.ContainerStateWaiting{Reason: o.reason, Message: o.message}
	}
	return status
}

// findObstacle returns nil if the pod can run. It records an event for each new obstacle.
func (k *kubelet) findObstacle(ctx context.Context, pod *corev1.Pod, node *corev1.Node) (found *obstacle, err error) {
	found = checkImages(pod)
	starting := pod.Status.PodIP == ""
	if found == nil && starting && !isScheduled(pod) {
		if found, err = k.checkPlacement(ctx, pod, node); err != nil {
			return nil, err
		}
	}
	blocks := true
	if found == nil && starting {
		found, err = k.checkReferences(ctx, pod)
		blocks = k.StrictReferences // a Job that would create the object does not run here
	}
	if found != nil && !found.isShownBy(pod) {
		k.events.Event(pod, corev1.EventTypeWarning, found.eventReason(), found.message)
	}
	if !blocks {
		return nil, err
	}
	return found, err
}

func (o obstacle) eventReason() string {
	if o.reason == creating {
		return "FailedMount"
	}
	return "Failed"
}

func (o obstacle) isShownBy(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(status corev1.ContainerStatus) bool {
		return status.State.Waiting != nil && status.State.Waiting.Message == o.message
	})
}

func checkImages(pod *corev1.Pod) *obstacle {
	for _, container := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if _, _, _, err := parsers.ParseImageName(container.Image); err != nil {
			return &obstacle{invalidImage, err.Error()}
		}
	}
	return nil
}

// checkPlacement checks a pod that names its node itself. A kubelet would fail one that does not fit. Here it stays
// pending, because its controller would replace it without pause.
func (k *kubelet) checkPlacement(ctx context.Context, pod *corev1.Pod, node *corev1.Node) (*obstacle, error) {
	if found := k.admit(pod, node); found != nil {
		return found, nil
	}
	for _, volume := range pod.Spec.Volumes {
		if volume.PersistentVolumeClaim == nil {
			continue
		}
		name := volume.PersistentVolumeClaim.ClaimName
		claim, err := k.Client.CoreV1().PersistentVolumeClaims(pod.Namespace).Get(ctx, name, metav1.GetOptions{})
		if err != nil && !apierrors.IsNotFound(err) {
			return nil, err
		}
		if err != nil || claim.Status.Phase != corev1.ClaimBound {
			return &obstacle{creating, fmt.Sprintf("persistentvolumeclaim %q is missing or not bound", name)}, nil
		}
	}
	return nil, nil
}

// admit reserves the node's resources for a pod, if it fits.
func (k *kubelet) admit(pod *corev1.Pod, node *corev1.Node) *obstacle {
	k.mu.Lock()
	defer k.mu.Unlock()
	info, admitted := framework.NewNodeInfo(), sets.New[types.UID]()
	info.SetNode(node)
	for _, other := range k.podsOn(node.Name) {
		holdsResources := isScheduled(other) || k.admitted[node.Name].Has(other.UID)
		if holdsResources && other.UID != pod.UID && !podutil.IsPodTerminal(other) {
			info.AddPod(other)
			admitted.Insert(other.UID)
		}
	}
	if failures := scheduler.AdmissionCheck(pod, info, false); len(failures) > 0 {
		if lacking := failures[0].InsufficientResource; lacking != nil {
			return &obstacle{"OutOf" + string(lacking.ResourceName), lacking.Reason}
		}
		return &obstacle{failures[0].Name, failures[0].Reason}
	}
	k.admitted[node.Name] = admitted.Insert(pod.UID)
	return nil
}
