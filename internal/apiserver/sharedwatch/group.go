// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package sharedwatch

import (
	"math"
	"slices"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"
)

const (
	// These limit the past events that a group retains for subscribers that join with an older resource version.
	historyEvents = 100
	historyBytes  = 1 << 20
	// These limit how far a group reads ahead of its fastest subscriber. That bounds the buffer when the watch cache replays its
	// whole history.
	maxPendingEvents = 1000
	maxPendingBytes  = 16 << 20
	// These limit how far a subscriber may fall behind before its watch is terminated.
	maxLagEvents = 10 * maxPendingEvents
	maxLagBytes  = maxPendingBytes
)

// group is a storage watch and its subscribers.
type group struct {
	storage  *Storage
	key      watchKey
	upstream watch.Interface
	// shutdown is closed when server shutdown begins.
	shutdown <-chan struct{}
	// eventsAdded is signaled when new events are waiting to be dispatched. It is closed after the last event.
	eventsAdded chan struct{}
	// startOnce starts the g.collect and g.dispatch goroutines when the first subscriber joins.
	startOnce sync.Once
	// paused is true while g.collect waits for subscribers to catch up. A signal on eventsConsumed makes it check their progress
	// again.
	paused         atomic.Bool
	eventsConsumed chan struct{}

	lock sync.RWMutex
	// events is the group's buffer. Its elements are never overwritten. g.first is the sequence number of events[0].
	events []*event
	first  int64
	// bytes is the total encoded size of the buffered events.
	bytes atomic.Int64
	// The buffer has every event whose resource version is greater than g.since and at most g.version.
	since, version uint64
	// subscribers is never modified in place, so a copy of the slice header can be read without the lock.
	subscribers []*subscriber
	// done is true once no more events will be added.
	done bool
}

// collect copies events from the storage watch to the buffer. It does nothing else, because the watch cache terminates slow
// watchers.
func (g *group) collect() {
	defer g.end()
	events := g.upstream.ResultChan()
	for {
		from := events
		g.paused.Store(true)
		if !g.isBacklogged() {
			g.paused.Store(false)
		} else {
			from = nil
		}
		select {
		case <-g.shutdown:
			return
		case <-g.eventsConsumed:
		case received, ok := <-from:
			if !ok {
				return
			}
			g.add(received)
		}
	}
}

// isBacklogged reports whether even the fastest subscriber has too many pending events.
func (g *group) isBacklogged() bool {
	g.lock.RLock()
	defer g.lock.RUnlock()
	if g.done || (len(g.events) <= maxPendingEvents && g.bytes.Load() <= maxPendingBytes) {
		return false
	}
	_, fastest := g.positions()
	left := g.first + int64(len(g.events)) - fastest
	return left > maxPendingEvents || (left > 0 && g.bytes.Load() > maxPendingBytes)
}

// positions returns the sequence numbers of the events that the slowest and the fastest subscriber will read next. The caller
// must hold g.lock.
func (g *group) positions() (slowest, fastest int64) {
	slowest, fastest = math.MaxInt64, g.first
	for _, s := range g.subscribers {
		if next := s.next.Load(); next >= g.first { // skip subscribers that missed events and will be terminated
			slowest, fastest = min(slowest, next), max(fastest, next)
		}
	}
	return slowest, fastest
}

// resume wakes the g.collect goroutine if it is paused.
func (g *group) resume() {
	if g.paused.Load() {
		select {
		case g.eventsConsumed <- struct{}{}:
		default:
		}
	}
}

func (g *group) end() {
	g.storage.removeGroup(g)
	g.lock.Lock()
	g.done = true
	g.lock.Unlock()
	g.notify()
	close(g.eventsAdded)
}

func (g *group) notify() {
	select {
	case g.eventsAdded <- struct{}{}:
	default:
	}
}

func (g *group) add(received watch.Event) {
	next := &event{Type: received.Type, version: math.MaxUint64, object: received.Object, groupBytes: &g.bytes}
	if received.Type != watch.Error {
		next.version, _ = storage.APIObjectVersioner{}.ObjectResourceVersion(received.Object) // cannot fail: every stored object has one
	}
	if object, ok := received.Object.(metav1.Object); ok {
		next.created = object.GetCreationTimestamp().Time
	}
	g.lock.Lock()
	g.events = append(g.events, next)
	if received.Type != watch.Error {
		g.version = next.version
	}
	g.lock.Unlock()
	g.notify()
}

// dispatch encodes new events and wakes the subscribers until the group ends.
func (g *group) dispatch() {
	var dispatched int64
	for range g.eventsAdded {
		g.trim(true)
		g.lock.RLock()
		fresh, subscribers := g.events[max(0, dispatched-g.first):], g.subscribers
		dispatched = g.first + int64(len(g.events))
		g.lock.RUnlock()
		// Encode only small batches in advance. A large batch is replayed history, which subscribers encode on demand.
		if len(fresh) <= historyEvents {
			for _, e := range fresh {
				for _, s := range subscribers {
					if g.bytes.Load() <= maxPendingBytes {
						e.prepare(s.format)
					}
				}
			}
		}
		g.trim(false) // do not enforce the lag limits, because subscribers have not had a chance to read the new events
		for _, s := range subscribers {
			s.wake()
		}
	}
}

