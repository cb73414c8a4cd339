// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"slices"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
)

// cleanupDelay is how long the cleanup controller waits before a sync. During a rolling update, this lets a replica with
// projection enabled act first, and limits how often the two replicas overwrite each other's Projected condition.
const cleanupDelay = 5 * time.Second

// newCleanup returns the controller that runs when projection is disabled. When a formerly projected DaemonSet is deleted, the
// controller removes its finalizer, which would otherwise block namespace deletion. From a DaemonSet that was only stored, it
// removes the conditions, which a new one would not get. It needs no permissions in the host cluster.
// Run it only after the storage of the sources has been opened through the watcher.
func newCleanup(c Config) (watcher *storageWatcher, run func(context.Context), err error) {
	sources, err := newSourceClient(c.Loopback, c.GroupVersion)
	if err != nil {
		return nil, nil, err
	}
	transport, err := rest.TransportFor(c.Loopback)
	if err != nil {
		return nil, nil, err
	}
	watcher = &storageWatcher{resource: sources.resource.GroupResource()}
	return watcher, func(ctx context.Context) {
		defer utilnet.CloseIdleConnectionsFor(transport) // unused connections delay shutdown
		q := newQueue("")
		var wg sync.WaitGroup
		defer wg.Wait()
		wg.Go(func() {
			watcher.run(ctx, func(_ watch.EventType, source *appsv1.DaemonSet) {
				if needsCleanup(source) {
					q.AddAfter(cache.MetaObjectToName(source), cleanupDelay)
				}
			})
		})
		q.run(ctx, func(ctx context.Context, name cache.ObjectName) error {
			source, err := sources.get(ctx, name)
			if err != nil || source == nil {
				return err
			}
			if wasProjected(source) {
				return syncDisabled(ctx, sources, source)
			}
			desired := source.DeepCopy()
			desired.Status.Conditions = slices.DeleteFunc(desired.Status.Conditions, saysNotEnabled)
			return sources.update(ctx, source, desired)
		})
	}, nil
}

func needsCleanup(source *appsv1.DaemonSet) bool {
	return wasProjected(source) || slices.ContainsFunc(source.Status.Conditions, saysNotEnabled)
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
