// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection

import (
	"context"
	"errors"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes/scheme"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/record"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/apiserver/customkinds"
	"github.com/pinnace-io/pinnace/internal/etcd/changes"
)

const (
	// Name is the controller's name in kube-controller-manager.
	Name = "garbage-collector-controller"

	// fieldManager matches upstream's field manager name, regardless of the name of this binary.
	fieldManager = "kube-controller-manager"

	workers = 4

	// conflictRetries is the number of consecutive conflicts after which a delete may omit its resourceVersion precondition.
	conflictRetries = 10

	initialRetryDelay = 5 * time.Millisecond
	maxRetryDelay     = time.Minute

	discoveryPeriod = 5 * time.Second
	// extensionPeriod can be short, because the kinds of extension API servers are read from memory.
	extensionPeriod = 50 * time.Millisecond
)

// Collector is the garbage collector.
type Collector struct {
	discovery discovery.ServerResourcesInterfaceWithContext
	metadata  metadata.Interface
	client    corev1client.EventsGetter
	// catalog is nil unless WithCustomResources was called.
	catalog *customkinds.Catalog
	// changes is nil unless WithChanges was called.
	changes *changes.Tracker

	// The fields below are initialized by Run.
	events record.EventRecorder
	graph  *graph
	// kinds and sources cover the built-in kinds, and never change.
	kinds   kinds
	sources []*source
	custom  customSources
}

// New returns a collector. Call Run to start it. By default it handles the kinds that discovery reports at startup. It emits
// an Event when it finds an owner reference that crosses namespaces.
func New(discovery discovery.ServerResourcesInterfaceWithContext, metadata metadata.Interface, events corev1client.EventsGetter) *Collector {
	return &Collector{discovery: discovery, metadata: metadata, client: events}
}

// WithChanges lets the collector ask a tracker of the server's etcd whether its watches are current. Without one, each foreground
// or orphan deletion lists all kinds. Call it before Run.
func (c *Collector) WithChanges(tracker *changes.Tracker) *Collector {
	c.changes = tracker
	return c
}

// Run collects garbage until ctx is canceled, and waits for its goroutines to stop.
func (c *Collector) Run(ctx context.Context) {
	err := wait.PollUntilContextCancel(ctx, discoveryPeriod, true, func(ctx context.Context) (bool, error) {
		var err error
		if c.kinds, err = discover(ctx, c.discovery, c.catalog); err != nil && ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "API discovery failed; garbage collection is paused until it succeeds")
		}
		return err == nil, nil
	})
	if err != nil {
		return // ctx was canceled
	}
	broadcaster := record.NewBroadcaster(record.WithContext(ctx))
	defer broadcaster.Shutdown()
	broadcaster.StartRecordingToSink(&corev1client.EventSinkImpl{Interface: c.client.Events("")})
	c.events = broadcaster.NewRecorder(scheme.Scheme, corev1.EventSource{Component: Name})
	queue := workqueue.NewTypedRateLimitingQueue(workqueue.NewTypedItemExponentialFailureRateLimiter[types.UID](initialRetryDelay, maxRetryDelay))
	c.graph = newGraph(queue.Add)
	var working sync.WaitGroup
	defer working.Wait()
	defer queue.ShutDown()
	c.watch(ctx, &working)
	for _, source := range c.sources {
		select {
		case <-source.listed:
		case <-ctx.Done():
			return
		}
	}
	for range workers {
		working.Go(func() {
			for c.work(ctx, queue, &working) {
			}
		})
	}
	<-ctx.Done()
}

func (c *Collector) watch(ctx context.Context, working *sync.WaitGroup) {
	for _, kind := range c.kinds {
		if !kind.watched {
			continue
		}
		source := &source{graph: c.graph, kind: kind, listed: make(chan struct{})}
		var store cache.ReflectorStore = source
		if c.catalog.Serving() && kind.resource == customkinds.DefinitionResource() {
			store = c.followDefinitions(ctx, working, source)
		}
		c.addReflector(source, store, nil)
		c.sources = append(c.sources, source)
		working.Go(func() { source.reflector.RunWithContext(ctx) })
	}
}

// addReflector gives a source a reflector that writes to store. A nil backoff selects the default.
func (c *Collector) addReflector(source *source, store cache.ReflectorStore, backoff *wait.Backoff) {
	client := c.metadata.Resource(source.kind.resource)
	source.reflector = cache.NewReflectorWithOptions(&cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
			return client.List(ctx, options)
		},
		WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
			return client.Watch(ctx, options)
		},
	}, &metav1.PartialObjectMetadata{}, store, cache.ReflectorOptions{Name: Name, TypeDescription: source.kind.resource.GroupResource().String(), Backoff: backoff})
}

func (c *Collector) work(ctx context.Context, queue workqueue.TypedRateLimitingInterface[types.UID], working *sync.WaitGroup) bool {
	uid, ended := queue.Get()
	if ended {
		return false
	}
	if !c.catalog.Serving() {
		c.handle(ctx, queue, uid)
		return true
	}
	// A webhook can hold a request for a long time. Let such an object finish in the background, and continue with the next.
	done := make(chan struct{})
	working.Go(func() {
		defer close(done)
		c.handle(ctx, queue, uid)
	})
	select {
	case <-done:
	case <-time.After(slowAfter):
	}
	return true
}

func (c *Collector) handle(ctx context.Context, queue workqueue.TypedRateLimitingInterface[types.UID], uid types.UID) {
	defer queue.Done(uid)
	object := c.graph.get(uid)
	if object == nil {
		if owner := c.graph.unwatchedOwner(uid); owner != nil && c.ownerMayExist(ctx, owner) {
			queue.AddRateLimited(uid)
			return
		}
		queue.Forget(uid)
		return
	}
	err := c.process(ctx, object)
	if err == nil {
		queue.Forget(uid)
		return
	}
	// Do not log conflicts, which are expected when another client updates the object first. An unavailable kind is either
	// changing, or the slow request for it is logged.
	if !apierrors.IsConflict(err) && !errors.Is(err, errKindUnavailable) && ctx.Err() == nil {
		klog.FromContext(ctx).Error(err, "Failed to garbage collect object; retrying", "kind", object.kind.Kind, "object", object, "uid", uid)
	}
	queue.AddRateLimited(uid)
}
