// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package simulation

import (
	"context"
	"errors"
	"sync"
	"time"

	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"
)

// errCheckAgain makes a reconciler retry without a log message.
var errCheckAgain = errors.New("waiting for another object")

// reconciler calls a function for each object that changes, and again after an error.
type reconciler[T klog.KMetadata] struct {
	store cache.Store
	queue workqueue.TypedRateLimitingInterface[string]
	sync  func(context.Context, T) error
}

func newReconciler[T klog.KMetadata](informer cache.SharedInformer, sync func(context.Context, T) error) (*reconciler[T], error) {
	delays := workqueue.NewTypedItemExponentialFailureRateLimiter[string](10*time.Millisecond, retryPeriod)
	r := &reconciler[T]{store: informer.GetStore(), queue: workqueue.NewTypedRateLimitingQueue(delays), sync: sync}
	return r, onChange(informer, r.queue.Add)
}

// onChange calls a function with the key of each added, updated or deleted object.
func onChange(informer cache.SharedInformer, changed func(key string)) error {
	handle := func(object any) {
		if key, err := cache.DeletionHandlingMetaNamespaceKeyFunc(object); err == nil {
			changed(key)
		}
	}
	_, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: handle, DeleteFunc: handle, UpdateFunc: func(_, object any) { handle(object) },
	})
	return err
}

func (r *reconciler[T]) Run(ctx context.Context, workers int) {
	var running sync.WaitGroup
	for range workers {
		running.Go(func() { r.work(ctx) })
	}
	<-ctx.Done()
	r.queue.ShutDown()
	running.Wait()
}

func (r *reconciler[T]) work(ctx context.Context) {
	for ctx.Err() == nil {
		key, stopped := r.queue.Get()
		if stopped {
			return
		}
		if err := r.syncKey(ctx, key); err != nil {
			r.queue.AddRateLimited(key)
		} else {
			r.queue.Forget(key)
		}
		r.queue.Done(key)
	}
}

func (r *reconciler[T]) syncKey(ctx context.Context, key string) error {
	object, exists, err := r.store.GetByKey(key)
	if err != nil || !exists {
		return err
	}
	err = r.sync(ctx, object.(T))
	if !errors.Is(err, errCheckAgain) {
		report(ctx, object.(T), err)
	}
	return err
}
