// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/process/gctuner"
)

// MemoryLimit returns the limit that the Guard enforces, or math.MaxInt64.
func (g *Guard) MemoryLimit() int64 {
	if g.memory == nil {
		return math.MaxInt64
	}
	return gctuner.Limit()
}

// ObserveStore records the memory of an object in an author's store. The size 0 only declares that there is such a store.
func (g *Guard) ObserveStore(resource schema.GroupResource, objectBytes int64) {
	if g.memory == nil {
		return
	}
	largest, _ := g.storeSizes.LoadOrStore(resource, new(atomic.Int64))
	raise(largest.(*atomic.Int64), objectBytes)
}

// AdmitListItem returns an error if there is no memory for a list to keep another object.
func (g *Guard) AdmitListItem(ctx context.Context, bytes int64) error {
	if g.memory == nil {
		return nil
	}
	if err := g.memory.admit(ctx, bytes, maintenance); err != nil {
		return err
	}
	g.memory.release(bytes, bytes)
	return nil
}

// storeObjectBytes returns the size of the largest object that a request may read from an author's store, or 0 if it
// reads none. It leaves out actions and streams, which can run for long.
func (g *Guard) storeObjectBytes(info *request.RequestInfo) int64 {
	largest, ok := g.storeSizes.Load(schema.GroupResource{Group: info.APIGroup, Resource: info.Resource})
	if !ok || info.Verb == "create" || !slices.Contains([]string{"", "status", "scale"}, info.Subresource) {
		return 0
	}
	return cmp.Or(largest.(*atomic.Int64).Load(), g.MaxBodyBytes) // after a restart, any size is possible
}

// admitOwnRequest limits how many large objects the namespace controller and the garbage collector delete at once. The
// server's requests do not use the budget of clients, because a request that is in flight may be waiting for them.
func (g *Guard) admitOwnRequest(ctx context.Context, info *request.RequestInfo) (release func(), _ error) {
	if info.Verb != "delete" || g.storeObjectBytes(info) <= smallBytes {
		return func() {}, nil
	}
	return acquire(ctx, readCopies*g.storeObjectBytes(info), g.ownDeletes)
}
