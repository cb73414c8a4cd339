// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// headroom is how many bytes more may be allocated between two garbage collections than the heap has in use. Go lets the heap double: a server
// that holds little would collect many times a second under load, and each time go over all it holds. docs/benchmarks.md has what more or less
// of it costs.
const headroom = 96 << 20

// keepHeadroom has garbage collected as headroom says from now on, unless GOGC says how. GOMEMLIMIT holds in any case. What the start took
// and left goes back to the system.
func keepHeadroom() {
	debug.FreeOSMemory()
	if os.Getenv("GOGC") == "" {
		afterCollection(collection{use: lookAtUse(), percent: 100})
	}
}

// collection is the state after a garbage collection.
type collection struct {
	use
	percent int // until the next one
}

// afterCollection sets what comes after the next collection, and so on after each.
func afterCollection(last collection) {
	// Nothing refers to it, so the next collection finds it. An object without a pointer could share its memory with others.
	runtime.AddCleanup(&struct{ _ *byte }{}, func(last collection) {
		held := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}, {Name: "/gc/scan/globals:bytes"}}
		metrics.Read(held)
		now := collection{use: lookAtUse()}
		heap, others := held[0].Value.Uint64(), held[1].Value.Uint64()+held[2].Value.Uint64()
		now.percent = collectionPercent(heap, others, now.arrivedSince(last.use))
		// To set it stops all goroutines for a moment.
		if now.percent > last.percent*11/10 || now.percent < last.percent*10/11 {
			debug.SetGCPercent(now.percent)
		} else {
			now.percent = last.percent
		}
		afterCollection(now)
	}, last)
}

// collectionPercent is GOGC when so many bytes are in use: in the heap, and on stacks and elsewhere. The runtime takes the percentage of all that
// it goes over. Ours is of the heap alone: thousands of idle watches hold more on stacks than there.
//
// While watches and connections come there's less between two collections. Each leaves three times as much garbage as it keeps, and the holes
// between what thousands keep aren't given back.
func collectionPercent(heap, others uint64, arrivals bool) int {
	inUse := max(heap+others, 1<<20)
	if arrivals {
		return int(max(headroom/8, inUse/16) * 100 / inUse)
	}
	return int((heap + headroom) * 100 / inUse)
}

// giveBack returns what a load has left to the system when it's over, until ctx ends, unless GOGC says when to collect. Go would keep as much
// as may be allocated before the next collection.
func giveBack(ctx context.Context) {
	if os.Getenv("GOGC") != "" {
		<-ctx.Done()
		return
	}
	next := time.NewTicker(10 * time.Second)
	defer next.Stop()
	l := load{seen: lookAtUse()}
	l.settled = l.seen
	for {
		select {
		case <-ctx.Done():
			return
		case <-next.C:
			if l.over(lookAtUse()) {
				debug.FreeOSMemory()
			}
		}
	}
}

// use is what tells how much memory a process has taken that it may not need any more.
type use struct {
	// allocated is in bytes, since the process began.
	allocated uint64
	// goroutines is how many there are. Each holds its stack, and one that has ended leaves it until the next collection.
	goroutines uint64
}

// arrivedSince tells whether most of what was allocated since an earlier look was for watches and connections, which stay. They take some 60 KiB
// each to begin with, and have two goroutines or one.
func (u use) arrivedSince(earlier use) bool {
	return u.goroutines > earlier.goroutines && (u.goroutines-earlier.goroutines)*(96<<10) > u.allocated-earlier.allocated
}

func lookAtUse() use {
	samples := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/sched/goroutines:goroutines"}}
	metrics.Read(samples)
	return use{samples[0].Value.Uint64(), samples[1].Value.Uint64()}
}

const (
	// little is how many bytes a server that has little to do allocates between two looks at it.
	little = 8 << 20
	// enough is how many it has allocated when that is worth a collection.
	enough = 64 << 20
	// crowd is how many goroutines have to have ended to be worth one, too. Idle watches have thousands, and allocate little when they end.
	crowd = 1000
)

// load is what a server does, seen by its use of memory.
type load struct {
	// seen is what it was at the last look, and settled when memory was last given back, but with the most goroutines that were seen since.
	seen, settled use
}

// over tells whether there is little to do now, and was enough before that it's worth a collection.
func (l *load) over(now use) bool {
	quiet := now.allocated-l.seen.allocated < little
	l.seen = now
	l.settled.goroutines = max(l.settled.goroutines, now.goroutines)
	if !quiet || now.allocated-l.settled.allocated < enough && l.settled.goroutines-now.goroutines < crowd {
		return false
	}
	l.settled = now
	return true
}
