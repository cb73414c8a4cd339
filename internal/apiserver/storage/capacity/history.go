// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"fmt"
	"reflect"
	"sync"

	"k8s.io/apiserver/pkg/storage/cacher"
	"k8s.io/apiserver/pkg/storage/cacher/store"
)

// minCapacity is the smallest number of events that k8s.io/apiserver allocates for a watch cache's history.
const minCapacity = 100

// history is a watch cache's ring buffer of past events. k8s.io/apiserver limits it to between 100 and 102,400 events
// regardless of their size, and only new events evict old ones, so deleting objects would use memory instead of freeing
// it. There is no API to shorten the buffer, so this type accesses unexported fields.
type history struct {
	lock      sync.Locker
	snapshots *store.WatchCacheStorage
	// events is a slice of pointers. Event number i is at i modulo capacity, for start <= i < end.
	events               reflect.Value
	capacity, start, end *int
	// incomplete, if true, makes a watch fail with 410 Gone if it needs events older than start.
	incomplete *bool

	// trimmed is the value of end at the last trim.
	trimmed int
}

// historyOf returns the history of a watch cache. It fails if k8s.io/apiserver has changed the unexported fields.
func historyOf(delegator *cacher.CacheDelegator) (h *history, err error) {
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("this version of k8s.io/apiserver cannot run with a memory limit; set GOMEMLIMIT=off: %v", reason)
		}
	}()
	watchCache := field(field(reflect.ValueOf(delegator), "cacher"), "watchCache")
	ring := field(watchCache, "history")
	h = &history{
		lock:       watchCache.Interface().(sync.Locker),
		snapshots:  field(watchCache, "storage").Interface().(*store.WatchCacheStorage),
		events:     field(ring, "cache"),
		capacity:   field(ring, "capacity").Addr().Interface().(*int),
		start:      field(ring, "startIndex").Addr().Interface().(*int),
		end:        field(ring, "endIndex").Addr().Interface().(*int),
		incomplete: field(ring, "removedEventSinceRelist").Addr().Interface().(*bool),
	}
	inspect(reflect.New(h.events.Type().Elem().Elem()))
	return h, nil
}

// field returns a writable field of the struct that pointer refers to.
func field(pointer reflect.Value, name string) reflect.Value {
	f := pointer.Elem().FieldByName(name)
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()
}

// inspect returns the size and the resource version of an event.
func inspect(event reflect.Value) (size int64, version uint64) {
	return objectBytes + referencedSize(field(event, "Object")) + referencedSize(field(event, "PrevObject")), field(event, "ResourceVersion").Uint()
}

// trim drops the oldest events, as the watch cache does when the buffer is full, until the rest fit in keep bytes. The
// newest event always stays, because it marks the resource version from which watches can start.
func (h *history) trim(keep int64) {
	h.lock.Lock()
	defer h.lock.Unlock()
	if h.trimmed == *h.end {
		return
	}
	h.trimmed = *h.end
	first, oldest := *h.end, uint64(0)
	for ; first > *h.start; first-- {
		size, version := inspect(h.events.Index((first - 1) % *h.capacity))
		if keep -= size; keep < 0 && first < *h.end {
			break
		}
		oldest = version
	}
	if first == *h.start {
		return
	}
	// Shrink the capacity too, because it determines the queue size of new watches. The watch cache doubles it when
	// needed.
	capacity := min(*h.capacity, max(minCapacity, 2*(*h.end-first)))
	kept := reflect.MakeSlice(h.events.Type(), capacity, capacity)
	for i := first; i < *h.end; i++ {
		kept.Index(i % capacity).Set(h.events.Index(i % *h.capacity))
	}
	h.events.Set(kept)
	*h.capacity, *h.start, *h.incomplete = capacity, first, true
	h.snapshots.CompactSnapshotsLocked(oldest)
}

// largestObject returns the size of the largest object in the watch cache.
func (h *history) largestObject() (largest int64) {
	for _, element := range h.snapshots.List() {
		largest = max(largest, heapSize(element.(*store.Element).Object))
	}
	return largest
}

// largestEvent returns the size of the largest object that a watch can get from the history.
func (h *history) largestEvent() (largest int64) {
	h.lock.Lock()
	defer h.lock.Unlock()
	for i := *h.start; i < *h.end; i++ {
		size, _ := inspect(h.events.Index(i % *h.capacity))
		largest = max(largest, size-objectBytes)
	}
	return largest
}
