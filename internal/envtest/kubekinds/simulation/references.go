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
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/kubernetes/pkg/controller/certificates/rootcacertpublisher"
	"k8s.io/utils/ptr"
)

const (
	secretKind    = "secret"
	configMapKind = "configmap"
)

// reference is a pod's use of a Secret or a ConfigMap.
type reference struct {
	kind, name string
	optional   *bool
	items      []corev1.KeyToPath
}

func volumeReferences(pod *corev1.Pod) (all []reference) {
	for _, volume := range pod.Spec.Volumes {
		if s := volume.Secret; s != nil {
			all = append(all, reference{secretKind, s.SecretName, s.Optional, s.Items})
		}
		if c := volume.ConfigMap; c != nil {
			all = append(all, reference{configMapKind, c.Name, c.Optional, c.Items})
		}
		for _, source := range ptr.Deref(volume.Projected, corev1.ProjectedVolumeSource{}).Sources {
			if s := source.Secret; s != nil {
				all = append(all, reference{secretKind, s.Name, s.Optional, s.Items})
			}
			// Admission adds the root CA to nearly every pod, and a controller provides it.
			if c := source.ConfigMap; c != nil && c.Name != rootcacertpublisher.RootCACertConfigMapName {
				all = append(all, reference{configMapKind, c.Name, c.Optional, c.Items})
			}
		}
	}
	return all
}

func environmentReferences(pod *corev1.Pod) (all []reference) {
	for _, container := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		for _, source := range container.EnvFrom {
			if s := source.SecretRef; s != nil {
				all = append(all, reference{secretKind, s.Name, s.Optional, nil})
			}
			if c := source.ConfigMapRef; c != nil {
				all = append(all, reference{configMapKind, c.Name, c.Optional, nil})
			}
		}
		for _, variable := range container.Env {
			source := ptr.Deref(variable.ValueFrom, corev1.EnvVarSource{})
			if s := source.SecretKeyRef; s != nil {
				all = append(all, reference{secretKind, s.Name, s.Optional, []corev1.KeyToPath{{Key: s.Key}}})
			}
			if c := source.ConfigMapKeyRef; c != nil {
				all = append(all, reference{configMapKind, c.Name, c.Optional, []corev1.KeyToPath{{Key: c.Key}}})
			}
		}
	}
	return all
}

// checkReferences reads from the server, because a cache could miss an object that was created just before the pod.
func (k *kubelet) checkReferences(ctx context.Context, pod *corev1.Pod) (*obstacle, error) {
	if found, err := k.firstMissing(ctx, pod.Namespace, volumeReferences(pod), creating); found != nil || err != nil {
		return found, err
	}
	return k.firstMissing(ctx, pod.Namespace, environmentReferences(pod), invalidConfig)
}

func (k *kubelet) firstMissing(ctx context.Context, namespace string, references []reference, reason string) (*obstacle, error) {
	for _, r := range references {
		if ptr.Deref(r.optional, false) {
			continue
		}
		keys, err := k.keysOf(ctx, namespace, r)
		if apierrors.IsNotFound(err) {
			return &obstacle{reason, fmt.Sprintf("%s %q not found", r.kind, r.name)}, nil
		}
		if err != nil {
			return nil, err
		}
		for _, item := range r.items {
			if !keys.Has(item.Key) {
				return &obstacle{reason, fmt.Sprintf("%s %q has no key %q", r.kind, r.name, item.Key)}, nil
			}
		}
	}
	return nil, nil
}

func (k *kubelet) keysOf(ctx context.Context, namespace string, r reference) (sets.Set[string], error) {
	if r.kind == secretKind {
		secret, err := k.Client.CoreV1().Secrets(namespace).Get(ctx, r.name, metav1.GetOptions{})
		if err != nil {
			return nil, err
		}
		return sets.KeySet(secret.Data), nil
	}
	configMap, err := k.Client.CoreV1().ConfigMaps(namespace).Get(ctx, r.name, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	return sets.KeySet(configMap.Data).Union(sets.KeySet(configMap.BinaryData)), nil
}
