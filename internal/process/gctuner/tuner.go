// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package gctuner adjusts GOGC so that a server with thousands of watches uses less memory, and a test server less CPU time. It
// also returns memory to the operating system when the server is idle. These features affect the whole process, and are disabled if
// the GOGC environment variable is set. The Go memory limit (see WatchCgroupLimit) applies in either case.
package gctuner

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const (
	// usualRoots is the size of the GC roots with about 800 open watches or requests.
	usualRoots = 16 << 20
	// burstGrowth is the least that the heap may grow during a connection burst.
	burstGrowth = 12 << 20
	// testServerGrowth is the least that a test server's heap may grow. Its startup then needs few collections.
	testServerGrowth = 48 << 20
)

// Start frees the garbage left by startup, and then adjusts GOGC after every collection.
func Start() {
	debug.FreeOSMemory()
	if os.Getenv("GOGC") == "" {
		tuneAfterGC(gcState{usage: readUsage(), percent: 100}, gcPercent)
	}
}

// StartForTests adjusts GOGC for a test server. Call it before the startup, which is much of such a server's work.
func StartForTests() {
	if os.Getenv("GOGC") == "" {
		tuneAfterGC(gcState{usage: readUsage(), percent: 100}, testServerPercent)
	}
}

// testServerPercent lets the heap grow by testServerGrowth, or by three quarters if that is more.
func testServerPercent(heap, roots uint64, _ bool) int {
	return int(max(heap*3/4, testServerGrowth) * 100 / max(heap+roots, 1<<20))
}

// policy chooses a GOGC value; see gcPercent.
type policy func(heap, roots uint64, connectionBurst bool) int

type gcState struct {
	usage
	percent int // the current GOGC
}

// tuneAfterGC adjusts GOGC after the next collection, and then schedules itself again.
func tuneAfterGC(last gcState, choose policy) {
	// The cleanup runs when the next collection frees this object. The pointer field keeps the runtime's tiny allocator
	// from batching the object with others, which could keep it alive.
	runtime.AddCleanup(&struct{ _ *byte }{}, func(last gcState) {
		samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}, {Name: "/gc/scan/globals:bytes"}}
		metrics.Read(samples)
		now := gcState{usage: readUsage()}
		heap, roots := samples[0].Value.Uint64(), samples[1].Value.Uint64()+samples[2].Value.Uint64()
		now.percent = choose(heap, roots, now.isConnectionBurst(last.usage))
		// SetGCPercent stops the world, so small changes are skipped.
		if now.percent > last.percent*11/10 || now.percent < last.percent*10/11 {
			debug.SetGCPercent(now.percent)
		} else {
			now.percent = last.percent
		}
		tuneAfterGC(now, choose)
	}, last)
}

// gcPercent returns the GOGC value for the given sizes of the live heap and the GC roots (stacks and globals). It is Go's default
// up to usualRoots. The runtime applies GOGC to the sum of both, so the stacks of thousands of watches would let the heap grow too
// far. Stacks beyond usualRoots therefore allow no growth, and take the place of up to a quarter of the garbage.
//
// During a connection burst, the value is lower so that collections are more frequent. Each new watch leaves three times as much
// garbage as it retains, which fragments the heap, and fragmented memory cannot be returned to the operating system.
func gcPercent(heap, roots uint64, connectionBurst bool) int {
	inUse := max(heap+roots, 1<<20)
	if connectionBurst {
		return int(max(burstGrowth, inUse/16) * 100 / inUse)
	}
	if roots <= usualRoots {
		return 100
	}
	stacks := 2 * (roots - usualRoots) // a stack has about twice the size that is scanned
	return int((heap + usualRoots - min(stacks, heap/4)) * 100 / inUse)
}

// ReleaseWhenIdle returns free memory to the operating system after each period of load, until ctx is done. Without this, the Go
// runtime would keep free memory up to its target heap size.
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

// isConnectionBurst reports whether most allocations since the given sample are due to new watches and connections. Each watch or
// connection allocates about 60 KiB and has one or two goroutines.
func (u usage) isConnectionBurst(earlier usage) bool {
	return u.goroutines > earlier.goroutines && (u.goroutines-earlier.goroutines)*(96<<10) > u.allocated-earlier.allocated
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
