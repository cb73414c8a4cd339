// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/pinnace-io/pinnace/internal/memory"
)

const (
	// maxBatch bounds Query.Limit and Query.MaxObjects. It is kubectl's page and the object that shows there are more.
	maxBatch = 501
	// batchGrowth is the factor by which one call of List may ask for more objects than the last one returned.
	batchGrowth = 4
	// defaultMaxBytes is the assumed size limit of an object if the server has none.
	defaultMaxBytes = 3 << 20
)

// batch is the result of one call of List.
type batch[T Object] struct {
	objects []T
	// returned and last include the objects outside the query, which count towards its limit.
	returned int
	last     Key
}

// scan yields the objects after q.After in order, and holds only one batch of them. expected is the number after which
// the caller will probably stop, or 0. If held is not nil, it is set to the size of each batch.
func (a *adapter[Item, T]) scan(ctx context.Context, q Query, expected int, held *int64) iter.Seq2[Object, error] {
	return func(yield func(Object, error) bool) {
		if !(Key{q.Namespace, q.Name}).isText() {
			return
		}
		worstSize := cmp.Or(a.maxBytes, defaultMaxBytes)
		q.MaxObjects, q.MaxBytes = maxBatch, a.pageBytes()
		q.Limit = countWithin(q.MaxBytes, worstSize)
		for {
			if expected > 0 {
				q.MaxObjects = min(q.MaxObjects, expected)
			}
			q.Limit = min(q.Limit, q.MaxObjects)
			b, err := a.readBatch(ctx, q)
			if err != nil {
				yield(nil, err)
				return
			}
			largest, total := int64(1), int64(0)
			for _, stored := range b.objects {
				size := memory.SizeOf(stored)
				largest = max(largest, size)
				total += size
			}
			if held != nil {
				*held = total
			}
			for _, stored := range b.objects {
				obj, err := call(ctx, func() (Object, error) { return a.copyToHub(stored) })
				if !yield(obj, err) || err != nil {
					return
				}
			}
			foundName := q.Name != "" && len(b.objects) > 0
			if b.returned < q.Limit || b.last == q.After || foundName {
				return
			}
			expected -= len(b.objects)
			q.After, q.MaxObjects = b.last, min(maxBatch, batchGrowth*b.returned)
			if b.returned > q.Limit { // the store chooses the length itself
				q.Limit = countWithin(q.MaxBytes, worstSize)
			} else { // large objects can follow small ones
				q.Limit = min(countWithin(q.MaxBytes, largest), countWithin(a.listBytes(), worstSize))
			}
		}
	}
}

// countWithin returns the length of a batch whose objects have the given size.
func countWithin(budget, size int64) int { return int(min(max(budget/size, 1), maxBatch)) }

func (a *adapter[Item, T]) readBatch(ctx context.Context, q Query) (batch[T], error) {
	b, reader := batch[T]{last: q.After}, a.reader()
	objects, err := reader.compute(ctx, q, func(ctx context.Context, q Query) ([]T, error) {
		if err := ctx.Err(); err != nil { // a store need not check it
			return nil, err
		}
		all, err := reader.list(ctx, q)
		b.returned = len(all)
		for _, obj := range all {
			if keyOf(obj).compare(b.last) > 0 {
				b.last = keyOf(obj)
			}
		}
		return all, err
	})
	b.objects = slices.DeleteFunc(objects, func(obj T) bool { return keyOf(obj).compare(q.After) <= 0 })
	return b, err
}

func (a *adapter[Item, T]) copyToHub(stored T) (Object, error) {
	copied, err := a.checkAndCopy(stored)
	if err != nil {
		return nil, err
	}
	return a.toHub(copied)
}
