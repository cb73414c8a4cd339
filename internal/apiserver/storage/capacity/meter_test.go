// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// busyHeap is a usageSource with a ceiling of 100. A reclaim takes two seconds, and leaves the usage above the ceiling.
type busyHeap struct{ used atomic.Int64 }

func (h *busyHeap) read(context.Context) (reading, bool) {
	return reading{used: h.used.Load(), ceilings: [numPriorities]int64{ordinary: 100}}, true
}

func (h *busyHeap) reclaim(context.Context) {
	time.Sleep(2 * time.Second)
	h.used.Store(110)
}

func (*busyHeap) refusal(_, _, _ int64) error { return insufficientStorage("full") }

func TestAdmitDuringReclaim(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		usedMeanwhile int64
		admitted      bool
	}{{80, true}, {105, false}} {
		synctest.Test(t, func(t *testing.T) {
			heap := new(busyHeap)
			heap.used.Store(100)
			m, result := &meter{source: heap, retryPeriod: readPeriod}, make(chan error)
			go func() { result <- m.admit(t.Context(), 1, ordinary) }()
			time.Sleep(time.Second)
			heap.used.Store(tt.usedMeanwhile)
			if got := m.tryAdmit(t.Context(), 1, ordinary); got != tt.admitted {
				t.Errorf("usage %d: a later request was admitted: %t, want %t", tt.usedMeanwhile, got, tt.admitted)
			}
			if err := <-result; (err == nil) != tt.admitted {
				t.Errorf("usage %d: the waiting request got error %v, want admitted: %t", tt.usedMeanwhile, err, tt.admitted)
			}
			time.Sleep(time.Minute) // the pause after the reclaim
		})
	}
}
