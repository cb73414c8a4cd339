// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
)

// cleanupDelay is how long the cleanup controller waits before a sync. During a rolling update, this lets a replica with
// projection enabled act first, and limits how often the two replicas overwrite each other's Projected condition.
const cleanupDelay = 5 * time.Second

// NewCleanup returns the controller that runs when projection is disabled. When a formerly projected DaemonSet is deleted, the
// controller removes its finalizer, which would otherwise block namespace deletion. The controller changes nothing else and needs
// no permissions in the host cluster.
func NewCleanup(loopback *rest.Config, gv schema.GroupVersion) (run func(context.Context), err error) {
	sources, err := newSourceClient(loopback, gv)
	if err != nil {
		return nil, err
	}
	transport, err := rest.TransportFor(loopback)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context) {
		defer utilnet.CloseIdleConnectionsFor(transport) // unused connections delay shutdown
		q := newQueue("")
		q.watch(sources.metadata, sources.resource, metav1.NamespaceAll, func(source metav1.Object) {
			if slices.Contains(source.GetFinalizers(), finalizer) {
				q.AddAfter(cache.MetaObjectToName(source), cleanupDelay)
			}
		})
		q.run(ctx, func(ctx context.Context, name cache.ObjectName) error {
			source, err := sources.get(ctx, name)
			if err != nil || source == nil || !slices.Contains(source.Finalizers, finalizer) {
				return err
			}
			return syncDisabled(ctx, sources, source)
		})
	}, nil
}

// syncDisabled syncs a source DaemonSet in a namespace where projection is disabled. Its native copy, if any, keeps running.
func syncDisabled(ctx context.Context, sources *sourceClient, source *appsv1.DaemonSet) error {
	if source.DeletionTimestamp != nil {
		return sources.release(ctx, source)
	}
	desired := source.DeepCopy()
	setNotEnabled(desired)
	return sources.update(ctx, source, desired)
}
