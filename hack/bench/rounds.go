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
	"time"
)

// run is a comparison: rounds in which each contender is measured once at all workloads, one server at a time.
type run struct {
	contenders []contender
	// parts are workloads that run on one server after the other.
	parts  [][]workload
	rounds int
	// enough rounds make figures that may be quoted.
	enough int
	share  float64
	// steady has only the costs of requests measured, with one request at a time.
	steady bool
	// skipLatency omits the fixed-rate phase of each load.
	skipLatency bool
	// limit is how long all of it may take. A round that won't be done by then isn't begun.
	limit time.Duration
	// lasts is how much longer than workloadTimeout a workload may take.
	lasts time.Duration
	// keep has rounds count in which the disk has changed its pace.
	keep bool
	// dir is where the servers' data lie, one after the other, and probe tells how long that disk takes to sync.
	dir   string
	probe func(dir string) (time.Duration, error)
	log   func(format string, args ...any)
}

// workloadTimeout is ample for one that only has to send its requests.
const workloadTimeout = 3 * time.Minute

// result is what rounds have measured.
type result struct {
	// samples are the values of each round, by point and contender.
	samples map[point]map[string][]float64
	rounds  int
	// notes tell of rounds that don't count.
	notes []string
	// syncs are how long the disk took to sync beside each server.
	syncs []time.Duration
	// failed is who failed the last time.
	failed string
	// began is when they did, and longest how long each contender has taken for each part.
	began   time.Time
	longest []map[string]time.Duration
	// others is how many CPUs other programs of this machine kept busy, on average.
	others float64
	watch  *neighbours
}

// order is who comes first in a round: A B C, then C B A, then B C A, A C B and so on, so that what changes slowly on the machine
// meets all alike, and each comes after each.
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

// play runs the rounds. What fails or is disturbed is thrown away and done again, while there is time.
func (r *run) play(ctx context.Context) (*result, error) {
	watch, err := newNeighbours()
	if err != nil {
		return nil, err
	}
	out := &result{samples: map[point]map[string][]float64{}, watch: watch, began: time.Now(), longest: make([]map[string]time.Duration, len(r.parts))}
	for part := range out.longest {
		out.longest[part] = map[string]time.Duration{}
	}
	for turn := 0; out.rounds < r.rounds; out.rounds = turn / len(r.parts) {
		measured, err := r.turn(ctx, out, turn%len(r.parts))
		if errors.Is(err, errLate) || err != nil && out.rounds > 0 && ctx.Err() == nil {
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
	out.others, err = out.watch.busy()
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

// measurement is what a contender has done in a part of a round, and how long the disk took to sync meanwhile.
type measurement struct {
	points map[point]float64
	sync   time.Duration
}

// errLate says that there's no time left.
var errLate = errors.New("the next measurement would exceed --limit")

// turn has each contender do a part of a round. When the disk has another pace beside one than beside those before, they do the part again.
func (r *run) turn(ctx context.Context, out *result, part int) (map[string]measurement, error) {
	measured, places, first := map[string]measurement{}, order(out.rounds, len(r.contenders)), r.parts[part][0].name
	for len(measured) < len(places) {
		if time.Since(out.began)+r.missing(out.longest[part], measured) > r.limit {
			return nil, errLate
		}
		next := slices.IndexFunc(places, func(i int) bool { return measured[r.contenders[i].name].points == nil })
		c, began := r.contenders[places[next]], time.Now()
		one, err := r.measure(ctx, out, c, r.parts[part])
		switch {
		case ctx.Err() != nil:
			return nil, context.Cause(ctx)
		case err != nil && (out.rounds == 0 || out.failed == c.name):
			return nil, fmt.Errorf("%s: %w", c.name, err) // it would fail again
		case err != nil:
			out.failed = c.name
			r.note(out, "Discarded, starting at %q: %s: %v", first, c.name, err)
			continue
		}
		out.failed, out.syncs = "", append(out.syncs, one.sync)
		out.longest[part][c.name] = max(out.longest[part][c.name], time.Since(began))
		for _, other := range r.contenders {
			if before, ok := measured[other.name]; ok && !r.keep && moved([]time.Duration{before.sync, one.sync}) {
				r.note(out, "Discarded, starting at %q: %s, because fsync took %v for it and %v for %s", first, other.name, before.sync, one.sync, c.name)
				delete(measured, other.name)
			}
		}
		measured[c.name] = one
	}
	return measured, nil
}

// missing is how long those will take who haven't been measured yet.
func (r *run) missing(longest map[string]time.Duration, measured map[string]measurement) (sum time.Duration) {
	for _, c := range r.contenders {
		if measured[c.name].points == nil {
			sum += longest[c.name]
		}
	}
	return sum
}

// measure starts a contender, runs workloads, and removes its data. Before each workload, when the server has nothing to do, the disk is probed.
func (r *run) measure(ctx context.Context, out *result, c contender, part []workload) (_ measurement, err error) {
	title := fmt.Sprintf("round %d of %d, %s", out.rounds+1, r.rounds, c.name)
	dir := filepath.Join(r.dir, "data")
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return measurement{}, err
	}
	r.log("%s: starting", title)
	s, err := newSession(ctx, c, dir, r.share)
	if err != nil {
		return measurement{}, err
	}
	s.log, s.steady, s.skipLatency = r.log, r.steady, r.skipLatency
	defer func() {
		used, usedErr := cpuTime(slices.Concat(s.server.processes, s.server.around))
		out.watch.server += used
		err = errors.Join(err, usedErr, s.close(ctx), os.RemoveAll(dir))
	}()
	var syncs []time.Duration
	for _, w := range part {
		sync, err := r.probe(r.dir)
		if err != nil {
			return measurement{}, err
		}
		syncs = append(syncs, sync)
		r.log("%s: %s", title, w.name)
		s.workload = w.name
		ctx, cancel := context.WithTimeout(ctx, workloadTimeout+r.lasts)
		err = w.run(ctx, s)
		cancel()
		if err != nil {
			return measurement{}, fmt.Errorf("%s: %w", w.name, err)
		}
	}
	slices.Sort(syncs)
	return measurement{s.measured, syncs[len(syncs)/2]}, nil
}

// neighbours are the programs of the machine that have no part in this.
type neighbours struct {
	began         time.Time
	machine, self time.Duration
	// server is what servers have used that are gone.
	server time.Duration
}

func newNeighbours() (n *neighbours, err error) {
	n = &neighbours{began: time.Now()}
	if n.machine, err = machineTime(); err != nil {
		return nil, err
	}
	n.self, err = cpuTime([]int{os.Getpid()})
	return n, err
}

// busy is how many CPUs they have kept busy since newNeighbours.
func (n *neighbours) busy() (float64, error) {
	now, err := newNeighbours()
	if err != nil {
		return 0, err
	}
	others := (now.machine - n.machine) - (now.self - n.self) - n.server
	return max(0, others.Seconds()/now.began.Sub(n.began).Seconds()), nil
}
