// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package namespace deletes the contents of terminating namespaces and then removes their "kubernetes" finalizer, with
// the same conditions and delays as kube-controller-manager (k8s.io/kubernetes/pkg/controller/namespace). It discovers
// the namespaced resources on every attempt.
//
// It needs no leader election. Each delete follows a check of the namespace's UID and has preconditions, and each
// update of a namespace carries the resourceVersion that was read.
package namespace

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"
)

const (
	// Name is what kube-controller-manager calls the controller.
	Name = "namespace-controller"

	// DefaultGrace is kube-controller-manager's.
	DefaultGrace = 5 * time.Second

	// manager owns the fields that are written: what users know it by, whatever our own program is called.
	manager = "kube-controller-manager"

	// workers are how many namespaces are emptied at once.
	workers = 4

	// concurrentDeletes is the number of deletes in flight per namespace.
	concurrentDeletes = 8

	// finalizersPeriod is how long objects get to lose their finalizers before somebody looks again.
	finalizersPeriod = 8 * time.Second

	// After a failure the next try comes soon, and then more and more rarely.
	firstRetry, lastRetry = 5 * time.Millisecond, time.Minute
)

// Config says what the controller works with. All but Grace and Settle is required.
type Config struct {
	// Namespaces reads and writes namespaces.
	Namespaces corev1client.NamespaceInterface
	// Informer tells which namespaces are deleted. Its owner starts it.
	Informer cache.SharedInformer
	// Discovery says which kinds there are.
	Discovery discovery.ServerResourcesInterfaceWithContext
	// Metadata lists and deletes objects of any kind.
	Metadata metadata.Interface
	// Grace is how long a namespace is left alone after its deletion. Other servers may not have heard of that, and still let
	// objects in. Zero means not at all.
	Grace time.Duration
	// Settle returns when all writes have ended that had begun when it was called, or its context ends. With it Grace is only how long it may
	// take. Default: none, where other servers may write.
	Settle func(context.Context)
}

// instance identifies one namespace among those that have had its name.
type instance struct {
	name string
	uid  types.UID
}

// errNamespaceGone means that a namespace no longer exists, although another one may have its name.
var errNamespaceGone = errors.New("the namespace no longer exists")

// Controller empties namespaces.
type Controller struct{ config Config }

// New returns a controller that does nothing until Run.
func New(config Config) *Controller { return &Controller{config} }

// Run works until ctx ends, and returns when nothing is left running.
func (c *Controller) Run(ctx context.Context) {
	queue := workqueue.NewTypedRateLimitingQueue(workqueue.NewTypedItemExponentialFailureRateLimiter[instance](firstRetry, lastRetry))
	wait := c.config.Grace
	if c.config.Settle != nil {
		wait = 0
	}
	notice := func(object any) {
		if namespace, ok := object.(*corev1.Namespace); ok && !namespace.DeletionTimestamp.IsZero() {
			queue.AddAfter(instance{namespace.Name, namespace.UID}, wait)
		}
	}
	registration, err := c.config.Informer.AddEventHandler(cache.ResourceEventHandlerFuncs{AddFunc: notice, UpdateFunc: func(_, now any) { notice(now) }})
	if err != nil {
		// The informer has ended, and so will ctx.
		klog.FromContext(ctx).V(2).Info("Namespace controller did not start", "reason", err)
	} else {
		defer func() { _ = c.config.Informer.RemoveEventHandler(registration) }()
	}
	var working sync.WaitGroup
	for range workers {
		working.Go(func() {
			for c.work(ctx, queue) {
			}
		})
	}
	<-ctx.Done()
	queue.ShutDown()
	working.Wait()
}

// work takes the next namespace from the queue. It returns false when there will be none.
func (c *Controller) work(ctx context.Context, queue workqueue.TypedRateLimitingInterface[instance]) bool {
	key, ended := queue.Get()
	if ended {
		return false
	}
	defer queue.Done(key)
	again, err := c.advance(ctx, key)
	switch {
	case err != nil:
		// A conflict is another writer's success.
		if !apierrors.IsConflict(err) && ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "Failed to delete namespace contents; retrying", "namespace", key.name)
		}
		queue.AddRateLimited(key)
	case again > 0:
		queue.AddAfter(key, again)
	default:
		queue.Forget(key)
	}
	return true
}

// advance takes a deleted namespace as far towards its end as it goes now. It returns when to look again, or zero when there is nothing
// left to do.
func (c *Controller) advance(ctx context.Context, key instance) (again time.Duration, err error) {
	namespace, err := c.get(ctx, key)
	switch {
	case errors.Is(err, errNamespaceGone):
		return 0, nil
	case err != nil:
		return 0, err
	case namespace.DeletionTimestamp.IsZero() || len(namespace.Spec.Finalizers) == 0:
		return 0, nil
	}
	if c.config.Settle != nil {
		settling, cancel := context.WithTimeout(ctx, c.config.Grace)
		c.config.Settle(settling)
		cancel()
	}
	found := c.empty(ctx, key)
	if ctx.Err() != nil {
		return 0, ctx.Err() // which is no finding
	}
	if errors.Is(found.err(), errNamespaceGone) {
		return 0, nil
	}
	if found.report(&namespace.Status) {
		namespace, err = c.config.Namespaces.UpdateStatus(ctx, namespace, metav1.UpdateOptions{FieldManager: manager})
		if err != nil {
			return 0, ignoreNotFound(err)
		}
	}
	if err := found.err(); err != nil {
		return 0, err
	}
	if len(found.objects) > 0 {
		return finalizersPeriod, nil
	}
	slices.Sort(namespace.Spec.Finalizers) // as upstream leaves them
	namespace.Spec.Finalizers = slices.DeleteFunc(slices.Compact(namespace.Spec.Finalizers), func(f corev1.FinalizerName) bool { return f == corev1.FinalizerKubernetes })
	_, err = c.config.Namespaces.Finalize(ctx, namespace, metav1.UpdateOptions{FieldManager: manager})
	return 0, ignoreNotFound(err)
}

// get reads a namespace from the server, or returns errNamespaceGone.
func (c *Controller) get(ctx context.Context, key instance) (*corev1.Namespace, error) {
	namespace, err := c.config.Namespaces.Get(ctx, key.name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) || err == nil && namespace.UID != key.uid {
		return nil, errNamespaceGone
	}
	return namespace, err
}

// ignoreNotFound leaves out that somebody else has finished the work.
func ignoreNotFound(err error) error {
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
