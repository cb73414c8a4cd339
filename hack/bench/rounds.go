// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// run configures a comparison. Each round runs all workloads against every server (contender), one server at a time.
type run struct {
	contenders []contender
	// parts holds the workloads in groups. The workloads in one group run in order on the same server process.
	parts  [][]workload
	rounds int
	// If fewer than minRounds rounds complete, the report is marked as low confidence.
	minRounds int
	share     float64
	// allocsOnly selects the mode for counting allocations; see session.allocsOnly.
	allocsOnly bool
	// skipLatency omits the fixed-rate phase, in which a workload measures latency.
	skipLatency bool
	// limit is the maximum total duration. A measurement that would exceed it is not started.
	limit        time.Duration
	extraTimeout time.Duration
	// allowNoisy keeps a measurement even if fsync latency changed while it ran. By default, such a measurement is repeated.
	allowNoisy bool
	// dir holds the running server's data. The probe function measures the fsync latency of that directory's disk.
	dir   string
	probe func(dir string) (time.Duration, error)
	log   func(format string, args ...any)
}

const workloadTimeout = 3 * time.Minute

type result struct {
	// samples holds one value per round, keyed by measured quantity and then by contender name.
	samples map[point]map[string][]float64
	rounds  int
	// notes explain why measurements failed or the run ended early.
	notes []string
	// repeated counts the measurements that were discarded because fsync latency changed.
	repeated int
	syncs    []time.Duration
	// The failed field names the server whose last measurement failed. The next successful measurement clears it.
	failed string
	// The began field is the start time of the run. The longest field holds the longest measurement time so far, for each workload
	// group and server name.
	began           time.Time
	longest         []map[string]time.Duration
	backgroundCores float64
	background      *backgroundLoad
}

// order returns the order of the contenders in a round: A B C, then C B A, then B C A, A C B and so on. Rotating and reversing
// makes slow drift on the machine affect all contenders equally.
func order(round, contenders int) []int {
	places := make([]int, contenders)
	for i := range places {
		places[i] = (i + round/2) % contenders
	}
	if round%2 == 1 {
		slices.Reverse(places)
	}
	return places
}

// runRounds runs all rounds, or as many as fit in the time limit. It repeats a measurement if it failed or if fsync latency
// changed.
func (r *run) runRounds(ctx context.Context) (*result, error) {
	background, err := newBackgroundLoad()
	if err != nil {
		return nil, err
	}
	out := &result{samples: map[point]map[string][]float64{}, background: background, began: time.Now(), longest: make([]map[string]time.Duration, len(r.parts))}
	for part := range out.longest {
		out.longest[part] = map[string]time.Duration{}
	}
	for turn := 0; out.rounds < r.rounds; out.rounds = turn / len(r.parts) {
		measured, err := r.measurePart(ctx, out, turn%len(r.parts))
		if errors.Is(err, errTimeLimit) || (err != nil && out.rounds > 0 && ctx.Err() == nil) {
			r.note(out, "Ended after %v: %v", time.Since(out.began).Round(time.Second), err)
			break
		}
		if err != nil {
			return nil, err
		}
		out.add(measured)
		turn++
	}
	// Drop the samples of an incomplete last round, so that every row has the reported number of rounds.
	for _, byServer := range out.samples {
		for name, values := range byServer {
			byServer[name] = values[:min(len(values), out.rounds)]
		}
	}
	out.backgroundCores, err = out.background.averageCores()
	return out, err
}

func (r *run) note(out *result, format string, args ...any) {
	out.notes = append(out.notes, fmt.Sprintf(format, args...))
	r.log(format, args...)
}

func (r *run) workloads() []workload { return slices.Concat(r.parts...) }

func (out *result) add(measured map[string]measurement) {
	for name, one := range measured {
		for p, value := range one.points {
			if out.samples[p] == nil {
				out.samples[p] = map[string][]float64{}
			}
			out.samples[p][name] = append(out.samples[p][name], value)
		}
	}
}

// measurement holds one server's results for one workload group in one round, and the median fsync latency at that time.
type measurement struct {
	points map[point]float64
	sync   time.Duration
}

var errTimeLimit = errors.New("the next measurement would exceed --limit")

