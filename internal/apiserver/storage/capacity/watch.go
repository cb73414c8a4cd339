// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/memory"
)

const (
	// watchBytes approximates the memory of an idle watch.
	watchBytes = 64 << 10
	// priorityWatches is how many of a user's watches get maintenance priority. Those watches are admitted even while ordinary
	// writes are rejected.
	priorityWatches = 16

	// eventCopies is how many copies of an object a watch holds until its client has read the event. initialCopies is the
	// equivalent for initial events. It is higher because the watch cache also queues copies of the objects that follow.
	eventCopies   = 5
	initialCopies = 20
	// These estimates apply to a watch that is not served by a watch cache. Such a watch has its own etcd watch, decoders and
	// queues.
	uncachedCopies     = 200
	uncachedWatchBytes = 512 << 10
	// The initial events are considered complete when no event has arrived for initialPause. A client must read each initial
	// event within stallTimeout.
	initialPause = 100 * time.Millisecond
	stallTimeout = 5 * time.Second
)

// admitWatch reserves memory for a watch. Whichever limit is exceeded, it returns 429, because that status makes informers back
// off instead of relisting.
func (g *Guard) admitWatch(r *http.Request, user *account) (release func(), _ error) {
	share := shareOf(watchBytes)
	if !user.watches.TryAcquire(share) {
		return nil, tooManyWatches()
	}
	release = func() {
		user.openWatches.Add(-1)
		user.watches.Release(share)
	}
	p := ordinary
	if user.openWatches.Add(1) <= priorityWatches {
		p = maintenance
	}
	if err := g.memory.admit(r.Context(), watchBytes, p); err != nil {
		release()
		return nil, apierrors.NewTooManyRequests(err.Error(), 0)
	}
	g.memory.release(watchBytes, watchBytes)
	return release, nil
}

func tooManyWatches() *apierrors.StatusError {
	return apierrors.NewTooManyRequests(fmt.Sprintf("too many watches: those of one user may take %d%% of %s. Close watches, or raise the limit",
		100*userWatchesShare/whole, memory.DescribeLimit()), 0)
}

// Watch implements storage.Interface. If the resource has large objects or no watch cache, a watch counts as a request in
// flight while it sends its initial events.
func (s *guardedStorage) Watch(ctx context.Context, key string, opts storage.ListOptions) (watch.Interface, error) {
	largest := s.largestSize.Load()
	if s.guard.memory == nil || (s.cached && largest <= smallBytes) {
		return s.Interface.Watch(ctx, key, opts)
	}
	state, ok := ctx.Value(requestKey{}).(*requestState)
	if !ok {
		return s.Interface.Watch(ctx, key, opts)
	}
	initial := initialCopies * largest
	if !s.cached {
		initial = memory.Limit()/pageShare + uncachedCopies*largest
	}
	release, err := acquire(ctx, initial, state.account.requests, s.guard.requests)
	if err != nil {
		return nil, err
	}
	w := &largeWatch{user: state.account, events: make(chan watch.Event), initialized: sync.OnceFunc(release)}
	if !s.cached && !w.reserve(uncachedWatchBytes) {
		release()
		return nil, tooManyWatches()
	}
	source, err := s.Interface.Watch(ctx, key, opts)
	if err != nil {
		release()
		w.user.watches.Release(w.reservedShare)
		return nil, err
	}
	w.cached = s.cached
	// Set a deadline after which events no longer count as initial events. Without a watch cache, live events look the same as
	// initial events, and may follow them without a pause.
	if opts.ResourceVersion == "" || opts.ResourceVersion == "0" || opts.SendInitialEvents != nil {
		w.initialUntil = time.Now().Add(stallTimeout)
	}
	ctx, w.stop = context.WithCancel(ctx)
	go func() {
		w.forward(ctx, source.ResultChan())
		source.Stop()
		w.initialized()
		close(w.events)
		<-ctx.Done() // the handler may still be writing an event
		w.user.watches.Release(w.reservedShare)
	}()
	return w, nil
}

// largeWatch is a watch that may send large objects.
type largeWatch struct {
	user        *account
	events      chan watch.Event
	stop        context.CancelFunc
	initialized func()
	// If there is no watch cache, events that arrive after the initialUntil deadline are treated as live events.
	cached       bool
	initialUntil time.Time
	// reservedShare is the part of the user's budget that is reserved for the largest event so far. It is held until the watch
	// ends, because a stalled client cannot be told apart from an idle one.
	reservedShare int64
}

// ResultChan implements watch.Interface.
func (w *largeWatch) ResultChan() <-chan watch.Event { return w.events }

// Stop implements watch.Interface.
func (w *largeWatch) Stop() { w.stop() }

func (w *largeWatch) forward(ctx context.Context, source <-chan watch.Event) {
	for pause := time.After(initialPause); ; {
		select {
		case <-ctx.Done():
			return
		case <-pause:
			w.initialized()
		case event, ok := <-source:
			if !ok {
				return
			}
			// All watches share one copy of a live event and its encoding, so only initial events need a reservation.
			var stalled <-chan time.Time
			if _, shared := event.Object.(runtime.CacheableObject); !shared {
				stalled = time.After(stallTimeout)
				if ok = w.reserve(eventCopies * memory.SizeOf(event.Object)); !ok {
					event = watch.Event{Type: watch.Error, Object: &tooManyWatches().ErrStatus}
				}
			}
			if !w.send(ctx, event, stalled) || !ok {
				return
			}
			if stalled != nil && (w.cached || time.Now().Before(w.initialUntil)) {
				pause = time.After(initialPause)
			}
		}
	}
}

func (w *largeWatch) send(ctx context.Context, event watch.Event, stalled <-chan time.Time) bool {
	select {
	case w.events <- event:
		return true
	case <-stalled:
	case <-ctx.Done():
	}
	return false
}

// reserve raises the watch's reservation in the user's account to size bytes.
func (w *largeWatch) reserve(size int64) bool {
	share := min(shareOf(size), userWatchesShare/2)
	if size <= watchBytes || share <= w.reservedShare {
		return true
	}
	if !w.user.watches.TryAcquire(share - w.reservedShare) {
		return false
	}
	w.reservedShare = share
	return true
}
