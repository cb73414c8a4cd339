// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"encoding/json"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

const (
	testNotRun        = "HelmTestNotRun"
	testNotRunMessage = "a test cluster runs no containers; to count Helm tests as passed, pass --assume-helm-tests"
)

// failHelmTest fails a pod whose only purpose is its exit code. It also fails the pod's Job, whose retries would outlast Helm's timeout.
func (k *kubelet) failHelmTest(ctx context.Context, pod *corev1.Pod) error {
	if err := k.refuse(ctx, pod, *rejection(testNotRun, testNotRunMessage)); err != nil || !belongsToJob(pod) {
		return err
	}
	now := metav1.Now()
	patch, err := json.Marshal(map[string]batchv1.JobStatus{"status": {Conditions: []batchv1.JobCondition{{
		Type: batchv1.JobFailureTarget, Status: corev1.ConditionTrue, Reason: testNotRun, Message: testNotRunMessage,
		LastProbeTime: now, LastTransitionTime: now,
	}}}})
	if err != nil {
		return err
	}
	_, err = k.Client.BatchV1().Jobs(pod.Namespace).
		Patch(ctx, metav1.GetControllerOf(pod).Name, types.StrategicMergePatchType, patch, metav1.PatchOptions{}, "status")
	return err
}