// measurePart runs one workload group on every server. If the fsync latency changes between two servers' measurements, it
// discards and repeats the earlier measurement.
func (r *run) measurePart(ctx context.Context, out *result, part int) (map[string]measurement, error) {
	measured, places, first := map[string]measurement{}, order(out.rounds, len(r.contenders)), r.parts[part][0].name
	for len(measured) < len(places) {
		if time.Since(out.began)+r.remainingTime(out.longest[part], measured) > r.limit {
			return nil, errTimeLimit
		}
		next := slices.IndexFunc(places, func(i int) bool { return measured[r.contenders[i].name].points == nil })
		c, began := r.contenders[places[next]], time.Now()
		one, err := r.measure(ctx, out.rounds, c, r.parts[part])
		switch {
		case ctx.Err() != nil:
			return nil, context.Cause(ctx)
		case err != nil && (out.rounds == 0 || out.failed == c.name):
			return nil, fmt.Errorf("%s: %w", c.name, err) // do not retry a first-round or repeated failure
		case err != nil:
			out.failed = c.name
			r.note(out, "Discarded, starting at %q: %s: %v", first, c.name, err)
			continue
		}
		out.failed, out.syncs = "", append(out.syncs, one.sync)
		out.longest[part][c.name] = max(out.longest[part][c.name], time.Since(began))
		for _, other := range r.contenders {
			if before, ok := measured[other.name]; ok && !r.allowNoisy && fsyncVaried([]time.Duration{before.sync, one.sync}) {
				r.log("Discarded, starting at %q: %s, because fsync took %v for it and %v for %s", first, other.name, before.sync, one.sync, c.name)
				out.repeated++
				delete(measured, other.name)
			}
		}
		measured[c.name] = one
	}
	return measured, nil
}

func (r *run) remainingTime(longest map[string]time.Duration, measured map[string]measurement) (sum time.Duration) {
	for _, c := range r.contenders {
		if measured[c.name].points == nil {
			sum += longest[c.name]
		}
	}
	return sum
}

// measure starts a contender, runs the workloads and removes the data. It measures fsync latency before each workload, while the
// server is idle.
func (r *run) measure(ctx context.Context, round int, c contender, part []workload) (_ measurement, err error) {
	title := fmt.Sprintf("round %d of %d, %s", round+1, r.rounds, c.name)
	dir := filepath.Join(r.dir, "data")
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return measurement{}, err
	}
	r.log("%s: starting", title)
	s, err := newSession(ctx, c, dir, r.share)
	if err != nil {
		return measurement{}, err
	}
	s.allocsOnly, s.skipLatency = r.allocsOnly, r.skipLatency
	defer func() { err = errors.Join(err, s.close(ctx), os.RemoveAll(dir)) }()
	var syncs []time.Duration
	for _, w := range part {
		sync, err := r.probe(r.dir)
		if err != nil {
			return measurement{}, err
		}
		syncs = append(syncs, sync)
		r.log("%s: %s", title, w.name)
		s.workload = w.name
		ctx, cancel := context.WithTimeout(ctx, workloadTimeout+r.extraTimeout)
		err = w.run(ctx, s)
		cancel()
		if err != nil {
			return measurement{}, fmt.Errorf("%s: %w", w.name, err)
		}
	}
	slices.Sort(syncs)
	return measurement{s.measured, syncs[len(syncs)/2]}, nil
}

type backgroundLoad struct {
	began         time.Time
	machine, self time.Duration
	// servers is the CPU time of the servers that have exited, with that of their own child processes.
	servers time.Duration
}

func newBackgroundLoad() (n *backgroundLoad, err error) {
	n = &backgroundLoad{began: time.Now()}
	if n.machine, err = machineTime(); err != nil {
		return nil, err
	}
	var children syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_CHILDREN, &children); err != nil {
		return nil, err
	}
	n.servers = time.Duration(children.Utime.Nano() + children.Stime.Nano())
	n.self, err = cpuTime([]int{os.Getpid()})
	return n, err
}

// averageCores returns the average number of cores that other processes have used since newBackgroundLoad was called.
func (n *backgroundLoad) averageCores() (float64, error) {
	now, err := newBackgroundLoad()
	if err != nil {
		return 0, err
	}
	others := (now.machine - n.machine) - (now.self - n.self) - (now.servers - n.servers)
	return max(0, others.Seconds()/now.began.Sub(n.began).Seconds()), nil
}

// fsyncVaried reports whether the slowest fsync probe took over 25% longer than the fastest.
func fsyncVaried(syncs []time.Duration) bool { return slices.Max(syncs)*4 > slices.Min(syncs)*5 }
