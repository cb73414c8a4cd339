// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package assumptions

import (
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// WorkloadOf returns the kind and name of the object that a user wrote to get a pod, such as "Deployment default/web".
func WorkloadOf(pod *corev1.Pod) string {
	kind, name := "Pod", pod.Name
	if owner := metav1.GetControllerOf(pod); owner != nil {
		kind = owner.Kind
		name = owner.Name
	}
	if deployment, found := strings.CutSuffix(name, "-"+pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey]); found && kind == "ReplicaSet" {
		kind = "Deployment"
		name = deployment
	}
	return kind + " " + pod.Namespace + "/" + name
}

// Workload is an object with a pod template.
type Workload struct {
	metav1.ObjectMeta
	Kind string
	Pod  corev1.PodSpec
	// Idle says why its spec asks for no pod. It is empty otherwise.
	Idle string
}

// Subject returns the kind and name, as WorkloadOf does.
func (w Workload) Subject() string { return w.Kind + " " + w.Namespace + "/" + w.Name }

// AsWorkload returns the zero value for other kinds, and for the ReplicaSets of a controller.
func AsWorkload(object runtime.Object) (w Workload) {
	idleIf := func(holds bool, cause string) {
		if holds {
			w.Idle = cause
		}
	}
	const noReplicas = "it has 0 replicas"
	const suspended = "it is suspended"
	switch o := object.(type) {
	case *appsv1.DaemonSet:
		w = Workload{ObjectMeta: o.ObjectMeta, Kind: "DaemonSet", Pod: o.Spec.Template.Spec}
	case *appsv1.Deployment:
		w = Workload{ObjectMeta: o.ObjectMeta, Kind: "Deployment", Pod: o.Spec.Template.Spec}
		idleIf(o.Spec.Paused && o.Status.Replicas == 0, "it is paused")
		idleIf(*o.Spec.Replicas == 0, noReplicas)
	case *appsv1.StatefulSet:
		w = Workload{ObjectMeta: o.ObjectMeta, Kind: "StatefulSet", Pod: o.Spec.Template.Spec}
		idleIf(*o.Spec.Replicas == 0, noReplicas)
	case *appsv1.ReplicaSet:
		if metav1.GetControllerOf(o) == nil {
			w = Workload{ObjectMeta: o.ObjectMeta, Kind: "ReplicaSet", Pod: o.Spec.Template.Spec}
			idleIf(*o.Spec.Replicas == 0, noReplicas)
		}
	case *corev1.ReplicationController:
		w = Workload{ObjectMeta: o.ObjectMeta, Kind: "ReplicationController", Pod: o.Spec.Template.Spec}
		idleIf(*o.Spec.Replicas == 0, noReplicas)
	case *batchv1.Job:
		w = Workload{ObjectMeta: o.ObjectMeta, Kind: "Job", Pod: o.Spec.Template.Spec}
		if manager := o.Spec.ManagedBy; manager != nil && *manager != batchv1.JobControllerName {
			idleIf(o.Status.StartTime == nil, "it is managed by "+*manager)
		}
		idleIf(o.Spec.Completions != nil && *o.Spec.Completions == 0, "it needs 0 completions")
		idleIf(*o.Spec.Parallelism == 0, "its parallelism is 0")
		idleIf(*o.Spec.Suspend, suspended)
	case *batchv1.CronJob:
		w = Workload{ObjectMeta: o.ObjectMeta, Kind: "CronJob", Pod: o.Spec.JobTemplate.Spec.Template.Spec}
		idleIf(o.Status.LastScheduleTime == nil, "it has not been due yet")
		idleIf(o.Status.LastScheduleTime == nil && *o.Spec.Suspend, suspended)
	}
	return w
}
