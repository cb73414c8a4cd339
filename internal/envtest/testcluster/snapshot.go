// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testcluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
)

// snapshot holds the objects of all namespaces.
type snapshot struct {
	deployments  *appsv1.DeploymentList
	replicaSets  *appsv1.ReplicaSetList
	statefulSets *appsv1.StatefulSetList
	daemonSets   *appsv1.DaemonSetList
	jobs         *batchv1.JobList
	pods         *corev1.PodList
	claims       *corev1.PersistentVolumeClaimList
	events       *corev1.EventList
	cronJobs     *batchv1.CronJobList
	controllers  *corev1.ReplicationControllerList
	nodes        *corev1.NodeList
}

func takeSnapshot(ctx context.Context, client kubernetes.Interface) (snapshot, error) {
	var s snapshot
	var errs [11]error
	var all metav1.ListOptions
	s.deployments, errs[0] = client.AppsV1().Deployments("").List(ctx, all)
	s.replicaSets, errs[1] = client.AppsV1().ReplicaSets("").List(ctx, all)
	s.statefulSets, errs[2] = client.AppsV1().StatefulSets("").List(ctx, all)
	s.daemonSets, errs[3] = client.AppsV1().DaemonSets("").List(ctx, all)
	s.jobs, errs[4] = client.BatchV1().Jobs("").List(ctx, all)
	s.pods, errs[5] = client.CoreV1().Pods("").List(ctx, all)
	s.claims, errs[6] = client.CoreV1().PersistentVolumeClaims("").List(ctx, all)
	s.events, errs[7] = client.CoreV1().Events("").List(ctx, metav1.ListOptions{FieldSelector: "type=" + corev1.EventTypeWarning})
	s.cronJobs, errs[8] = client.BatchV1().CronJobs("").List(ctx, all)
	s.controllers, errs[9] = client.CoreV1().ReplicationControllers("").List(ctx, all)
	s.nodes, errs[10] = client.CoreV1().Nodes().List(ctx, all)
	return s, errors.Join(errs[:]...)
}

// idle returns the workloads that ask for no pod.
func (s snapshot) idle() (findings []finding) {
	for _, list := range []runtime.Object{s.deployments, s.replicaSets, s.controllers, s.statefulSets, s.jobs, s.cronJobs} {
		objects, _ := meta.ExtractList(list) // they are all lists
		for _, object := range objects {
			if w := assumptions.AsWorkload(object); w.Idle != "" && w.DeletionTimestamp == nil {
				findings = append(findings, finding{object: w.Subject(), state: w.Idle})
			}
		}
	}
	return findings
}

// explainUnready omits the objects that may only need more time, unless all is true.
func (s snapshot) explainUnready(all bool) (findings []finding) {
	faults := s.causes(s.podFault)
	delays := s.causes(podDelay)
	for _, w := range append(s.unready(), s.unboundClaims()...) {
		if all || faults[w.UID] != "" {
			cause := cmp.Or(faults[w.UID], delays[w.UID], w.delay)
			findings = append(findings, finding{fmt.Sprintf("%s %s/%s", w.kind, w.Namespace, w.Name), w.state, cause})
		}
	}
	return findings
}

type workload struct {
	metav1.ObjectMeta
	kind, state string
	// delay is the cause if no pod or Event has one.
	delay string
}

const unobserved = "its controller has not acted on it"

// rollout is the progress of a workload with replicas.
type rollout struct {
	wanted, ready, available, updated int32
	observedGeneration                int64
	// held is true if the spec keeps old pods from being replaced.
	held bool
}

func (r rollout) delay(generation int64) string {
	switch {
	case r.observedGeneration < generation:
		return unobserved
	case r.held && r.updated < r.wanted:
		return "it is paused, or its updateStrategy keeps the old pods"
	case r.available < r.wanted && r.ready >= r.wanted && r.updated >= r.wanted:
		return "its pods have not been ready for minReadySeconds"
	case r.available < r.wanted || r.updated < r.wanted:
		return "its rollout is in progress"
	}
	return ""
}

