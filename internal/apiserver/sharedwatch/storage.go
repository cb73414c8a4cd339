// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package sharedwatch

import (
	"context"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/util/flowcontrol"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// Storage is a storage decorator that shares identical watches. Create it with NewStorage.
type Storage struct {
	storage.Interface
	resource schema.GroupResource
	newFunc  func() runtime.Object

	lock sync.Mutex
	// unshared counts the open watches that are not in a group.
	unshared map[watchKey]int
	groups   map[watchKey]*group
}

// NewStorage wraps the storage of a resource. newFunc returns an empty object of that resource.
func NewStorage(inner storage.Interface, resource schema.GroupResource, newFunc func() runtime.Object) *Storage {
	return &Storage{Interface: inner, resource: resource, newFunc: newFunc, unshared: map[watchKey]int{}, groups: map[watchKey]*group{}}
}

// watchKey identifies a set of identical watches, which can be shared. It includes the namespace and the name because the watch
// cache reads them from the request context.
type watchKey struct {
	key, namespace, name, labels, fields string
	recursive                            bool
}

// Watch implements storage.Interface. The first request for a watchKey gets an unshared watch. Later requests share one watch.
func (s *Storage) Watch(ctx context.Context, key string, opts storage.ListOptions) (watch.Interface, error) {
	r := requestFrom(ctx)
	startVersion, err := storage.APIObjectVersioner{}.ParseResourceVersion(opts.ResourceVersion)
	deadline, limited := ctx.Deadline()
	if r == nil || err != nil || startVersion == 0 || !limited || opts.SendInitialEvents != nil || opts.Predicate.ShardSelector != nil {
		return s.Interface.Watch(ctx, key, opts)
	}
	id := watchKey{
		key: key, namespace: request.NamespaceValue(ctx), recursive: opts.Recursive,
		labels: opts.Predicate.Label.String(), fields: opts.Predicate.Field.String(),
	}
	if info, ok := request.RequestInfoFrom(ctx); ok {
		id.name = info.Name
	}
	if g := s.group(ctx, id, startVersion, opts); g != nil {
		r.subscriber = g.join(r.format, startVersion, deadline, opts.Predicate.AllowWatchBookmarks)
		if r.subscriber != nil {
			if filter, found := requestctx.From[*requestctx.CreationFilter](ctx); found {
				r.filter, filter.Applied = filter, true
			}
			// Signal initialization. Until then, API Priority and Fairness counts the watch as an executing request.
			flowcontrol.WatchInitialized(ctx)
			return placeholderWatch{r}, nil
		}
		g.leave(nil) // stops the group if it is empty
	}
	own, err := s.Interface.Watch(ctx, key, opts)
	if err != nil {
		return nil, err
	}
	s.count(id, 1)
	return unsharedWatch{own, sync.OnceFunc(func() { s.count(id, -1) })}, nil
}

func (s *Storage) count(id watchKey, delta int) {
	s.lock.Lock()
	defer s.lock.Unlock()
	s.unshared[id] += delta
	if s.unshared[id] == 0 {
		delete(s.unshared, id)
	}
}

// group returns the existing group for a watch key. If there is none but an identical unshared watch is open, it starts a new
// group. Otherwise it returns nil.
func (s *Storage) group(ctx context.Context, id watchKey, startVersion uint64, opts storage.ListOptions) *group {
	s.lock.Lock()
	defer s.lock.Unlock()
	if g := s.groups[id]; g != nil || s.unshared[id] == 0 {
		return g
	}
	detached := context.Background() //nolint:forbidigo // the group outlives the request and must not retain its values
	detached = request.WithRequestInfo(request.WithNamespace(detached, id.namespace), &request.RequestInfo{Name: id.name})
	opts.Predicate.AllowWatchBookmarks = true
	upstream, err := s.Interface.Watch(detached, id.key, opts)
	if err != nil {
		return nil
	}
	g := &group{
		storage: s, key: id, upstream: upstream, eventsAdded: make(chan struct{}, 1), eventsConsumed: make(chan struct{}, 1), since: startVersion, version: startVersion,
	}
	if signals := request.ServerShutdownSignalFrom(ctx); signals != nil {
		g.shutdown = signals.ShuttingDown()
	}
	select {
	case event, ok := <-upstream.ResultChan():
		// Do not share a watch that starts with an error. An error such as "too old resource version" applies only to this
		// request.
		if !ok || event.Type == watch.Error {
			upstream.Stop()
			return nil
		}
		g.add(event)
	default:
	}
	s.groups[id] = g
	return g
}

// removeGroup stops a group. It is idempotent.
func (s *Storage) removeGroup(g *group) {
	s.lock.Lock()
	if s.groups[g.key] == g {
		delete(s.groups, g.key)
	}
	s.lock.Unlock()
	g.upstream.Stop()
}

// unsharedWatch wraps an ordinary watch and calls onStop when the watch is stopped.
type unsharedWatch struct {
	watch.Interface
	onStop func()
}

// Stop implements watch.Interface.
func (w unsharedWatch) Stop() {
	w.onStop()
	w.Interface.Stop()
}

// placeholderWatch is an already closed watch. It is returned to the k8s.io/apiserver handler if the request has joined a group.
type placeholderWatch struct{ request *Request }

// Stop implements watch.Interface.
func (placeholderWatch) Stop() {}

// ResultChan implements watch.Interface. The handler calls it after writing the response headers.
func (w placeholderWatch) ResultChan() <-chan watch.Event {
	w.request.headersWritten = true
	none := make(chan watch.Event)
	close(none)
	return none
}
