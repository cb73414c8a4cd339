// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"errors"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"
)

const (
	workers       = 8
	minRetryDelay = 20 * time.Millisecond
	maxRetryDelay = 30 * time.Second
	// resyncPeriod is how often all objects are synced again, so that SourceMissing Events are re-emitted before they expire.
	resyncPeriod = 30 * time.Minute
)

// queue is a work queue and the informers that feed it.
type queue struct {
	workqueue.TypedRateLimitingInterface[cache.ObjectName]
	informers []cache.SharedIndexInformer
}

func newQueue(name string) *queue {
	fair := workqueue.NewTypedWithConfig(workqueue.TypedQueueConfig[cache.ObjectName]{Name: name, Queue: newNamespaceQueue()})
	delaying := workqueue.NewTypedDelayingQueueWithConfig(workqueue.TypedDelayingQueueConfig[cache.ObjectName]{Name: name, Queue: fair})
	return &queue{TypedRateLimitingInterface: workqueue.NewTypedRateLimitingQueueWithConfig(
		workqueue.NewTypedItemExponentialFailureRateLimiter[cache.ObjectName](minRetryDelay, maxRetryDelay),
		workqueue.TypedRateLimitingQueueConfig[cache.ObjectName]{DelayingQueue: delaying})}
}

// run processes the queue until ctx is done. It does not wait for the informers to sync. An informer cannot sync in a namespace
// that lacks Pinnace's RoleBinding, and waiting would block the other namespaces.
func (q *queue) run(ctx context.Context, syncOne func(context.Context, cache.ObjectName) error) {
	var wg sync.WaitGroup
	for _, informer := range q.informers {
		wg.Go(func() { informer.RunWithContext(ctx) })
	}
	for range workers {
		wg.Go(func() {
			for q.processNext(ctx, syncOne) {
			}
		})
	}
	<-ctx.Done()
	q.ShutDown()
	wg.Wait()
}

func (q *queue) processNext(ctx context.Context, syncOne func(context.Context, cache.ObjectName) error) bool {
	name, shutdown := q.Get()
	if shutdown {
		return false
	}
	defer q.Done(name)
	syncCtx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	err := syncOne(syncCtx, name)
	if ctx.Err() != nil {
		return false
	}
	if err == nil {
		q.Forget(name)
		return true
	}
	if !isRace(err) {
		klog.FromContext(ctx).Error(err, "Failed to project DaemonSet; will retry", "daemonSet", name)
	}
	q.AddRateLimited(name)
	return true
}

// isRace reports whether err means that another client wrote or deleted the object first. A retry resolves such an error.
func isRace(err error) bool {
	// The error about a deletion's precondition names the kind instead of the resource.
	return (apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) || apierrors.IsNotFound(err)) &&
		(isAbout(err, daemonSets) || isAbout(err, "DaemonSet"))
}

// isAbout tells the storage's error about a resource from an admission webhook's denial, which can have any status code.
func isAbout(err error, resource string) bool {
	status, found := errors.AsType[*apierrors.StatusError](err)
	return found && status.Status().Details != nil && status.Status().Details.Kind == resource
}
