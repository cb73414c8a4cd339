// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
)

// helmHookAnnotation lists the events at which Helm creates an object.
const helmHookAnnotation = "helm.sh/hook"

// finalState lets the pods of Jobs and of Helm's hooks and tests succeed, and records that they did not run.
func (k *kubelet) finalState(ctx context.Context, pod *corev1.Pod) (string, error) {
	switch {
	case defaultState(pod) == Succeeded:
		job, err := k.Client.BatchV1().Jobs(pod.Namespace).Get(ctx, metav1.GetControllerOf(pod).Name, metav1.GetOptions{})
		if err != nil {
			return "", err
		}
		k.Assumed.Add(completion("Job", job.ObjectMeta))
	case pod.Annotations[helmHookAnnotation] != "" && pod.Spec.RestartPolicy != corev1.RestartPolicyAlways:
		k.Assumed.Add(completion("Pod", pod.ObjectMeta))
	default:
		return Ready, nil
	}
	return Succeeded, nil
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
