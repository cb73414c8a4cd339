// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// A request that waits holds a seat in the host, and perhaps a worker of its garbage collector. So every request may wait for a short
// time, and only maxLongWaits requests of a replica for longer.
const (
	shortVerdictWait  = 3 * time.Second
	shortDeletionWait = time.Second
	// longWait outlasts the default timeout of a webhook.
	longWait     = 15 * time.Second
	maxLongWaits = 8
)

// requestState is shared by the attempts of one request. Admission runs again after a conflict, and for each object of a collection.
type requestState struct {
	namespace atomic.Pointer[corev1.Namespace]
	// verdictLimit applies to all dry runs together.
	verdictLimit atomic.Pointer[waitLimit]
	// These sets hold the names of sources. Their dry run has been sent, the host has accepted it, and the response waits until they
	// are gone.
	tried, accepted, awaited sync.Map

	// slots has an element for each request of the replica that may wait long.
	slots chan struct{}
	// mu guards the remaining fields.
	mu             sync.Mutex
	hasSlot, ended bool
	deletions      []deletion
}

type requestStateKey struct{}

// withRequestState adds a state to a context. The caller must call its end method.
func withRequestState(ctx context.Context, slots chan struct{}) (context.Context, *requestState) {
	state := &requestState{slots: slots}
	return context.WithValue(ctx, requestStateKey{}, state), state
}

// requestStateFrom returns a new state outside a request.
func requestStateFrom(ctx context.Context) *requestState {
	if state, found := ctx.Value(requestStateKey{}).(*requestState); found {
		return state
	}
	return &requestState{}
}

// noteVerdict records the result of a source's dry run.
func (s *requestState) noteVerdict(name string, err error) {
	s.tried.Store(name, true)
	if err == nil {
		s.accepted.Store(name, true)
	}
}

// takeSlot reports whether the request may wait long. It keeps that right until it ends.
func (s *requestState) takeSlot() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.hasSlot && !s.ended {
		select {
		case s.slots <- struct{}{}:
			s.hasSlot = true
		default:
		}
	}
	return s.hasSlot
}

func (s *requestState) end() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.hasSlot {
		<-s.slots
	}
	s.hasSlot = false
	s.ended = true
}

// waitLimit holds the times at which a wait ends without a slot, and with one.
type waitLimit struct{ short, long time.Time }

// newWaitLimit leaves at least half of a request's remaining time for the rest of its work.
func newWaitLimit(ctx context.Context, short time.Duration) *waitLimit {
	long := longWait
	if end, limited := ctx.Deadline(); limited {
		long = min(long, time.Until(end)/2)
	}
	now := time.Now()
	return &waitLimit{short: now.Add(short), long: now.Add(long)}
}

func (s *requestState) withLimit(ctx context.Context, limit *waitLimit) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithDeadline(ctx, limit.long)
	timer := time.AfterFunc(time.Until(limit.short), func() {
		if !s.takeSlot() {
			cancel()
		}
	})
	return ctx, func() {
		timer.Stop()
		cancel()
	}
}

// withVerdictLimit limits the time for which a request waits for the host's verdicts.
func (s *requestState) withVerdictLimit(ctx context.Context) (context.Context, context.CancelFunc) {
	s.verdictLimit.CompareAndSwap(nil, newWaitLimit(ctx, shortVerdictWait))
	return s.withLimit(ctx, s.verdictLimit.Load())
}
