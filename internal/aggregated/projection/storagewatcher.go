// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
)

// rewatchDelay is the pause after a storageWatcher's watch has ended.
const rewatchDelay = time.Second

// storageWatcher lets every replica find sources by their finalizers or conditions. No selector matches those, so an informer would
// make each replica encode and decode every change.
type storageWatcher struct {
	resource schema.GroupResource
	// store and prefix are set when the server opens the resource's storage.
	store  storage.Interface
	prefix string
}

func (w *storageWatcher) decorate(decorate generic.StorageDecorator) generic.StorageDecorator {
	return storageargs.Wrap(decorate, func(args storageargs.Args, s storage.Interface) storage.Interface {
		if args.Config.GroupResource == w.resource {
			w.store, w.prefix = s, args.ResourcePrefix
		}
		return s
	})
}

// run calls observe for each existing, changed or deleted source, until ctx is done. observe must not modify the source.
func (w *storageWatcher) run(ctx context.Context, observe func(watch.EventType, *appsv1.DaemonSet)) {
	if w.store == nil {
		return
	}
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		// The storage's own checks report an outage, and a watch cache refuses watches during each startup.
		if err := w.watch(ctx, observe); err != nil {
			klog.FromContext(ctx).V(2).Info("Failed to watch the stored DaemonSets; will retry", "err", err)
		}
	}, rewatchDelay)
}

func (w *storageWatcher) watch(ctx context.Context, observe func(watch.EventType, *appsv1.DaemonSet)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// A watch from version 0 starts with the existing objects, so only deletions are lost between two watches.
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
		if source, ok := object.(*appsv1.DaemonSet); ok {
			observe(event.Type, source)
		}
	}
	return nil
}
