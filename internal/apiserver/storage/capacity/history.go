// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"cmp"
	"fmt"
	"reflect"
	"runtime/debug"
	"sync"

	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apiserver/pkg/storage/cacher"
	"k8s.io/apiserver/pkg/storage/cacher/store"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/memory"
)

// minCapacity is the smallest number of events that k8s.io/apiserver allocates for a watch cache's history.
const minCapacity = 100

const apiserverModule = "k8s.io/apiserver"

// testedMinor is the release of k8s.io/apiserver on which TestTrimHistory has passed. In another one, a field could keep its name
// and type but change its meaning, and writing it could make watches miss events. Patch releases only fix bugs, and users must be
// able to take them without losing the memory limit.
const testedMinor = "v0.37"

// isTested reports whether a version is testedMinor or one of its patch releases. Its prereleases are not.
func isTested(moduleVersion string) bool {
	first := version.MustParseSemantic(testedMinor + ".0")
	v, err := version.ParseSemantic(moduleVersion)
	return err == nil && v.AtLeast(first) && v.Major() == first.Major() && v.Minor() == first.Minor()
}

// untestedVersion describes the version of k8s.io/apiserver in a build, or returns "" if it is a tested one. A custom
// server can select another. A build that lists no modules, such as a test binary, counts as tested.
func untestedVersion(modules []*debug.Module) string {
	for _, module := range modules {
		if module.Path != apiserverModule {
			continue
		}
		used := cmp.Or(module.Replace, module)
		if used.Path != apiserverModule || !isTested(used.Version) {
			return used.Path + " " + used.Version
		}
	}
	return ""
}

// mayTrimHistory reports whether this program has a tested version of k8s.io/apiserver, and warns if it does not.
func mayTrimHistory() bool {
	build, ok := debug.ReadBuildInfo()
	if !ok {
		return true
	}
	untested := untestedVersion(build.Deps)
	if untested != "" {
		klog.Background().Error(nil, "This version of k8s.io/apiserver is untested, so the memory limit will not drop past "+
			"watch events, and limits that a large object lowered will stay low until a restart", "module", untested, "tested", testedMinor)
	}
	return untested == ""
}

// history gives access to a watch cache's ring buffer of past events, so that the buffer can be shortened. k8s.io/apiserver keeps
// between 100 and 102,400 events regardless of their size, and evicts old events only when new ones arrive. Each deletion adds an
// event that retains the object, so deleting objects can increase memory use. There is no API for shortening the buffer, so this
// type uses unexported fields.
type history struct {
	lock      sync.Locker
	snapshots *store.WatchCacheStorage
	// events is the ring buffer, a slice of pointers. Event number i is at index i % capacity, for start <= i < end.
	events               reflect.Value
	capacity, start, end *int
	// If *incomplete is true, a watch that needs events that are no longer in the buffer fails with 410 Gone.
	incomplete *bool

	// endAtLastTrim is the value that *end had when the history was last trimmed.
	endAtLastTrim int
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
	eventSizeAndVersion(reflect.New(h.events.Type().Elem().Elem()))
	return h, nil
}

// field returns the named field of a struct, given a pointer to the struct. The result is writable even if it is unexported.
func field(pointer reflect.Value, name string) reflect.Value {
	f := pointer.Elem().FieldByName(name)
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()
}

func eventSizeAndVersion(event reflect.Value) (size int64, resourceVersion uint64) {
	return objectBytes + memory.ReferencedSize(field(event, "Object")) + memory.ReferencedSize(field(event, "PrevObject")), field(event, "ResourceVersion").Uint()
}

// trim drops the oldest events until the remaining ones fit in maxBytes, in the same way as the watch cache drops events from a
// full buffer. It always keeps the newest event, which marks the resource version from which watches can start.
func (h *history) trim(maxBytes int64) {
	h.lock.Lock()
	defer h.lock.Unlock()
	if h.endAtLastTrim == *h.end {
		return
	}
	h.endAtLastTrim = *h.end
	first, oldest := *h.end, uint64(0)
	for ; first > *h.start; first-- {
		size, resourceVersion := eventSizeAndVersion(h.events.Index((first - 1) % *h.capacity))
		maxBytes -= size
		if maxBytes < 0 && first < *h.end {
			break
		}
		oldest = resourceVersion
	}
	if first == *h.start {
		return
	}
	// Shrink the capacity too, because it determines the queue size of new watches. The watch cache doubles the capacity again
	// when it needs more.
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
		largest = max(largest, memory.SizeOf(element.(*store.Element).Object))
	}
	return largest
}

// largestEvent returns the size of the largest object that a watch can get from the history.
func (h *history) largestEvent() (largest int64) {
	h.lock.Lock()
	defer h.lock.Unlock()
	for i := *h.start; i < *h.end; i++ {
		size, _ := eventSizeAndVersion(h.events.Index(i % *h.capacity))
		largest = max(largest, size-objectBytes)
	}
	return largest
}
