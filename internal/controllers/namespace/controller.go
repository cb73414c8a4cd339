// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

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

	"github.com/pinnace-io/pinnace/internal/apiserver/customkinds"
)

const (
	// Name is the controller's name in kube-controller-manager.
	Name = "namespace-controller"

	// DefaultGrace is kube-controller-manager's delay before it empties a namespace.
	DefaultGrace = 5 * time.Second

	// fieldManager matches upstream's field manager name, regardless of the name of this binary.
	fieldManager = "kube-controller-manager"

	workers = 4

	concurrentDeletes = 8

	// finalizersPeriod is the interval for rechecking a namespace whose remaining objects are waiting for finalizers.
	finalizersPeriod = 8 * time.Second
	// gracefulPeriod is the interval while objects, such as Pods, are being deleted gracefully.
	gracefulPeriod = 500 * time.Millisecond

	initialRetryDelay = 5 * time.Millisecond
	maxRetryDelay     = time.Minute
)

// Config holds the controller's dependencies. All fields except Grace and Settle are required.
type Config struct {
	// Namespaces reads and writes namespaces.
	Namespaces corev1client.NamespaceInterface
	// Informer watches namespaces. The caller starts it.
	Informer cache.SharedInformer
	// Discovery lists the namespaced resources.
	Discovery discovery.ServerResourcesInterfaceWithContext
	// Metadata lists and deletes objects of any kind.
	Metadata metadata.Interface
	// Grace is the delay between a namespace's deletion and the removal of its contents. Until other replicas observe
	// the deletion, they may still admit new objects. Zero means no delay.
	Grace time.Duration
	// Settle is an optional function that waits until in-flight writes have finished or its context is canceled. If it is set, the
	// controller calls it instead of sleeping for Grace, and uses Grace as the timeout. Leave it nil if other replicas can write.
	Settle func(context.Context)
	// SettledGrace is the delay before a namespace is emptied if Settle is set.
	SettledGrace time.Duration
}

// instance identifies a namespace by name and UID, because it may be recreated.
type instance struct {
	name string
	uid  types.UID
}

// errNamespaceGone means that a namespace no longer exists, although another one may have its name.
var errNamespaceGone = errors.New("the namespace no longer exists")

// Controller empties namespaces.
type Controller struct {
	config Config
	// catalog is nil unless WithCustomResources was called.
	catalog *customkinds.Catalog
}

// New returns a controller. Call Run to start it.
func New(config Config) *Controller { return &Controller{config: config} }

// Run processes namespaces until ctx is canceled, and waits for its workers to stop.
func (c *Controller) Run(ctx context.Context) {
	queue := workqueue.NewTypedRateLimitingQueue(workqueue.NewTypedItemExponentialFailureRateLimiter[instance](initialRetryDelay, maxRetryDelay))
	wait := c.config.Grace
	if c.config.Settle != nil {
		wait = c.config.SettledGrace
	}
	enqueue := func(object any) {
		if namespace, ok := object.(*corev1.Namespace); ok && !namespace.DeletionTimestamp.IsZero() {
			queue.AddAfter(instance{namespace.Name, namespace.UID}, wait)
		}
	}
	registration, err := c.config.Informer.AddEventHandler(cache.ResourceEventHandlerFuncs{AddFunc: enqueue, UpdateFunc: func(_, now any) { enqueue(now) }})
	if err != nil {
		// Adding a handler fails only if the informer has stopped. That happens at shutdown, so ctx is about to be canceled.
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

func (c *Controller) work(ctx context.Context, queue workqueue.TypedRateLimitingInterface[instance]) bool {
	key, ended := queue.Get()
	if ended {
		return false
	}
	defer queue.Done(key)
	again, err := c.reconcile(ctx, key)
	switch {
	case err != nil:
		// Do not log conflicts, which are expected when another client updates the namespace first.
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

// reconcile empties a terminating namespace, updates its status, and finalizes it if nothing remains. It returns the delay until
// the next check, or zero if no further check is needed.
func (c *Controller) reconcile(ctx context.Context, key instance) (again time.Duration, err error) {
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
	result := c.deleteContents(ctx, key)
	if ctx.Err() != nil {
		return 0, ctx.Err() // do not record the cancellation in the status
	}
	if errors.Is(result.err(), errNamespaceGone) {
		return 0, nil
	}
	if result.updateStatus(&namespace.Status) {
		namespace, err = c.config.Namespaces.UpdateStatus(ctx, namespace, metav1.UpdateOptions{FieldManager: fieldManager})
		if err != nil {
			return 0, ignoreNotFound(err)
		}
	}
	if err := result.err(); err != nil {
		return 0, err
	}
	if result.graceful {
		return gracefulPeriod, nil
	}
	if len(result.objects) > 0 {
		return finalizersPeriod, nil
	}
	slices.Sort(namespace.Spec.Finalizers) // kube-controller-manager also sorts the finalizers
	namespace.Spec.Finalizers = slices.DeleteFunc(slices.Compact(namespace.Spec.Finalizers), func(f corev1.FinalizerName) bool { return f == corev1.FinalizerKubernetes })
	_, err = c.config.Namespaces.Finalize(ctx, namespace, metav1.UpdateOptions{FieldManager: fieldManager})
	return 0, ignoreNotFound(err)
}

func (c *Controller) get(ctx context.Context, key instance) (*corev1.Namespace, error) {
	namespace, err := c.config.Namespaces.Get(ctx, key.name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) || (err == nil && namespace.UID != key.uid) {
		return nil, errNamespaceGone
	}
	return namespace, err
}

// ignoreNotFound drops a NotFound error, which means that another client completed the deletion.
func ignoreNotFound(err error) error {
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