func (s snapshot) unready() (found []workload) {
	add := func(object runtime.Object, kind string, metadata metav1.ObjectMeta, r rollout) {
		if delay := r.delay(metadata.Generation); delay != "" && assumptions.AsWorkload(object).Idle == "" {
			found = append(found, workload{metadata, kind, fmt.Sprintf("%d of %d available, %d up to date", r.available, r.wanted, r.updated), delay})
		}
	}
	for _, d := range s.deployments.Items {
		t := d.Status
		// The counts of a stalled rollout can be complete, because they include the pods of both revisions.
		available := min(t.AvailableReplicas, max(*d.Spec.Replicas-t.UnavailableReplicas, 0))
		add(&d, "Deployment", d.ObjectMeta, rollout{*d.Spec.Replicas, t.ReadyReplicas, available, t.UpdatedReplicas, t.ObservedGeneration, d.Spec.Paused})
	}
	for _, r := range s.replicaSets.Items {
		if t := r.Status; !isControlledBy(&r, "Deployment") {
			add(&r, "ReplicaSet", r.ObjectMeta, rollout{*r.Spec.Replicas, t.ReadyReplicas, t.AvailableReplicas, t.Replicas, t.ObservedGeneration, false})
		}
	}
	for _, r := range s.controllers.Items {
		t := r.Status
		add(&r, "ReplicationController", r.ObjectMeta,
			rollout{*r.Spec.Replicas, t.ReadyReplicas, t.AvailableReplicas, t.Replicas, t.ObservedGeneration, false})
	}
	for _, set := range s.statefulSets.Items {
		t, strategy := set.Status, set.Spec.UpdateStrategy
		held := strategy.Type == appsv1.OnDeleteStatefulSetStrategyType ||
			(strategy.RollingUpdate != nil && ptr.Deref(strategy.RollingUpdate.Partition, 0) > 0)
		add(&set, "StatefulSet", set.ObjectMeta,
			rollout{*set.Spec.Replicas, t.ReadyReplicas, t.AvailableReplicas, t.UpdatedReplicas, t.ObservedGeneration, held})
	}
	for _, d := range s.daemonSets.Items {
		t := d.Status
		held := d.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType
		add(&d, "DaemonSet", d.ObjectMeta,
			rollout{t.DesiredNumberScheduled, t.NumberReady, t.NumberAvailable, t.UpdatedNumberScheduled, t.ObservedGeneration, held})
	}
	for _, job := range s.jobs.Items {
		if job.Status.CompletionTime == nil && assumptions.AsWorkload(&job).Idle == "" {
			delay := "its pods have not finished"
			if job.Status.StartTime == nil {
				delay = unobserved
			}
			found = append(found, workload{job.ObjectMeta, "Job", "not complete", delay})
		}
	}
	for _, pod := range s.pods.Items {
		if !isControlledBy(&pod, "ReplicaSet", "ReplicationController", "StatefulSet", "DaemonSet", "Job") && (!works(&pod) || isEndlessHook(&pod)) {
			found = append(found, workload{ObjectMeta: pod.ObjectMeta, kind: "Pod", state: string(pod.Status.Phase)})
		}
	}
	return slices.DeleteFunc(found, func(w workload) bool { return w.DeletionTimestamp != nil })
}

func (s snapshot) unboundClaims() (found []workload) {
	for _, claim := range s.claims.Items {
		if claim.Status.Phase != corev1.ClaimBound {
			found = append(found, workload{ObjectMeta: claim.ObjectMeta, kind: "PersistentVolumeClaim", state: string(claim.Status.Phase)})
		}
	}
	return found
}

func isControlledBy(object metav1.Object, kinds ...string) bool {
	owner := metav1.GetControllerOf(object)
	return owner != nil && slices.Contains(kinds, owner.Kind)
}
