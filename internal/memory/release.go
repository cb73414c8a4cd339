// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package memory measures the memory of the process and of API objects. It also sets the Go memory limit from the cgroup's, and returns
// memory to the operating system when the server is idle; both affect the whole process.
package memory

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// ReleaseWhenIdle returns free memory to the operating system after each period of load, until ctx is done. Without this, the Go
// runtime would keep free memory up to its target heap size. It does nothing if the GOGC environment variable is set.
func ReleaseWhenIdle(ctx context.Context) {
	if os.Getenv("GOGC") != "" {
		<-ctx.Done()
		return
	}
	next := time.NewTicker(10 * time.Second)
	defer next.Stop()
	d := idleDetector{previous: readUsage()}
	d.atLastRelease = d.previous
	for {
		select {
		case <-ctx.Done():
			return
		case <-next.C:
			if d.shouldRelease(readUsage()) {
				debug.FreeOSMemory()
			}
		}
	}
}

type usage struct {
	// allocated is the number of bytes allocated since the process started.
	allocated uint64
	// goroutines is the current count. A finished goroutine's stack is freed by the next collection.
	goroutines uint64
}

func readUsage() usage {
	samples := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/sched/goroutines:goroutines"}}
	metrics.Read(samples)
	return usage{samples[0].Value.Uint64(), samples[1].Value.Uint64()}
}

const (
	// The server is considered idle if it allocates fewer than idleAllocation bytes between two samples.
	idleAllocation = 8 << 20
	// releaseAllocation is how many bytes must be allocated since the last release to justify a forced collection.
	releaseAllocation = 64 << 20
	// releaseGoroutines is how many goroutines must exit to justify a forced collection. This threshold is needed because closing
	// idle watches frees memory but allocates too little to reach releaseAllocation.
	releaseGoroutines = 1000
)

type idleDetector struct {
	// previous is the latest sample. atLastRelease is the sample taken when memory was last released, except that its goroutine
	// count is the peak since that time.
	previous, atLastRelease usage
}

// shouldRelease reports whether the server is idle after enough load to justify a forced collection.
func (d *idleDetector) shouldRelease(now usage) bool {
	idle := now.allocated-d.previous.allocated < idleAllocation
	d.previous = now
	d.atLastRelease.goroutines = max(d.atLastRelease.goroutines, now.goroutines)
	if !idle || (now.allocated-d.atLastRelease.allocated < releaseAllocation && d.atLastRelease.goroutines-now.goroutines < releaseGoroutines) {
		return false
	}
	d.atLastRelease = now
	return true
}
