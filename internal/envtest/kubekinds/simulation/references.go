// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/kubernetes/pkg/controller/certificates/rootcacertpublisher"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
)

const (
	secretKind    = "Secret"
	configMapKind = "ConfigMap"

	referenceGracePeriod = 3 * time.Second
)

// target is a Secret or a ConfigMap that a pod needs. The key is empty if any content will do.
type target struct {
	kind, namespace, name, key string
	// inVariable is true for the key of an environment variable, which cannot be in a ConfigMap's binaryData.
	inVariable bool
}

// keysIn returns the keys of a Secret or a ConfigMap that can satisfy t.
func (t target) keysIn(object runtime.Object) sets.Set[string] {
	switch o := object.(type) {
	case *corev1.Secret:
		return sets.KeySet(o.Data)
	case *corev1.ConfigMap:
		if t.inVariable {
			return sets.KeySet(o.Data)
		}
		return sets.KeySet(o.Data).Union(sets.KeySet(o.BinaryData))
	}
	return nil
}

// request returns a GET of the target's collection.
func (t target) request(client kubernetes.Interface) *rest.Request {
	return client.CoreV1().RESTClient().Get().Namespace(t.namespace).Resource(strings.ToLower(t.kind) + "s")
}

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
		if csi := volume.CSI; csi != nil && csi.NodePublishSecretRef != nil {
			all = append(all, reference{kind: secretKind, name: csi.NodePublishSecretRef.Name})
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

// checkReferences makes a pod wait for its Secrets and ConfigMaps. Without StrictReferences, it assumes that an operator or a Job
// would create them.
func (k *kubelet) checkReferences(ctx context.Context, pod *corev1.Pod) (*obstacle, error) {
	// A pod that completes gets no second chance, so it waits for the objects that are created along with it.
	waits := k.StrictReferences || (completes(pod) && time.Since(pod.CreationTimestamp.Time) < referenceGracePeriod)
	for _, group := range []struct {
		references []reference
		obstacle   func(message string) *obstacle
		required   bool
	}{
		{volumeReferences(pod), mountError, true},
		{environmentReferences(pod), configError, true},
		{pullReferences(pod), configError, false},
	} {
		gaps, err := k.findGaps(ctx, pod.Namespace, group.references)
		if err != nil {
			return nil, err
		}
		for _, g := range gaps {
			found := group.obstacle(g.message())
			if group.required && waits {
				return found, nil
			}
			k.events.Event(pod, corev1.EventTypeWarning, found.event, found.message)
			if group.required && completes(pod) {
				k.missing.addFinal(g, assumptions.WorkloadOf(pod))
			} else {
				k.missing.addAndWatch(ctx, g, assumptions.WorkloadOf(pod))
			}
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
		whole := target{kind: r.kind, namespace: namespace, name: r.name}
		object, err := c.find(ctx, whole)
		if err != nil {
			return nil, err
		}
		if object == nil && len(r.items) == 0 {
			gaps = append(gaps, gap{target: whole})
		}
		for _, item := range r.items {
			t := whole
			t.key = item.Key
			t.inVariable = item.Path == ""
			if !t.keysIn(object).Has(t.key) {
				gaps = append(gaps, gap{target: t, onlyKey: object != nil})
			}
		}
	}
	return gaps, nil
}

// find returns the object of a target, or nil.
func (c Cluster) find(ctx context.Context, t target) (runtime.Object, error) {
	if len(rest.IsValidPathSegmentName(t.name)) > 0 || t.name == "" { // the client would refuse to ask
		return nil, nil
	}
	object, err := t.request(c.Client).Name(t.name).Do(ctx).Get()
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	return object, err
}
