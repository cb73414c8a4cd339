// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"slices"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
)

// cleanupDelay is how long the cleanup controller waits before a sync. During a rolling update, this lets a replica with
// projection enabled act first, and limits how often the two replicas overwrite each other's Projected condition.
const cleanupDelay = 5 * time.Second

// rewatchDelay is the pause after the cleanup controller's watch has ended.
const rewatchDelay = time.Second

// newCleanup returns the controller that runs when projection is disabled. When a formerly projected DaemonSet is deleted, the
// controller removes its finalizer, which would otherwise block namespace deletion. From a DaemonSet that was only stored, it
// removes the conditions, which a new one would not get. It needs no permissions in the host cluster.
// Run it only after the storage of the sources has been opened through the watcher.
func newCleanup(c Config) (watcher *cleanupWatcher, run func(context.Context), err error) {
	sources, err := newSourceClient(c.Loopback, c.GroupVersion)
	if err != nil {
		return nil, nil, err
	}
	transport, err := rest.TransportFor(c.Loopback)
	if err != nil {
		return nil, nil, err
	}
	watcher = &cleanupWatcher{resource: sources.resource.GroupResource()}
	return watcher, func(ctx context.Context) {
		defer utilnet.CloseIdleConnectionsFor(transport) // unused connections delay shutdown
		q := newQueue("")
		var wg sync.WaitGroup
		defer wg.Wait()
		wg.Go(func() { watcher.run(ctx, func(name cache.ObjectName) { q.AddAfter(name, cleanupDelay) }) })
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

// cleanupWatcher finds the sources with the finalizer or conditions by watching their storage. No selector matches those, so an
// informer would make each replica encode and decode every change, although most servers have no such source.
type cleanupWatcher struct {
	resource schema.GroupResource
	// store and prefix are set when the server opens the resource's storage.
	store  storage.Interface
	prefix string
}

func (w *cleanupWatcher) decorate(decorate generic.StorageDecorator) generic.StorageDecorator {
	return storageargs.Wrap(decorate, func(args storageargs.Args, s storage.Interface) storage.Interface {
		if args.Config.GroupResource == w.resource {
			w.store, w.prefix = s, args.ResourcePrefix
		}
		return s
	})
}

// run calls found for each existing or changed source of that kind, until ctx is done.
func (w *cleanupWatcher) run(ctx context.Context, found func(cache.ObjectName)) {
	if w.store == nil {
		return
	}
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		// The storage's own checks report an outage, and a watch cache refuses watches during each startup.
		if err := w.watch(ctx, found); err != nil {
			klog.FromContext(ctx).V(2).Info("Failed to watch for formerly projected DaemonSets; will retry", "err", err)
		}
	}, rewatchDelay)
}

func (w *cleanupWatcher) watch(ctx context.Context, found func(cache.ObjectName)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// A watch from version 0 starts with the existing objects, so nothing is lost between two watches.
	events, err := w.store.Watch(ctx, w.prefix, storage.ListOptions{ResourceVersion: "0", Recursive: true, Predicate: storage.Everything})
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, events.Stop)
	for event := range events.ResultChan() {
		if event.Type == watch.Error {
			return apierrors.FromObject(event.Object)
		}
		object := event.Object
		if cached, ok := object.(runtime.CacheableObject); ok {
			object = cached.GetObject()
		}
		if source, ok := object.(*appsv1.DaemonSet); ok && (wasProjected(source) || slices.ContainsFunc(source.Status.Conditions, saysNotEnabled)) {
			found(cache.MetaObjectToName(source))
		}
	}
	return nil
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
