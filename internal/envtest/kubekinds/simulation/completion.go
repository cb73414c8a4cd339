// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
)

// helmHookAnnotation lists the events at which Helm creates an object.
const helmHookAnnotation = "helm.sh/hook"

// maxJobWait bounds the wait for the controllers when a command ends.
const maxJobWait = 10 * time.Second

// completes reports whether a pod belongs to a Job, or is one of Helm's hooks and tests.
func completes(pod *corev1.Pod) bool {
	isHook := pod.Annotations[helmHookAnnotation] != "" && pod.Spec.RestartPolicy != corev1.RestartPolicyAlways
	return isHook || belongsToJob(pod)
}

// completionOf returns what the success of such a pod would assume.
func (k *kubelet) completionOf(ctx context.Context, pod *corev1.Pod) (assumptions.Assumption, error) {
	if !belongsToJob(pod) {
		return completion("Pod", pod.ObjectMeta), nil
	}
	job, err := k.Client.BatchV1().Jobs(pod.Namespace).Get(ctx, metav1.GetControllerOf(pod).Name, metav1.GetOptions{})
	if err != nil {
		return assumptions.Assumption{}, err
	}
	return completion("Job", job.ObjectMeta), nil
}

// awaitJobs waits until the kubelet or the scheduler has decided on the pods of new Jobs. Otherwise the assumptions of a command
// that does not wait for them would differ between runs.
func (k *kubelet) awaitJobs(ctx context.Context) error {
	deadline := time.Now().Add(maxJobWait)
	return wait.PollUntilContextCancel(ctx, 20*time.Millisecond, true, func(ctx context.Context) (bool, error) {
		if time.Now().After(deadline) {
			return true, nil
		}
		jobs, err := k.Client.BatchV1().Jobs("").List(ctx, metav1.ListOptions{})
		if err != nil || slices.ContainsFunc(jobs.Items, isUnseenJob) {
			return false, err
		}
		pods, err := k.Client.CoreV1().Pods("").List(ctx, metav1.ListOptions{LabelSelector: batchv1.JobNameLabel, FieldSelector: "status.phase=Pending"})
		return err == nil && !slices.ContainsFunc(pods.Items, isUnseenPod), err
	})
}

func isUnseenJob(job batchv1.Job) bool {
	builtIn := ptr.Deref(job.Spec.ManagedBy, batchv1.JobControllerName) == batchv1.JobControllerName
	return builtIn && job.Status.StartTime == nil && !*job.Spec.Suspend && job.DeletionTimestamp == nil
}

func isUnseenPod(pod corev1.Pod) bool {
	if pod.Spec.NodeName == "" {
		return pod.Spec.SchedulerName == corev1.DefaultSchedulerName && len(pod.Status.Conditions) == 0
	}
	return pod.Status.StartTime == nil
}

func completion(kind string, object metav1.ObjectMeta) assumptions.Assumption {
	assumed := assumptions.Assumption{Kind: assumptions.Job, Subject: fmt.Sprintf("%s %s/%s", kind, object.Namespace, object.Name)}
	if hooks := object.Annotations[helmHookAnnotation]; strings.Contains(hooks, "test") {
		assumed.Kind = assumptions.HelmTest
	} else if hooks != "" {
		assumed.Kind = assumptions.HelmHook
	}
	return assumed
}
