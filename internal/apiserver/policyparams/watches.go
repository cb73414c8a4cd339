// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package policyparams

import (
	"context"
	"fmt"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilcache "k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/sleep"
)

const (
	// listTimeout counts from the start of a watch, so an unresponsive API delays only the first requests that need it.
	listTimeout = 10 * time.Second
	// retryDelay is how long a failed list or watch is not repeated. It limits the load on the host.
	retryDelay = 2 * time.Second
	// idleTimeout ends a watch that no request has used, for example because its policy was deleted.
	idleTimeout = 10 * time.Minute
	// undeletedLifetime is how long the last objects of a watch are assumed to exist. The watch may have missed their deletion.
	undeletedLifetime = 10 * time.Minute
)

// reference selects the parameters of one binding for one request. It has a name or a label selector.
type reference struct {
	resource                  schema.GroupVersionResource
	namespace, name, selector string
}

// watches holds a watch for each reference that requests have used recently.
type watches struct {
	client dynamic.Interface
	kinds  *kinds
	stop   <-chan struct{}
	// undeleted has the references whose last watch broke off while it had objects.
	undeleted *utilcache.Expiring

	lock    sync.Mutex
	running map[reference]*watchedObjects
}

func newWatches(client dynamic.Interface, served discovery.DiscoveryInterface, stop <-chan struct{}) *watches {
	return &watches{client: client, kinds: newKinds(served), stop: stop, undeleted: utilcache.NewExpiring(), running: map[reference]*watchedObjects{}}
}

// watchedObjects is the store of one watch.
type watchedObjects struct {
	cache.Store
	deadline time.Time
	idle     *time.Timer

	// listed is closed when the first list has succeeded or failed. err is valid from then on.
	listed     chan struct{}
	err        error
	markListed sync.Once
}

// Replace implements cache.ReflectorStore.
func (o *watchedObjects) Replace(objects []any, resourceVersion string) error {
	err := o.Store.Replace(objects, resourceVersion)
	o.finishList(err)
	return err
}

func (o *watchedObjects) finishList(err error) {
	o.markListed.Do(func() {
		o.err = err
		close(o.listed)
	})
}

func (o *watchedObjects) awaitList() error {
	select {
	case <-o.listed:
	case <-time.After(time.Until(o.deadline)):
	}
	select {
	case <-o.listed:
		return o.err
	default:
		return fmt.Errorf("no response within %s", listTimeout)
	}
}

// read returns the referenced objects, which callers must not modify.
func (w *watches) read(r reference) ([]runtime.Object, error) {
	objects := w.use(r)
	if err := objects.awaitList(); err != nil {
		return nil, err
	}
	var found []runtime.Object
	for _, cached := range objects.List() {
		object, err := withGoType(cached.(*unstructured.Unstructured))
		if err != nil {
			return nil, err
		}
		found = append(found, object)
	}
	return found, nil
}

// use returns the store for a reference, and starts its watch if necessary.
func (w *watches) use(r reference) *watchedObjects {
	w.lock.Lock()
	defer w.lock.Unlock()
	if objects, found := w.running[r]; found {
		objects.idle.Reset(idleTimeout)
		return objects
	}
	ctx, cancel := context.WithCancel(wait.ContextForChannel(w.stop))
	objects := &watchedObjects{
		Store:    cache.NewStore(cache.DeletionHandlingMetaNamespaceKeyFunc),
		deadline: time.Now().Add(listTimeout),
		idle:     time.AfterFunc(idleTimeout, cancel),
		listed:   make(chan struct{}),
	}
	w.running[r] = objects
	go func() {
		defer cancel()
		w.run(ctx, r, objects)
		w.lock.Lock()
		defer w.lock.Unlock()
		objects.idle.Stop()
		delete(w.running, r)
	}()
	return objects
}

// run lists and watches until that fails, and the next request then starts again. Like an informer, it keeps the objects while the
// host refuses connections.
func (w *watches) run(ctx context.Context, r reference, objects *watchedObjects) {
	client := w.client.Resource(r.resource).Namespace(r.namespace)
	narrow := func(options metav1.ListOptions) metav1.ListOptions {
		options.LabelSelector = r.selector
		if r.name != "" {
			options.FieldSelector = fields.OneTermEqualSelector(metav1.ObjectNameField, r.name).String()
		}
		return options
	}
	source := cache.ToListWatcherWithWatchListSemantics(&cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
			options.ResourceVersion = "" // a consistent list, so that starting again cannot bring back older parameters
			return client.List(ctx, narrow(options))
		},
		WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
			return client.Watch(ctx, narrow(options))
		},
	}, w.client)
	reflector := cache.NewNamedReflector(r.resource.GroupResource().String(), source, &unstructured.Unstructured{}, objects, 0)
	err := reflector.ListAndWatchWithContext(ctx)
	w.rememberObjects(ctx, r, objects)
	if err == nil {
		// The reflector also returns nil if it is stopped before the list, which must not look like an empty one.
		objects.finishList(context.Canceled)
		return
	}
	// Deleting a CRD deletes its objects. As in kube-apiserver, the binding then decides what a missing parameter means.
	if apierrors.IsNotFound(err) {
		err = w.confirmRemoved(r)
	}
	objects.finishList(err)
	sleep.For(ctx, retryDelay)
}

// rememberObjects records whether a watch that has just ended had objects. One that never listed tells nothing new.
func (w *watches) rememberObjects(ctx context.Context, r reference, objects *watchedObjects) {
	select {
	case <-objects.listed:
		if ctx.Err() == nil && len(objects.ListKeys()) > 0 {
			w.undeleted.Set(r, nil, undeletedLifetime)
		} else {
			w.undeleted.Delete(r)
		}
	default:
	}
}

// confirmRemoved returns an error if the objects of an unserved resource may still exist. That error is never NotFound, for which
// a binding could allow the request.
func (w *watches) confirmRemoved(r reference) error {
	if _, undeleted := w.undeleted.Get(r); undeleted || w.kinds.mayExist(r.resource.GroupResource()) {
		return fmt.Errorf("the cluster does not serve %s in version %s", r.resource.GroupResource(), r.resource.Version)
	}
	return nil
}

// withGoType converts an object of a built-in kind to the form that its informer would give to CEL.
func withGoType(object *unstructured.Unstructured) (runtime.Object, error) {
	typed, err := scheme.Scheme.New(object.GroupVersionKind())
	if runtime.IsNotRegisteredError(err) {
		return object, nil
	}
	if err != nil {
		return nil, err
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, typed); err != nil {
		return nil, err
	}
	typed.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	return typed, nil
}
