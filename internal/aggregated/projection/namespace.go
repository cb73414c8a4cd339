// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/aggregated/leftovers"
)

// AllNamespaces in a list of namespaces enables projection everywhere. Only test servers accept it.
const AllNamespaces = "*"

// namespaceList holds the namespaces in which projection is enabled.
type namespaceList []string

func (l namespaceList) has(namespace string) bool {
	return slices.Contains(l, namespace) || slices.Contains(l, AllNamespaces)
}

// toWatch returns the namespaces whose native DaemonSets the controller must watch.
func (l namespaceList) toWatch() []string {
	if slices.Contains(l, AllNamespaces) {
		return []string{metav1.NamespaceAll}
	}
	return slices.Compact(slices.Sorted(slices.Values(l)))
}

// getNamespace reads a namespace from the host, because a cache could still have an earlier one of that name. It returns nil if
// the namespace does not exist. A request reads it only once.
func (p *Projector) getNamespace(ctx context.Context, name string) (*corev1.Namespace, error) {
	state := requestStateFrom(ctx)
	if namespace := state.namespace.Load(); namespace != nil {
		return namespace, nil
	}
	namespace, err := leftovers.GetNamespace(ctx, p.host.CoreV1().Namespaces(), name)
	if err != nil {
		return nil, err
	}
	state.namespace.Store(namespace)
	return namespace, nil
}

// seemsActive reports whether the cache has a namespace that is not being deleted.
func (p *Projector) seemsActive(name string) bool {
	namespace, err := p.cachedNamespaces.Get(name)
	return err == nil && namespace.DeletionTimestamp == nil
}

// namespaceID identifies a namespace among those that have had its name. A nil namespace gets an ID that no other has.
func (k signingKey) namespaceID(namespace *corev1.Namespace) string {
	uid := "none"
	if namespace != nil {
		uid = string(namespace.UID)
	}
	return k.mac("namespace", uid)[:shortHashLength]
}

// outlivedNamespace reports whether a source was not written or adopted in the given namespace, which is nil if it does not exist.
func (k signingKey) outlivedNamespace(source *appsv1.DaemonSet, r record, namespace *corev1.Namespace) bool {
	if r.Namespace == "" || namespace == nil {
		return leftovers.Is(source, namespace)
	}
	return r.Namespace != k.namespaceID(namespace)
}

// leftover names one command that both keeps the source and starts it. Until then, only users with cluster-wide access can write it.
func (p *Projector) leftover(source *appsv1.DaemonSet) outcome {
	o := p.needsAdoption(source, reasonOutlivedNamespace,
		"The namespace in which this DaemonSet was written has been deleted, or the DaemonSet was restored into another one. "+
			"Delete it, or review it and run")
	o.message += " " + leftovers.KeepAnnotation + "=true"
	return o
}
