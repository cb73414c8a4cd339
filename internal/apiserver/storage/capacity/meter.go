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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	// readPeriod is how long a usage measurement is reused. It exceeds etcd's commit interval of 100 ms.
	readPeriod = 200 * time.Millisecond
	// reclaimWait bounds how long a request waits for space to be reclaimed.
	reclaimWait = 20 * time.Second
	// After each reclaim, the meter pauses for reclaimPause times as long as the reclaim took.
	reclaimPause = 3
	// reclaimValidity is how long to skip further reclaims if this server has written nothing since the last one.
	reclaimValidity = time.Second
)

// reading is one measurement of a limited resource, in bytes.
type reading struct {
	used int64
	// ceilings holds, for each priority, the usage above which requests are rejected. Zero means no limit.
	ceilings [priorities]int64
	// stale is true if usage has not been measured since the previous reading.
	stale bool
}

// source is a limited resource: process memory or etcd space.
type source interface {
	// read measures the usage. It returns false if the usage is unknown. It may be called concurrently.
	read(ctx context.Context) (reading, bool)
	// reclaim frees as much as possible, so that the next reading is exact. It is not called concurrently.
	reclaim(ctx context.Context)
	// refusal returns the error for a request that would exceed ceiling.
	refusal(used, ceiling int64) error
}

// meter admits requests while a source has space for them. Readings lag behind, so the meter adds the bytes that it has
// recently admitted. That overestimates usage, so it reclaims space and measures again before it rejects a request.
type meter struct {
	source source
	// minPause is the shortest time between two reclaims.
	minPause time.Duration

	mu     sync.Mutex
	last   reading
	readAt time.Time
	// These count admitted bytes that a reading may not include yet. Bytes move from inFlight to recent when the
	// request ends, to previous at the next reading, and are dropped at the reading after that.
	inFlight, recent, previous int64
	// reclaimed is closed when the scheduled reclaim finishes. It is nil unless a reclaim is waiting to start.
	reclaimed chan struct{}
	// reclaimedAt is when the last reclaim ended, or zero if a write has completed since it began. changes counts writes.
	reclaimedAt time.Time
	changes     uint64

	// reclaiming is held during a reclaim and the pause after it.
	reclaiming sync.Mutex
}

// tryAdmit is like admit, but returns false instead of reclaiming space.
func (m *meter) tryAdmit(ctx context.Context, size int64, p priority) bool {
	m.refresh(ctx)
	_, _, ok := m.take(size, p)
	return ok
}

// admit reserves size bytes or returns the source's refusal. After success, the caller must call done.
func (m *meter) admit(ctx context.Context, size int64, p priority) error {
	if m.tryAdmit(ctx, size, p) {
		return nil
	}
	if reclaimed := m.scheduleReclaim(ctx); reclaimed != nil {
		select {
		case <-reclaimed:
		case <-time.After(reclaimWait):
		case <-ctx.Done():
		}
	}
	if used, ceiling, ok := m.take(size, p); !ok {
		return m.source.refusal(used, ceiling)
	}
	return nil
}

// done releases a reservation of size bytes, of which kept bytes remain in use. After a deletion, call done(0, 0).
func (m *meter) done(size, kept int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.inFlight -= size
	m.recent += kept
	m.changes++
	m.reclaimedAt = time.Time{}
}

func (m *meter) take(size int64, p priority) (used, ceiling int64, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	used, ceiling = m.last.used+m.previous+m.recent+m.inFlight, m.last.ceilings[p]
	if ok = ceiling == 0 || used+size <= ceiling; ok {
		m.inFlight += size
	}
	return used, ceiling, ok
}

// refresh takes a new reading if the last one is older than readPeriod. Concurrent requests keep using the old one.
func (m *meter) refresh(ctx context.Context) {
	m.mu.Lock()
	due := time.Since(m.readAt) >= readPeriod
	if due {
		m.readAt = time.Now()
	}
	m.mu.Unlock()
	if !due {
		return
	}
	now, ok := m.source.read(ctx)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.readAt = time.Now(); ok {
		m.last = now
	}
	if ok && !now.stale {
		m.previous, m.recent = m.recent, 0
	}
}

// scheduleReclaim schedules a reclaim and returns a channel that is closed when it finishes. The reclaim starts after this call,
// so it sees all earlier deletions. The result is nil if the last reclaim is still valid (see reclaimValidity).
func (m *meter) scheduleReclaim(ctx context.Context) <-chan struct{} {
	m.mu.Lock()
	defer m.mu.Unlock()
	if time.Since(m.reclaimedAt) < reclaimValidity {
		return nil
	}
	if m.reclaimed == nil {
		m.reclaimed = make(chan struct{})
		go m.reclaim(context.WithoutCancel(ctx))
	}
	return m.reclaimed
}

func (m *meter) reclaim(ctx context.Context) {
	m.reclaiming.Lock()
	defer m.reclaiming.Unlock()
	m.mu.Lock()
	reclaimed, changes := m.reclaimed, m.changes
	m.reclaimed, m.previous, m.recent = nil, m.previous+m.recent, 0
	m.mu.Unlock()

	started := time.Now()
	m.source.reclaim(ctx)
	if now, ok := m.source.read(ctx); ok {
		m.mu.Lock()
		m.last, m.readAt, m.previous = now, time.Now(), 0
		if m.changes == changes {
			m.reclaimedAt = m.readAt
		}
		m.mu.Unlock()
	}
	close(reclaimed)
	time.Sleep(max(m.minPause, reclaimPause*time.Since(started)))
}

// insufficientStorage returns a 507 error. Clients do not retry it automatically.
func insufficientStorage(format string, args ...any) error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusInsufficientStorage, Reason: "InsufficientStorage", Message: fmt.Sprintf(format, args...),
	}}
}
