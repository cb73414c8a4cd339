// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/klog/v2"
)

// rewatchDelay is the pause after a watch of the storage has ended.
const rewatchDelay = time.Second

// follow calls observe for each existing, changed or deleted source, until ctx is done. observe must not modify the source.
// No selector matches finalizers or conditions, so an informer would make each replica encode and decode every change.
func (c *sourceClient) follow(ctx context.Context, observe func(watch.EventType, *appsv1.DaemonSet)) {
	if c.store == nil { // the server does not serve DaemonSets
		return
	}
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		// The storage's own checks report an outage, and a watch cache refuses watches during each startup.
		if err := c.watch(ctx, observe); err != nil {
			klog.FromContext(ctx).V(2).Info("Failed to watch the stored DaemonSets; will retry", "err", err)
		}
	}, rewatchDelay)
}

func (c *sourceClient) watch(ctx context.Context, observe func(watch.EventType, *appsv1.DaemonSet)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// A watch from version 0 starts with the existing objects, so only deletions are lost between two watches.
	events, err := c.store.Watch(ctx, c.prefix, storage.ListOptions{ResourceVersion: "0", Recursive: true, Predicate: storage.Everything})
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
