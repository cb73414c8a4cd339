// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"net/http"
	"time"
)

// A process is one of the programs whose CPU time counts for a side.
type process struct {
	name string
	id   int
	// admin is set for an API server. The others have small heaps, and are not profiled.
	admin *client
	// replica is set for Pinnace in aggregated mode.
	replica bool
	// idle is the number of cores that the process uses without requests.
	idle float64
}

func processIDs(processes []*process) (ids []int) {
	for _, p := range processes {
		ids = append(ids, p.id)
	}
	return ids
}

// A reading holds the CPU time that each process had used at one moment.
type reading struct {
	at   time.Time
	used []time.Duration
}

func readCPU(processes []*process) (r reading, err error) {
	r = reading{time.Now(), make([]time.Duration, len(processes))}
	for i, p := range processes {
		if r.used[i], err = cpuTime([]int{p.id}); err != nil {
			return r, err
		}
	}
	return r, nil
}

// beyondIdle returns the CPU seconds that each process has used between two readings, less what it would have used anyway.
func beyondIdle(processes []*process, from, to reading) (seconds []float64) {
	for i, p := range processes {
		seconds = append(seconds, max(0, (to.used[i]-from.used[i]).Seconds()-p.idle*to.at.Sub(from.at).Seconds()))
	}
	return seconds
}

// measureIdle sets the idle cost of each process. It takes the median of several periods, because one may have a garbage collection.
func measureIdle(processes []*process, period time.Duration) error {
	const periods = 5
	time.Sleep(periods * period) // servers that have just started use a third more
	cores := make([][]float64, len(processes))
	for range periods {
		from, fromErr := readCPU(processes)
		time.Sleep(period)
		to, toErr := readCPU(processes)
		if err := errors.Join(fromErr, toErr); err != nil {
			return err
		}
		for i := range processes {
			cores[i] = append(cores[i], (to.used[i]-from.used[i]).Seconds()/to.at.Sub(from.at).Seconds())
		}
	}
	for i, p := range processes {
		p.idle = median(cores[i])
	}
	return nil
}

// collect forces a garbage collection in an API server.
func (p *process) collect(ctx context.Context) error {
	if p.admin == nil {
		return nil
	}
	return p.admin.do(ctx, request{method: http.MethodGet, path: "/debug/pprof/heap?gc=1"})
}

// garbageDebt returns the CPU seconds that an API server owes for the garbage since its last collection. One collection can cost
// a tenth of a row, so the row would otherwise depend on whether it ends just before or just after one.
func (p *process) garbageDebt(ctx context.Context) (float64, error) {
	if p.admin == nil {
		return 0, nil
	}
	metrics, err := p.admin.read(ctx, request{method: http.MethodGet, path: "/metrics"})
	if err != nil {
		return 0, err
	}
	progress, err := cycleProgress(metrics)
	if err != nil {
		return 0, err
	}
	// The request that forces a collection also writes a heap profile, so subtract the cost of that.
	start, startErr := cpuTime([]int{p.id})
	collectErr := p.collect(ctx)
	collected, collectedErr := cpuTime([]int{p.id})
	profileErr := p.admin.do(ctx, request{method: http.MethodGet, path: "/debug/pprof/heap"})
	end, endErr := cpuTime([]int{p.id})
	return progress * max(0, (collected-start)-(end-collected)).Seconds(), errors.Join(startErr, collectErr, collectedErr, profileErr, endErr)
}

// cycleProgress returns how far a heap has grown from its last collection to its next one, from 0 to 1.
func cycleProgress(metrics []byte) (float64, error) {
	live, liveErr := parseMetric(metrics, "go_gc_heap_live_bytes")
	now, nowErr := parseMetric(metrics, "go_memstats_heap_alloc_bytes")
	goal, goalErr := parseMetric(metrics, "go_memstats_next_gc_bytes")
	return min(1, max(0, (now-live)/(goal-live))), errors.Join(liveErr, nowErr, goalErr)
}
