// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package garbagecollection

import (
	"cmp"
	"context"
	"maps"
	"math"
	"reflect"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/apiserver/customkinds"
)

// WithCustomResources makes the collector cover the custom resources in a catalog. Call it before Run.
func (c *Collector) WithCustomResources(catalog *customkinds.Catalog) *Collector {
	c.catalog = catalog
	return c
}

// customSources holds one source for each served custom resource. The zero value is empty.
type customSources struct {
	lock    sync.RWMutex
	sources map[schema.GroupResource]*source
}

func (s *customSources) get(resource schema.GroupResource) *source {
	s.lock.RLock()
	defer s.lock.RUnlock()
	return s.sources[resource]
}

// set replaces the source of a resource, or removes it if replacement is nil.
func (s *customSources) set(resource schema.GroupResource, replacement *source) {
	s.lock.Lock()
	defer s.lock.Unlock()
	if s.sources == nil {
		s.sources = map[schema.GroupResource]*source{}
	}
	s.sources[resource] = replacement
	if replacement == nil {
		delete(s.sources, resource)
	}
}

func (s *customSources) resources() []schema.GroupResource {
	s.lock.RLock()
	defer s.lock.RUnlock()
	return slices.Collect(maps.Keys(s.sources))
}

func (s *customSources) all() []*source {
	s.lock.RLock()
	defer s.lock.RUnlock()
	return slices.Collect(maps.Values(s.sources))
}

// kind returns a served kind, or nil.
func (s *customSources) kind(name schema.GroupKind) *kind {
	s.lock.RLock()
	defer s.lock.RUnlock()
	for _, source := range s.sources {
		if source.kind.GroupKind() == name {
			return source.kind
		}
	}
	return nil
}

// definitionQueue holds the resources whose CRD may have changed.
type definitionQueue = workqueue.TypedRateLimitingInterface[schema.GroupResource]

// definitionSource feeds CRDs into the graph like any other kind, and also enqueues those that change.
type definitionSource struct {
	*source
	queue definitionQueue
	known *customSources
}

func (s definitionSource) Add(item any) error { return s.Update(item) }

func (s definitionSource) Update(item any) error {
	s.enqueue(item)
	return s.source.Update(item)
}

func (s definitionSource) Delete(item any) error {
	s.enqueue(item)
	return s.source.Delete(item)
}

func (s definitionSource) Replace(items []any, version string) error {
	for _, item := range items {
		s.enqueue(item)
	}
	for _, resource := range s.known.resources() {
		s.queue.Add(resource) // its CRD may have been deleted while the watch was down
	}
	return s.source.Replace(items, version)
}

func (s definitionSource) enqueue(item any) {
	if crd, err := s.object(item); err == nil {
		s.queue.Add(schema.ParseGroupResource(crd.name))
	}
}

// followDefinitions starts and stops the watches of custom resources until ctx is canceled. It returns the store for the watch
// of the CRDs.
func (c *Collector) followDefinitions(ctx context.Context, working *sync.WaitGroup, crds *source) definitionSource {
	queue := workqueue.NewTypedRateLimitingQueue(workqueue.NewTypedItemExponentialFailureRateLimiter[schema.GroupResource](initialRetryDelay, discoveryPeriod))
	context.AfterFunc(ctx, queue.ShutDown)
	working.Go(func() {
		for resource, ended := queue.Get(); !ended; resource, ended = queue.Get() {
			if err := c.syncDefinition(ctx, working, resource); err == nil {
				queue.Forget(resource)
			} else if ctx.Err() == nil {
				klog.FromContext(ctx).Error(err, "Failed to read a CustomResourceDefinition; retrying", "name", resource)
				queue.AddRateLimited(resource)
			}
			queue.Done(resource)
		}
	})
	working.Go(func() {
		wait.UntilWithContext(ctx, func(context.Context) { c.graph.pruneFormer(time.Now()) }, formerRetention)
	})
	if c.catalog.Proxies() {
		working.Go(func() { c.followExtensions(ctx, queue) })
	}
	return definitionSource{source: crds, queue: queue, known: &c.custom}
}

// followExtensions enqueues the resources of extension API servers whenever one appears, changes or disappears.
func (c *Collector) followExtensions(ctx context.Context, queue definitionQueue) {
	var known map[schema.GroupResource]*customkinds.Definition
	wait.UntilWithContext(ctx, func(context.Context) {
		current := c.catalog.Proxied()
		for resource := range sets.KeySet(known).Union(sets.KeySet(current)) {
			if !reflect.DeepEqual(known[resource], current[resource]) {
				queue.Add(resource)
			}
		}
		known = current
	}, extensionPeriod)
}

// syncDefinition replaces the watch of a custom resource if its definition has changed.
func (c *Collector) syncDefinition(ctx context.Context, working *sync.WaitGroup, resource schema.GroupResource) error {
	definition, err := c.catalog.Served(ctx, resource)
	if err != nil {
		return err
	}
	definition = cmp.Or(definition, c.catalog.Proxied()[resource])
	old := c.custom.get(resource)
	if old != nil && reflect.DeepEqual(old.kind.definition, definition) {
		return nil
	}
	var added *source
	if definition != nil {
		added = &source{graph: c.graph, listed: make(chan struct{}), kind: &kind{
			GroupVersionKind: definition.Resource.GroupVersion().WithKind(definition.Kind),
			resource:         definition.Resource, namespaced: definition.Namespaced, watched: true, definition: definition,
		}}
		// The server may need a moment to serve a new definition, so start with short delays.
		c.addReflector(added, added, &wait.Backoff{Duration: 20 * time.Millisecond, Factor: 2, Jitter: 0.5, Steps: math.MaxInt, Cap: 10 * time.Second})
	}
	c.custom.set(resource, added)
	if old != nil {
		old.stop()
		c.graph.retire(old.kind)
	}
	if added != nil {
		watching, stop := context.WithCancel(ctx)
		if definition.Proxied {
			// Each kind would log errors whenever its server stops. The aggregator already reports an outage.
			watching = klog.NewContext(watching, klog.Logger{})
		}
		added.stop = stop
		working.Go(func() { added.reflector.RunWithContext(watching) })
	}
	c.graph.recheck()
	return nil
}