// trim drops the events that all subscribers have read, except for the retained history. In strict mode, it also drops events
// that exceed the lag limits and that slow subscribers have not read. It never drops events that the fastest subscriber has not
// read.
func (g *group) trim(strict bool) {
	g.lock.Lock()
	defer g.lock.Unlock()
	slowest, fastest := g.positions()
	drop := 0
	for ; drop < len(g.events); drop++ {
		count, bytes, number := len(g.events)-drop, g.bytes.Load(), g.first+int64(drop)
		spare := number < slowest
		if late := strict && number < fastest && (count > maxLagEvents || bytes > maxLagBytes); !late && (!spare || (count <= historyEvents && bytes <= historyBytes)) {
			break
		}
		g.since = g.events[drop].version
		g.events[drop].release()
	}
	if drop > 0 {
		g.events, g.first = slices.Clone(g.events[drop:]), g.first+int64(drop)
		g.resume()
	}
}

// join adds a subscriber that starts after the given resource version. It returns nil if the group has already dropped some of
// the requested events, is backlogged, or has ended.
func (g *group) join(format *Format, startVersion uint64, deadline time.Time, bookmarks bool) *subscriber {
	if g.isBacklogged() {
		return nil
	}
	g.startOnce.Do(func() { go g.collect(); go g.dispatch() })
	g.lock.Lock()
	defer g.lock.Unlock()
	if g.done || startVersion < g.since {
		return nil
	}
	s := &subscriber{group: g, format: format, startVersion: startVersion, deadline: deadline, bookmarks: bookmarks, wakeup: make(chan struct{}, 1)}
	seen := sort.Search(len(g.events), func(i int) bool { return g.events[i].version > startVersion })
	s.next.Store(g.first + int64(seen))
	s.joinSequence = g.first + int64(len(g.events))
	s.wake()
	g.subscribers = append(g.subscribers, s)
	g.resume()
	return s
}

// leave removes a subscriber, and stops the storage watch if none is left.
func (g *group) leave(s *subscriber) {
	g.lock.Lock()
	g.subscribers = slices.DeleteFunc(slices.Clone(g.subscribers), func(other *subscriber) bool { return other == s })
	empty := len(g.subscribers) == 0
	g.done = g.done || empty
	g.lock.Unlock()
	g.resume()
	if empty {
		g.storage.removeGroup(g)
	}
}

// batch is a sequence of consecutive events for one subscriber.
type batch struct {
	events []*event
	// first is the sequence number of events[0].
	first int64
	// version is a resource version. After this batch, the subscriber has received all events up to that version.
	version uint64
	// hasMore is true if further events are buffered. The done field is true for the last batch of the watch.
	hasMore, done bool
}

// take returns the subscriber's next batch, which is valid until the next call. It returns false if events were dropped before
// the subscriber read them.
func (g *group) take(s *subscriber) (batch, bool) {
	g.lock.RLock()
	defer g.lock.RUnlock()
	at := s.next.Load() - g.first
	if at < 0 {
		return batch{}, false
	}
	select {
	case <-g.shutdown:
		return batch{done: true}, true
	default:
	}
	defer g.resume()
	// Copy the events, so that a slow subscriber does not keep the group's whole buffer in memory.
	s.buffer = append(s.buffer[:0], g.events[at:min(at+historyEvents, int64(len(g.events)))]...)
	events := s.buffer
	s.next.Add(int64(len(events)))
	if int(at)+len(events) < len(g.events) {
		return batch{events: events, first: g.first + at, version: events[len(events)-1].version, hasMore: true}, true
	}
	return batch{events: events, first: g.first + at, version: g.version, done: g.done}, true
}

// subscriber is the position of one watch request in a group.
type subscriber struct {
	group  *group
	format *Format
	// startVersion is the resource version in the request. Only newer events are sent.
	startVersion uint64
	deadline     time.Time
	bookmarks    bool
	// joinSequence is the sequence number of the first event that was added after the subscriber joined. s.next is the sequence
	// number of the next event to read.
	joinSequence int64
	next         atomic.Int64
	// wakeup is signaled when events are added, a timer fires or the request is canceled.
	wakeup chan struct{}
	// buffer holds the events that are being written to the client.
	buffer []*event
}

func (s *subscriber) wake() {
	select {
	case s.wakeup <- struct{}{}:
	default:
	}
}

// wants reports whether the subscriber should receive an event. As in the watch cache, old bookmarks are not replayed.
func (s *subscriber) wants(e *event, number int64) bool {
	return e.version > s.startVersion && (e.Type != watch.Bookmark || (s.bookmarks && number >= s.joinSequence))
}
