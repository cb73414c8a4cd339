// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/rest"
	"k8s.io/kubernetes/pkg/controller/certificates/rootcacertpublisher"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
)

const (
	secretKind    = "Secret"
	configMapKind = "ConfigMap"
)

// target is a Secret or a ConfigMap that a pod needs. The key is empty if any content will do.
type target struct{ kind, namespace, name, key string }

// gap is a target that is missing.
type gap struct {
	target
	// onlyKey is true if the object exists.
	onlyKey bool
}

func (g gap) String() string {
	object := fmt.Sprintf("%s %s/%s", g.kind, g.namespace, g.name)
	if g.onlyKey {
		return fmt.Sprintf("%s, key %q", object, g.key)
	}
	return object
}

func (g gap) message() string {
	if g.onlyKey {
		return fmt.Sprintf("%s %q has no key %q", strings.ToLower(g.kind), g.name, g.key)
	}
	return fmt.Sprintf("%s %q not found", strings.ToLower(g.kind), g.name)
}

// reference is a pod's use of a Secret or a ConfigMap.
type reference struct {
	kind, name string
	optional   *bool
	items      []corev1.KeyToPath
}

func volumeReferences(pod *corev1.Pod) (all []reference) {
	for _, volume := range usedVolumes(pod) {
		if s := volume.Secret; s != nil {
			all = append(all, reference{secretKind, s.SecretName, s.Optional, s.Items})
		}
		if c := volume.ConfigMap; c != nil {
			all = append(all, reference{configMapKind, c.Name, c.Optional, c.Items})
		}
		for _, source := range projectionsOf(volume) {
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
	for _, container := range containersOf(pod) {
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

// pullReferences never block a pod: a kubelet tries the image without a missing pull secret.
func pullReferences(pod *corev1.Pod) (all []reference) {
	for _, secret := range pod.Spec.ImagePullSecrets {
		if secret.Name != "" {
			all = append(all, reference{kind: secretKind, name: secret.Name})
		}
	}
	return all
}

// checkReferences lets a pod start without its Secrets and ConfigMaps, unless StrictReferences is set. The operator or Job that
// would create them does not run here.
func (k *kubelet) checkReferences(ctx context.Context, pod *corev1.Pod) (*obstacle, error) {
	for _, group := range []struct {
		references []reference
		obstacle   func(message string) *obstacle
		blocks     bool
	}{
		{volumeReferences(pod), mountError, k.StrictReferences},
		{environmentReferences(pod), configError, k.StrictReferences},
		{pullReferences(pod), configError, false},
	} {
		gaps, err := k.findGaps(ctx, pod.Namespace, group.references)
		if err != nil {
			return nil, err
		}
		for _, g := range gaps {
			found := group.obstacle(g.message())
			if group.blocks {
				return found, nil
			}
			k.events.Event(pod, corev1.EventTypeWarning, found.event, found.message)
			k.missing.add(g, assumptions.WorkloadOf(pod))
		}
	}
	return nil, nil
}

// findGaps reads from the server, because a cache could miss an object that was created just before the pod.
func (c Cluster) findGaps(ctx context.Context, namespace string, references []reference) (gaps []gap, _ error) {
	for _, r := range references {
		if ptr.Deref(r.optional, false) {
			continue
		}
		object := target{kind: r.kind, namespace: namespace, name: r.name}
		keys, err := c.keysOf(ctx, object)
		if err != nil && !apierrors.IsNotFound(err) {
			return nil, err
		}
		exists := err == nil
		if !exists && len(r.items) == 0 {
			gaps = append(gaps, gap{target: object})
		}
		for _, item := range r.items {
			if !keys.Has(item.Key) {
				gaps = append(gaps, gap{target{r.kind, namespace, r.name, item.Key}, exists})
			}
		}
	}
	return gaps, nil
}

func (c Cluster) keysOf(ctx context.Context, t target) (sets.Set[string], error) {
	if len(rest.IsValidPathSegmentName(t.name)) > 0 || t.name == "" { // the client would refuse to ask
		return nil, apierrors.NewNotFound(corev1.Resource(t.kind), t.name)
	}
	if t.kind == secretKind {
		secret, err := c.Client.CoreV1().Secrets(t.namespace).Get(ctx, t.name, metav1.GetOptions{})
		if err != nil {
			return nil, err
		}
		return sets.KeySet(secret.Data), nil
	}
	configMap, err := c.Client.CoreV1().ConfigMaps(t.namespace).Get(ctx, t.name, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	return sets.KeySet(configMap.Data).Union(sets.KeySet(configMap.BinaryData)), nil
}
