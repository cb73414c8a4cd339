// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
)

// backupGrace is how long a backup Job may be without a running pod before it is reported.
const backupGrace = 2 * time.Minute

// scheduledBackups checks the chart's backup CronJob, if there is one.
func scheduledBackups(ctx context.Context, insp *inspection) ([]Finding, error) {
	namespace := insp.Service.Namespace
	schedule, err := insp.Kube.BatchV1().CronJobs(namespace).Get(ctx, insp.Service.Name+"-backup", metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	if ptr.Deref(schedule.Spec.Suspend, false) {
		return []Finding{{Status: Warning, Message: "CronJob " + schedule.Name + " is suspended", Remedy: "set its spec.suspend to false"}}, nil
	}
	for _, volume := range schedule.Spec.JobTemplate.Spec.Template.Spec.Volumes {
		if volume.PersistentVolumeClaim == nil {
			continue
		}
		claim := volume.PersistentVolumeClaim.ClaimName
		if _, err := insp.Kube.CoreV1().PersistentVolumeClaims(namespace).Get(ctx, claim, metav1.GetOptions{}); apierrors.IsNotFound(err) {
			return []Finding{{
				Status: Warning, Message: fmt.Sprintf("CronJob %s cannot run: there is no PersistentVolumeClaim %q", schedule.Name, claim),
				Remedy: "create the claim, or correct its name in the chart's backup.volume",
			}}, nil
		} else if err != nil {
			return nil, err
		}
	}
	return insp.latestBackup(ctx, schedule.Name)
}

// latestBackup reports the CronJob's newest Job that has finished or is stuck.
func (insp *inspection) latestBackup(ctx context.Context, schedule string) ([]Finding, error) {
	jobs, err := insp.Kube.BatchV1().Jobs(insp.Service.Namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	slices.SortFunc(jobs.Items, func(a, b batchv1.Job) int { return b.CreationTimestamp.Compare(a.CreationTimestamp.Time) })
	for _, job := range jobs.Items {
		if !slices.ContainsFunc(job.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Kind == "CronJob" && o.Name == schedule }) {
			continue
		}
		if jobCondition(&job, batchv1.JobComplete) != nil {
			return []Finding{{Status: OK, Message: "the latest backup Job, " + job.Name + ", succeeded"}}, nil
		}
		pods, err := insp.Kube.CoreV1().Pods(job.Namespace).List(ctx, metav1.ListOptions{LabelSelector: batchv1.JobNameLabel + "=" + job.Name})
		if err != nil {
			return nil, err
		}
		started := slices.ContainsFunc(pods.Items, func(pod corev1.Pod) bool {
			return pod.Status.Phase == corev1.PodRunning || pod.Status.Phase == corev1.PodSucceeded
		})
		var message string
		if failed := jobCondition(&job, batchv1.JobFailed); failed != nil {
			message = fmt.Sprintf("the latest backup Job, %s, failed: %q", job.Name, cmp.Or(podFailure(pods.Items), failed.Message))
		} else if !started && time.Since(job.CreationTimestamp.Time)+insp.clockOffset > backupGrace {
			message = fmt.Sprintf("Job %s is not running: %q", job.Name, cmp.Or(podFailure(pods.Items), "no pod has started"))
		} else {
			continue
		}
		return []Finding{{
			Status: Warning, Message: message, Remedy: "fix the cause, delete the Job, and run a new one; the Events have details",
			Command: "kubectl --namespace " + job.Namespace + " get events",
		}}, nil
	}
	return []Finding{{Status: OK, Message: "CronJob " + schedule + " has no finished Job yet"}}, nil
}

func jobCondition(job *batchv1.Job, kind batchv1.JobConditionType) *batchv1.JobCondition {
	for _, c := range job.Status.Conditions {
		if c.Type == kind && c.Status == corev1.ConditionTrue {
			return &c
		}
	}
	return nil
}

// podFailure returns why the newest pod has failed or has not started. It returns "" if that is unknown.
func podFailure(pods []corev1.Pod) string {
	if len(pods) == 0 {
		return ""
	}
	pod := slices.MaxFunc(pods, func(a, b corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	if c := podCondition(&pod, corev1.PodScheduled); c.Status == corev1.ConditionFalse {
		return c.Message
	}
	for _, c := range pod.Status.ContainerStatuses {
		if waiting := c.State.Waiting; waiting != nil {
			return cmp.Or(waiting.Message, waiting.Reason)
		}
		if exit := c.State.Terminated; exit != nil && exit.ExitCode != 0 {
			// The message is the end of the log.
			log := strings.TrimSpace(exit.Message)
			return cmp.Or(log[strings.LastIndex(log, "\n")+1:], exit.Reason)
		}
	}
	return pod.Status.Message
}
