// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package memory

import (
	"context"
	"errors"
	"fmt"
	"math"
	"runtime/debug"
	"runtime/metrics"
	"sync/atomic"
	"time"

	"github.com/KimMachineGun/automemlimit/memlimit"
	"k8s.io/klog/v2"
)

const (
	// cgroupShare is the fraction of the cgroup memory limit that becomes the Go memory limit. The rest is for memory
	// that the runtime does not count: socket buffers, the executable and etcd's mapped database.
	cgroupShare = 0.85
	// cgroupPeriod is how often the limit is read again, because a Pod can be resized in place.
	cgroupPeriod = 30 * time.Second
)

// WatchCgroupLimit keeps the Go memory limit in line with the cgroup memory limit until ctx is done, unless GOMEMLIMIT is set. It
// also records that the server is not embedded in another program; see EnforcesLimit.
func WatchCgroupLimit(ctx context.Context) {
	ownsProcess.Store(true)
	follow(ctx, memlimit.FromCgroup)
}

var ownsProcess atomic.Bool //nolint:gochecknoglobals // the memory limit is process-wide too

// EnforcesLimit reports whether the server should reject requests to stay within the memory limit. It is false when the
// server is embedded in another program, such as a test, whose memory would also be counted.
func EnforcesLimit() bool { return ownsProcess.Load() && HasLimit() }

func follow(ctx context.Context, provider memlimit.Provider) {
	if HasLimit() { // from GOMEMLIMIT, or from a program that embeds the server
		return
	}
	limit, err := memlimit.Set(memlimit.WithProvider(provider), memlimit.WithRatio(cgroupShare), memlimit.WithRefreshInterval(ctx, cgroupPeriod))
	switch logger := klog.FromContext(ctx); {
	case errors.Is(err, memlimit.ErrNoCgroup), errors.Is(err, memlimit.ErrCgroupsNotSupported):
	case err != nil:
		logger.Error(err, "Failed to follow the cgroup's memory limit; set GOMEMLIMIT instead")
	case HasLimit():
		logger.V(1).Info("Set the Go memory limit from the cgroup", "bytes", limit)
	}
}

// HasLimit reports whether the Go runtime has a memory limit.
func HasLimit() bool { return Limit() != math.MaxInt64 }

// Limit returns the Go memory limit, which is math.MaxInt64 if there is none.
func Limit() int64 { return debug.SetMemoryLimit(-1) }

// DescribeLimit describes the configured memory limit for use in error messages.
func DescribeLimit() string {
	limit := Limit()
	if cgroup, err := memlimit.FromCgroup(); err == nil && int64(float64(cgroup)*cgroupShare) == limit {
		return fmt.Sprintf("the server's memory limit of %d MiB (cgroup)", cgroup>>20)
	}
	return fmt.Sprintf("the server's memory limit of %d MiB (GOMEMLIMIT)", limit>>20)
}

// Status describes the memory use of the process.
type Status struct {
	// Live is the live heap size at the last garbage collection plus the size of all stacks. Limit is the Go memory limit.
	Live, Limit int64
	// Collections counts the completed garbage collections.
	Collections uint64
}

// ReadStatus returns the current memory use of the process.
func ReadStatus() Status {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"}, {Name: "/gc/cycles/total:gc-cycles"}}
	metrics.Read(samples)
	return Status{Live: int64(samples[0].Value.Uint64() + samples[1].Value.Uint64()), Limit: Limit(), Collections: samples[2].Value.Uint64()}
}

// CacheSize returns the preferred size of an optional cache, or 1/64 of the Go memory limit if that is smaller.
func CacheSize(preferred int) int { return int(min(int64(preferred), Limit()/64)) }

// Usage returns the heap that was live at the last collection, as a fraction of the Go memory limit.
func Usage() float64 {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/gomemlimit:bytes"}}
	metrics.Read(samples)
	return float64(samples[0].Value.Uint64()) / float64(max(samples[1].Value.Uint64(), 1))
}
