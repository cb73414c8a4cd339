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
	// reclaimPauseFactor sets the pause between two reclaims, as a multiple of the time that the first one took.
	reclaimPauseFactor = 3
	// reclaimValidity is how long to skip further reclaims if this server has written nothing since the last one.
	reclaimValidity = time.Second
)

// reading is one measurement of a limited resource, in bytes.
type reading struct {
	used int64
	// ceilings holds, for each priority, the usage above which requests are rejected. Zero means no limit.
	ceilings [numPriorities]int64
	// stale is true if usage has not been measured since the previous reading.
	stale bool
}

// usageSource measures and frees a limited resource: process memory or etcd space.
type usageSource interface {
	// read measures the usage. It returns false if the usage is unknown. It may be called concurrently.
	read(ctx context.Context) (reading, bool)
	// reclaim frees as much as possible, so that the next reading is exact. It is not called concurrently.
	reclaim(ctx context.Context)
	// refusal returns the error for a request of size bytes that would exceed ceiling.
	refusal(size, used, ceiling int64) error
}

// meter admits requests while its source (memory or etcd) has space for them. Usage measurements lag behind, so the meter adds
// the size of recently admitted requests to the last measurement. That sum can be too high, so the meter reclaims space and
// measures again before it rejects a request.
type meter struct {
	source usageSource
	// minPause is the shortest time between two reclaims.
	minPause time.Duration
	// retryPeriod is how often a request tries again while it waits for a reclaim, or 0 for never. Memory needs this: if later
	// requests overtook the waiting one, the garbage collection would count all that they allocate as live, and the request would be
	// refused although there is space. In etcd, space is certain only once the reclaim has ended.
	retryPeriod time.Duration

	mu     sync.Mutex
	last   reading
	readAt time.Time
	// These fields count admitted bytes that the last measurement may not include. A request's bytes start in m.inFlight and move
	// to m.recent when it ends. Each new measurement discards m.previous and replaces it with m.recent.
	inFlight, recent, previous int64
	// reclaimDone is closed when the scheduled reclaim finishes. It is nil unless a reclaim is waiting to start.
	reclaimDone chan struct{}
	// reclaimedAt is when the last reclaim ended. It is zero if a write has completed since that reclaim began.
	reclaimedAt time.Time
	writeCount  uint64

	// reclaimMu is held during a reclaim and during the pause that follows it.
	reclaimMu sync.Mutex
}

// tryAdmit is like admit, but returns false instead of reclaiming space.
func (m *meter) tryAdmit(ctx context.Context, size int64, p priority) bool {
	m.refresh(ctx)
	_, _, ok := m.tryReserve(size, p)
	return ok
}

// admit reserves size bytes, or returns an error if there is no space. After success, the caller must call release.
func (m *meter) admit(ctx context.Context, size int64, p priority) error {
	if m.tryAdmit(ctx, size, p) {
		return nil
	}
	reclaimDone := m.scheduleReclaim(ctx)
	ctx, cancel := context.WithTimeout(ctx, reclaimWait)
	defer cancel()
	retry := time.Tick(m.retryPeriod) // nil if the period is 0
	for waiting := reclaimDone != nil; waiting; {
		select {
		case <-retry:
			if _, _, ok := m.tryReserve(size, p); ok {
				return nil
			}
		case <-reclaimDone:
			waiting = false
		case <-ctx.Done():
			waiting = false
		}
	}
	if used, ceiling, ok := m.tryReserve(size, p); !ok {
		return m.source.refusal(size, used, ceiling)
	}
	return nil
}

// release ends a reservation of size bytes. retainedBytes is the part that remains in use. After a deletion, call release(0, 0),
// so that the next reclaim is not skipped (see reclaimValidity).
func (m *meter) release(size, retainedBytes int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.inFlight -= size
	m.recent += retainedBytes
	m.writeCount++
	m.reclaimedAt = time.Time{}
}

func (m *meter) tryReserve(size int64, p priority) (used, ceiling int64, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	used, ceiling = m.last.used+m.previous+m.recent+m.inFlight, m.last.ceilings[p]
	if ok = ceiling == 0 || used+size <= ceiling; ok {
		m.inFlight += size
	}
	return used, ceiling, ok
}

// refresh measures usage again if the last measurement is older than readPeriod. Concurrent requests do not wait for the result.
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
	m.readAt = time.Now()
	if ok {
		m.last = now
	}
	if ok && !now.stale {
		m.previous, m.recent = m.recent, 0
	}
}

// scheduleReclaim schedules a reclaim and returns a channel that is closed when the reclaim finishes. The reclaim starts after
// this call, so it covers all earlier deletions. It returns nil if no reclaim is needed yet (see reclaimValidity).
func (m *meter) scheduleReclaim(ctx context.Context) <-chan struct{} {
	m.mu.Lock()
	defer m.mu.Unlock()
	if time.Since(m.reclaimedAt) < reclaimValidity {
		return nil
	}
	if m.reclaimDone == nil {
		m.reclaimDone = make(chan struct{})
		go m.reclaim(context.WithoutCancel(ctx))
	}
	return m.reclaimDone
}

func (m *meter) reclaim(ctx context.Context) {
	m.reclaimMu.Lock()
	defer m.reclaimMu.Unlock()
	m.mu.Lock()
	reclaimDone, writeCount := m.reclaimDone, m.writeCount
	m.reclaimDone, m.previous, m.recent = nil, m.previous+m.recent, 0
	m.mu.Unlock()

	started := time.Now()
	m.source.reclaim(ctx)
	if now, ok := m.source.read(ctx); ok {
		m.mu.Lock()
		m.last, m.readAt, m.previous = now, time.Now(), 0
		if m.writeCount == writeCount {
			m.reclaimedAt = m.readAt
		}
		m.mu.Unlock()
	}
	close(reclaimDone)
	time.Sleep(max(m.minPause, reclaimPauseFactor*time.Since(started)))
}

// describeSize rounds up, so that a request that does not fit never reads as if it did.
func describeSize(size int64) string {
	if size < 1<<20 {
		return fmt.Sprintf("%d KiB", (size+1<<10-1)>>10)
	}
	return fmt.Sprintf("%d MiB", (size+1<<20-1)>>20)
}

// insufficientStorage returns a 507 error. Clients do not retry it automatically.
func insufficientStorage(format string, args ...any) error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusInsufficientStorage, Reason: "InsufficientStorage", Message: fmt.Sprintf(format, args...),
	}}
}
