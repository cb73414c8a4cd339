// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"context"
	"math"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

const (
	// A page ends once it has maxPageBytes, or 1/pageShare of the memory limit.
	maxPageBytes = 32 << 20
	pageShare    = 32
	// A list without pages, and one result of Store.List in the worst case, may take 1/listShare of the memory limit.
	listShare = 4
	// encodedCopies is how many copies of its last event the response of a watch holds. A client that has stalled cannot be
	// told from an idle one.
	encodedCopies = 2
)

// memoryGuard is implemented by the server's RESTOptionsGetter. See capacity.Guard for the methods.
type memoryGuard interface {
	MemoryLimit() int64
	ObserveStore(resource schema.GroupResource, objectBytes int64)
	AdmitListItem(ctx context.Context, bytes int64) error
	ReserveResponse(ctx context.Context, list runtime.Object) error
	WatchReservation(ctx context.Context) (set func(bytes int64) error)
}

// unlimitedMemory is the memoryGuard of a store outside a server.
type unlimitedMemory struct{}

func (unlimitedMemory) MemoryLimit() int64                                    { return math.MaxInt64 }
func (unlimitedMemory) ObserveStore(schema.GroupResource, int64)              {}
func (unlimitedMemory) AdmitListItem(context.Context, int64) error            { return nil }
func (unlimitedMemory) ReserveResponse(context.Context, runtime.Object) error { return nil }

func (unlimitedMemory) WatchReservation(context.Context) func(int64) error {
	return func(int64) error { return nil }
}

func (a *adapter[Item, T]) pageBytes() int64 {
	return min(maxPageBytes, a.memory.MemoryLimit()/pageShare)
}

func (a *adapter[Item, T]) listBytes() int64 { return a.memory.MemoryLimit() / listShare }
