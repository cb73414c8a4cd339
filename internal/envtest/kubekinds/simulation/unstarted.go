// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
)

// addUnstarted checks the workloads whose pods the kubelet may not have seen, as after a command that does not wait.
func (m *missingReferences) addUnstarted(ctx context.Context) error {
	pods, err := m.unstartedPods(ctx)
	if err != nil {
		return err
	}
	for _, pod := range pods {
		if _, err := m.checkPodSigners(pod); err != nil {
			return err
		}
		gaps, err := m.findGaps(ctx, pod.Namespace, slices.Concat(volumeReferences(pod), environmentReferences(pod), pullReferences(pod)))
		if err != nil {
			return err
		}
		if len(gaps) == 0 {
			continue
		}
		namespace, err := m.Client.CoreV1().Namespaces().Get(ctx, pod.Namespace, metav1.GetOptions{})
		if err != nil && !apierrors.IsNotFound(err) {
			return err
		}
		if err != nil || namespace.DeletionTimestamp != nil {
			continue // its objects are deleted in any order
		}
		for _, g := range gaps {
			m.add(g, assumptions.WorkloadOf(pod))
		}
	}
	return nil
}

// unstartedPods returns the pending pods without a controller, and a pod like the next one of each incomplete workload.
func (c Cluster) unstartedPods(ctx context.Context) (pods []*corev1.Pod, _ error) {
	var all metav1.ListOptions
	deployments, deploymentErr := c.Client.AppsV1().Deployments("").List(ctx, all)
	statefulSets, statefulSetErr := c.Client.AppsV1().StatefulSets("").List(ctx, all)
	daemonSets, daemonSetErr := c.Client.AppsV1().DaemonSets("").List(ctx, all)
	jobs, jobErr := c.Client.BatchV1().Jobs("").List(ctx, all)
	cronJobs, cronJobErr := c.Client.BatchV1().CronJobs("").List(ctx, all)
	replicaSets, replicaSetErr := c.Client.AppsV1().ReplicaSets("").List(ctx, all)
	pending, podErr := c.Client.CoreV1().Pods("").List(ctx, metav1.ListOptions{FieldSelector: "status.phase=Pending"})
	if err := errors.Join(deploymentErr, statefulSetErr, daemonSetErr, jobErr, cronJobErr, replicaSetErr, podErr); err != nil {
		return nil, err
	}
	add := func(kind string, owner metav1.ObjectMeta, spec corev1.PodSpec, incomplete bool) {
		if incomplete && owner.DeletionTimestamp == nil {
			controller := metav1.OwnerReference{Kind: kind, Name: owner.Name, Controller: new(true)}
			metadata := metav1.ObjectMeta{Namespace: owner.Namespace, OwnerReferences: []metav1.OwnerReference{controller}}
			pods = append(pods, &corev1.Pod{ObjectMeta: metadata, Spec: spec})
		}
	}
	for _, d := range deployments.Items {
		rolledOut := d.Status.ObservedGeneration == d.Generation && d.Status.UpdatedReplicas > 0 && d.Status.UnavailableReplicas == 0
		add("Deployment", d.ObjectMeta, d.Spec.Template.Spec, *d.Spec.Replicas > 0 && !rolledOut)
	}
	for _, s := range statefulSets.Items {
		rolledOut := s.Status.ObservedGeneration == s.Generation && min(s.Status.UpdatedReplicas, s.Status.ReadyReplicas) >= *s.Spec.Replicas
		add("StatefulSet", s.ObjectMeta, s.Spec.Template.Spec, *s.Spec.Replicas > 0 && !rolledOut)
	}
	for _, d := range daemonSets.Items {
		rolledOut := d.Status.ObservedGeneration == d.Generation && d.Status.DesiredNumberScheduled > 0 &&
			min(d.Status.UpdatedNumberScheduled, d.Status.NumberReady) >= d.Status.DesiredNumberScheduled
		add("DaemonSet", d.ObjectMeta, d.Spec.Template.Spec, !rolledOut)
	}
	for _, job := range jobs.Items {
		add("Job", job.ObjectMeta, job.Spec.Template.Spec, job.Status.Succeeded+job.Status.Failed == 0 && !*job.Spec.Suspend)
	}
	for _, job := range cronJobs.Items {
		add("CronJob", job.ObjectMeta, job.Spec.JobTemplate.Spec.Template.Spec, !*job.Spec.Suspend)
	}
	for _, s := range replicaSets.Items {
		add("ReplicaSet", s.ObjectMeta, s.Spec.Template.Spec, metav1.GetControllerOf(&s) == nil && s.Status.ReadyReplicas < *s.Spec.Replicas)
	}
	for _, pod := range pending.Items {
		add("Pod", pod.ObjectMeta, pod.Spec, metav1.GetControllerOf(&pod) == nil)
	}
	return pods, nil
}
