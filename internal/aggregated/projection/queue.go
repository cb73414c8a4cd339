// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"errors"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/metadata/metadatainformer"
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

// queue is a work queue and the informers that feed it. The informers only trigger syncs. Each sync reads the live objects,
// because a stale cached DaemonSet would look like one that was restored from a backup.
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

// watch adds an informer that calls onChange for each added, updated or deleted object, and returns its cache.
func (q *queue) watch(client metadata.Interface, resource schema.GroupVersionResource, namespace string, onChange func(metav1.Object)) cache.Store {
	informer := metadatainformer.NewFilteredMetadataInformer(client, resource, namespace, resyncPeriod, nil, nil).Informer()
	handle := func(obj any) {
		if tombstone, ok := obj.(cache.DeletedFinalStateUnknown); ok {
			obj = tombstone.Obj
		}
		if object, ok := obj.(metav1.Object); ok {
			onChange(object)
		}
	}
	// Ignore the errors. These two calls can fail only after the informer has started, and it has not started yet.
	_ = informer.SetTransform(trimMetadata)
	_, _ = informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: handle, UpdateFunc: func(_, obj any) { handle(obj) }, DeleteFunc: handle,
	})
	q.informers = append(q.informers, informer)
	return informer.GetStore()
}

func trimMetadata(obj any) (any, error) {
	if object, ok := obj.(*metav1.PartialObjectMetadata); ok {
		uid := object.Labels[sourceUIDLabel]
		object.Labels, object.Annotations, object.ManagedFields = nil, nil, nil
		if uid != "" {
			object.Labels = map[string]string{sourceUIDLabel: uid}
		}
	}
	return obj, nil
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
