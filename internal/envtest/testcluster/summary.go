// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testcluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
)

const summaryTimeout = 30 * time.Second

// Summary returns lines that say which workloads are or were not ready, and which deletions are stuck. With an error, they may be
// incomplete.
func (c *Cluster) Summary(ctx context.Context) ([]string, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), summaryTimeout)
	defer cancel()
	client, err := kubernetes.NewForConfig(c.loopback) // the command may have changed the kubeconfig
	if err != nil {
		return nil, err
	}
	s, err := takeSnapshot(ctx, client)
	if err != nil {
		return nil, err
	}
	unready := s.explainUnready()
	stuck, err := stuckDeletions(ctx, c.loopback)
	neverStarted := c.history.explain(s, unready)
	return slices.Concat(
		assumptions.Section("Not ready in the test cluster:", unready, finding.lines),
		assumptions.Section("Had pods that never started, and were deleted or rolled back:", neverStarted, finding.lines),
		assumptions.Section("Not deleted yet:", stuck, finding.lines),
	), err
}

// finding is an object, such as "Deployment default/web", with an optional state and cause.
type finding struct{ object, state, cause string }

func (f finding) lines() []string {
	lines := []string{strings.TrimSuffix(f.object+": "+f.state, ": ")}
	if f.cause != "" {
		lines = append(lines, "  "+f.cause)
	}
	return lines
}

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
}

func takeSnapshot(ctx context.Context, client kubernetes.Interface) (snapshot, error) {
	var s snapshot
	var errs [8]error
	var all metav1.ListOptions
	s.deployments, errs[0] = client.AppsV1().Deployments("").List(ctx, all)
	s.replicaSets, errs[1] = client.AppsV1().ReplicaSets("").List(ctx, all)
	s.statefulSets, errs[2] = client.AppsV1().StatefulSets("").List(ctx, all)
	s.daemonSets, errs[3] = client.AppsV1().DaemonSets("").List(ctx, all)
	s.jobs, errs[4] = client.BatchV1().Jobs("").List(ctx, all)
	s.pods, errs[5] = client.CoreV1().Pods("").List(ctx, all)
	s.claims, errs[6] = client.CoreV1().PersistentVolumeClaims("").List(ctx, all)
	s.events, errs[7] = client.CoreV1().Events("").List(ctx, metav1.ListOptions{FieldSelector: "type=" + corev1.EventTypeWarning})
	return s, errors.Join(errs[:]...)
}

func (s snapshot) explainUnready() (findings []finding) {
	causes := s.causes()
	for _, w := range s.unready() {
		findings = append(findings, finding{fmt.Sprintf("%s %s/%s", w.kind, w.Namespace, w.Name), w.state, causes[w.UID]})
	}
	return findings
}

type workload struct {
	metav1.ObjectMeta
	kind, state string
}

func (s snapshot) unready() (found []workload) {
	addReplicated := func(object metav1.ObjectMeta, kind string, wanted, available, updated int32) {
		if available < wanted || updated < wanted {
			found = append(found, workload{object, kind, fmt.Sprintf("%d of %d available, %d up to date", available, wanted, updated)})
		}
	}
	for _, d := range s.deployments.Items {
		// The counts of a stalled rollout can be complete, because they include the pods of both revisions.
		available := min(d.Status.AvailableReplicas, max(*d.Spec.Replicas-d.Status.UnavailableReplicas, 0))
		addReplicated(d.ObjectMeta, "Deployment", *d.Spec.Replicas, available, d.Status.UpdatedReplicas)
	}
	for _, r := range s.replicaSets.Items {
		if !isControlledBy(&r, "Deployment") {
			addReplicated(r.ObjectMeta, "ReplicaSet", *r.Spec.Replicas, r.Status.AvailableReplicas, r.Status.Replicas)
		}
	}
	for _, set := range s.statefulSets.Items {
		addReplicated(set.ObjectMeta, "StatefulSet", *set.Spec.Replicas, set.Status.AvailableReplicas, set.Status.UpdatedReplicas)
	}
	for _, d := range s.daemonSets.Items {
		addReplicated(d.ObjectMeta, "DaemonSet", d.Status.DesiredNumberScheduled, d.Status.NumberAvailable, d.Status.UpdatedNumberScheduled)
	}
	for _, job := range s.jobs.Items {
		if ptr.Deref(job.Spec.Suspend, false) {
			found = append(found, workload{job.ObjectMeta, "Job", "suspended"})
		} else if job.Status.CompletionTime == nil {
			found = append(found, workload{job.ObjectMeta, "Job", "not complete"})
		}
	}
	for _, pod := range s.pods.Items {
		if podCause(&pod) != "" && !isControlledBy(&pod, "ReplicaSet", "StatefulSet", "DaemonSet", "Job") {
			found = append(found, workload{pod.ObjectMeta, "Pod", string(pod.Status.Phase)})
		}
	}
	for _, claim := range s.claims.Items {
		if claim.Status.Phase != corev1.ClaimBound {
			found = append(found, workload{claim.ObjectMeta, "PersistentVolumeClaim", string(claim.Status.Phase)})
		}
	}
	return found
}

func isControlledBy(object metav1.Object, kinds ...string) bool {
	owner := metav1.GetControllerOf(object)
	return owner != nil && slices.Contains(kinds, owner.Kind)
}

// causes explains each object by the state of one of its pods, or else by its latest warning.
func (s snapshot) causes() map[types.UID]string {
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
	// A stated cause wins over that of a replacement pod which nothing has looked at yet.
	for _, stated := range []bool{false, true} {
		for _, pod := range s.pods.Items {
			if (statedCause(&pod) != "") == stated {
				causes[pod.UID] = podCause(&pod)
				passToOwner(&pod)
			}
		}
	}
	for _, set := range s.replicaSets.Items {
		if set.Status.AvailableReplicas < *set.Spec.Replicas {
			passToOwner(&set)
		}
	}
	return causes
}

// podCause returns "" for a pod that is ready or has succeeded.
func podCause(pod *corev1.Pod) string {
	switch {
	case pod.Status.Phase == corev1.PodSucceeded:
		return ""
	case isReady(pod) && pod.Annotations["helm.sh/hook"] != "":
		return "a Helm hook or test never ends with restartPolicy: Always"
	case isReady(pod):
		return ""
	case statedCause(pod) != "":
		return statedCause(pod)
	case pod.Spec.NodeName == "":
		return fmt.Sprintf("pod %s waits for the scheduler %q", pod.Name, pod.Spec.SchedulerName)
	}
	return fmt.Sprintf("pod %s is %s on node %s, and not ready", pod.Name, pod.Status.Phase, pod.Spec.NodeName)
}

func isReady(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// statedCause returns what the scheduler or the kubelet has said about a pod that does not run, or "".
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
	return ""
}
