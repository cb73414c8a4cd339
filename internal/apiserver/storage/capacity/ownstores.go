// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sync/atomic"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/memory"
)

// MemoryLimit returns the limit that the Guard enforces, or math.MaxInt64.
func (g *Guard) MemoryLimit() int64 {
	if g.memory == nil {
		return math.MaxInt64
	}
	return memory.Limit()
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

// WatchReservation returns a function that sets how much memory a watch of an author's store holds. The watch must set 0
// when it ends. An increase fails instead of waiting, because the watch already has the objects and must drop them.
func (g *Guard) WatchReservation(ctx context.Context) (set func(bytes int64) error) {
	state, limited := ctx.Value(requestKey{}).(*requestState)
	var reserved int64
	return func(bytes int64) error {
		var share int64
		if limited && bytes > watchBytes {
			share = min(shareOf(bytes), userWatchesShare/2)
		}
		switch more := share - reserved; {
		case more == 0:
		case more < 0:
			state.account.watches.Release(-more)
			g.storeWatches.Release(-more)
		case !state.account.watches.TryAcquire(more):
			return tooManyWatches()
		case !g.storeWatches.TryAcquire(more):
			state.account.watches.Release(more)
			return apierrors.NewTooManyRequests("too many watches of large objects to stay within "+memory.DescribeLimit(), 0)
		}
		reserved = share
		return nil
	}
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

// admitOwnRequest limits how many large objects the namespace controller and the garbage collector delete at once.
func (g *Guard) admitOwnRequest(ctx context.Context, info *request.RequestInfo) (release func(), _ error) {
	if info.Verb != "delete" || g.storeObjectBytes(info) <= smallBytes {
		return func() {}, nil
	}
	return acquire(ctx, readCopies*g.storeObjectBytes(info), g.ownDeletes)
}
