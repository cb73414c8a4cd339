// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package changes tells whether a resource has changed between two etcd revisions, without reading its objects.
//
// A client's watch of a quiet resource stays at an old revision until its next bookmark, so the client cannot know that it is
// current. The etcd watch behind a watch cache can request progress at any time. A [Tracker] reads along on those watches.
package changes

import (
	"context"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/storage"
)

// Tracker follows the watch caches of one etcd. The zero value is ready to use, and a nil Tracker knows no resource.
type Tracker struct {
	mu sync.Mutex
	// stores has several entries for a custom resource: one for each version, and those of its former definitions.
	stores map[schema.GroupResource][]*store
}

// Track wraps the storage that feeds a watch cache with the keys under a prefix. Call forget when the cache stops.
func (t *Tracker) Track(resource schema.GroupResource, prefix string, inner storage.Interface) (_ storage.Interface, forget func()) {
	s := &store{Interface: inner, prefix: prefix}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.stores == nil {
		t.stores = map[schema.GroupResource][]*store{}
	}
	t.stores[resource] = append(t.stores[resource], s)
	return s, func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.stores[resource] = slices.DeleteFunc(t.stores[resource], func(other *store) bool { return other == s })
		if len(t.stores[resource]) == 0 {
			delete(t.stores, resource)
		}
	}
}

// Tracks reports whether a watch cache follows a resource, whose resourceVersions are then revisions of this etcd.
func (t *Tracker) Tracks(resource schema.GroupResource) bool { return len(t.storesOf(resource)) > 0 }

// Unchanged reports whether it is certain that no object of a resource was written after one resourceVersion, up to and including
// another.
func (t *Tracker) Unchanged(resource schema.GroupResource, after, upTo string) bool {
	asked := span{from: revision(after), to: revision(upTo)}
	return slices.ContainsFunc(t.storesOf(resource), func(s *store) bool { return s.quiet().contains(asked) })
}

// RequestProgress asks etcd to bring the knowledge of a resource up to date, and does not wait for that. It returns false if waiting
// is pointless, because no watch cache follows the resource. etcd can ignore a request, so repeat it while waiting.
func (t *Tracker) RequestProgress(ctx context.Context, resource schema.GroupResource) (requested bool) {
	for _, s := range t.storesOf(resource) {
		if s.quiet().known() && s.RequestWatchProgress(ctx) == nil {
			requested = true
		}
	}
	return requested
}

// storesOf returns nothing if the stores of a resource have different keys, because it is then unclear which of them is served.
// That happens if a CRD has the name of a built-in resource.
func (t *Tracker) storesOf(resource schema.GroupResource) []*store {
	if t == nil {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	stores := t.stores[resource]
	if slices.ContainsFunc(stores, func(s *store) bool { return s.prefix != stores[0].prefix }) {
		return nil
	}
	return slices.Clone(stores)
}
