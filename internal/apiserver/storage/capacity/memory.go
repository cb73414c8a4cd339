// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"context"
	"runtime"
	"slices"
	"sync"
	"time"

	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/pinnace-io/pinnace/internal/memory"
)

// These thresholds are percentages of the Go memory limit. Above trimPercent, watch cache histories are trimmed. The other three
// are the usage above which requests of the corresponding priority are rejected. The memory above ordinaryPercent is needed for
// in-flight requests, for uncollected garbage, and for loading all objects at the next startup.
const (
	trimPercent        = 40
	ordinaryPercent    = 55
	maintenancePercent = 75
	essentialPercent   = 90
)

const (
	// objectBytes approximates the memory overhead per object or event. It covers the caches and etcd's index.
	objectBytes = 2 << 10
	// Trimming reduces the history of each watch cache to 1/historyShare of the memory limit.
	historyShare = 256
	// remeasurePeriod is the interval between scans for a resource's largest object. Only resources that had large objects are
	// scanned.
	remeasurePeriod = 30 * time.Second
)

//nolint:gochecknoglobals // the metrics registry is process-wide and rejects duplicates
var registerMemoryMetric = sync.OnceFunc(func() {
	legacyregistry.RawMustRegister(metrics.NewGaugeFunc(&metrics.GaugeOpts{
		Name:           "pinnace_memory_usage_ratio",
		Help:           "Memory in use as a fraction of the amount at which the server refuses new objects. 0 without a memory limit.",
		StabilityLevel: metrics.ALPHA,
	}, func() float64 {
		if !memory.EnforcesLimit() {
			return 0
		}
		status := memory.ReadStatus()
		return float64(status.Live) / float64(max(status.Limit/100*ordinaryPercent, 1))
	}))
})

// memorySource measures the memory of the process. The live heap is known only after a garbage collection.
type memorySource struct {
	mu          sync.Mutex
	cached      []*guardedStorage
	collections uint64
}

func (m *memorySource) add(s *guardedStorage) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.cached = append(m.cached, s)
}

func (m *memorySource) remove(s *guardedStorage) {
	m.mu.Lock()
	defer m.mu.Unlock()
	// Delete from a copy, because remeasure reads the slice without the lock.
	m.cached = slices.DeleteFunc(slices.Clone(m.cached), func(other *guardedStorage) bool { return other == s })
}

func (m *memorySource) read(context.Context) (reading, bool) {
	status := memory.ReadStatus()
	percent := max(status.Limit/100, 1)
	if status.Live > trimPercent*percent {
		m.trim(status.Limit)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	stale := m.collections == status.Collections
	m.collections = status.Collections
	return reading{used: status.Live, stale: stale, ceilings: [numPriorities]int64{
		ordinary: ordinaryPercent * percent, maintenance: maintenancePercent * percent, essential: essentialPercent * percent,
	}}, true
}

func (m *memorySource) trim(limit int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, s := range m.cached {
		s.history.trim(limit / historyShare)
	}
}

func (m *memorySource) remeasure() {
	m.mu.Lock()
	cached := m.cached
	m.mu.Unlock()
	for _, s := range cached {
		s.remeasure()
	}
}

func (m *memorySource) reclaim(context.Context) {
	m.trim(memory.ReadStatus().Limit)
	runtime.GC()
}

func (m *memorySource) refusal(size, used, ceiling int64) error {
	return insufficientStorage("not enough memory: this request needs an estimated %s beyond the %s in use, and %s allows %d MiB in total. "+
		"Delete objects, close watches, or raise the limit", describeSize(size), describeSize(used), memory.DescribeLimit(), ceiling>>20)
}

// Run trims the event histories of the watch caches until ctx is done. Trimming during requests would not be enough, because
// writes to other replicas also add to the histories.
func (g *Guard) Run(ctx context.Context) {
	if g.memory == nil {
		return
	}
	ticker := time.NewTicker(readPeriod / 2)
	defer ticker.Stop()
	remeasure := time.NewTicker(remeasurePeriod)
	defer remeasure.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-remeasure.C:
			g.heap.remeasure()
		case <-ticker.C:
			g.memory.refresh(ctx)
		}
	}
}
