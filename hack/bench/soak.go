// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"gonum.org/v1/gonum/stat"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

// soak measures what shows only after a while: whether a server recovers from a burst, and whether it grows.
func soak(ctx context.Context, args []string) error {
	// It takes too long to be thrown away.
	set, f := newFlags("bench soak", run{rounds: 1, enough: 1, limit: 2 * time.Hour, keep: true})
	burst := set.Duration("burst", 30*time.Second, "duration of the burst; the phases before and after it each take twice as long")
	length := set.Duration("soak", 10*time.Minute, "duration of the soak test")
	_ = set.Parse(args) // it exits when something is wrong
	if min(*burst, *length) < time.Second {
		return errors.New("--burst and --soak must be at least 1s")
	}
	assets, err := kube.Assets()
	if err != nil {
		return err
	}
	f.lasts = max(5**burst, *length)
	f.contenders = []contender{kubeAPIServer(assets), pinnace("Pinnace", program)}
	f.parts = [][]workload{{
		{name: "soak",
			what: fmt.Sprintf("%d requests per second for %v. Growth excludes the first 30 %% of that time. Memory covers all processes. "+
				"Goroutines are those of the API server, which for Pinnace includes embedded etcd.", soakRate, *length),
			run: func(ctx context.Context, s *session) error { return growth(ctx, s, *length) }},
		{name: "burst",
			what: fmt.Sprintf("The server gets 50 %% of its own measured capacity for %v, 150 %% for %v, and 50 %% for %v. "+
				"Latency is measured before the burst, and again from %v after it. Failures include requests rejected during the burst; each counts as 10 s.", 2**burst, *burst, 2**burst, *burst/3),
			run: func(ctx context.Context, s *session) error { return recovery(ctx, s, *burst) }},
	}}
	return f.publish(ctx, "make bench-soak")
}

// soakRate is how many requests a second a soak has.
const soakRate = 100

// mixed is 6 reads, 3 writes and a watch of one object in ten requests.
func (s *session) mixed(i int) request {
	csrs, sets := requests(), daemonSets(present)
	switch i % 10 {
	case 0, 3, 6:
		s.turns++
		return request{method: http.MethodPatch, path: sets.object(i % 1000), contentType: "application/merge-patch+json", body: annotation("", strconv.Itoa(s.turns))}
	case 9:
		// Any state will do to begin with, and its first event ends it.
		return request{method: http.MethodGet, path: csrs.path + "?watch=true&resourceVersion=0&fieldSelector=metadata.name%3D" + csrs.name(i%1000), until: `"ADDED"`}
	default:
		return request{method: http.MethodGet, path: csrs.object(i % 1000)}
	}
}

func (s *session) prepareMixed(ctx context.Context) error {
	if err := s.fill(ctx, requests(), 1000); err != nil {
		return err
	}
	return s.fill(ctx, daemonSets(present), 1000)
}

// recovery sends a burst of more than a server can answer.
func recovery(ctx context.Context, s *session, burst time.Duration) error {
	if err := s.prepareMixed(ctx); err != nil {
		return err
	}
	capacity, err := s.capacity(ctx)
	if err != nil {
		return err
	}
	clients, release, err := s.crowd(ctx)
	defer release()
	if err != nil {
		return err
	}
	settles := burst / 3
	out := clients.sustain(ctx, s.mixed, stretch{capacity / 2, 2 * burst}, stretch{capacity * 3 / 2, burst},
		stretch{capacity / 2, settles}, stretch{capacity / 2, 2*burst - settles})
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	before, after := out[0], out[3]
	s.record(requestRate, capacity)
	s.outcomes(out...)
	s.record(afterBurst, percentile(after.took, 99).Seconds()/percentile(before.took, 99).Seconds())
	s.latencies(before.took)
	return nil
}

// crowd are clients with a connection each, since one connection bounds how many requests are under way.
func (s *session) crowd(ctx context.Context) (all crowd, release func(), err error) {
	release = func() {
		for _, c := range all {
			c.close()
		}
	}
	for range 17 { // each sends requests of all kinds, of which ten make a turn
		c, err := s.newClient(userName)
		if err != nil {
			return all, release, err
		}
		all = append(all, c)
		if err := c.do(ctx, s.mixed(1)); err != nil {
			return all, release, err
		}
	}
	return all, release, nil
}

// capacity is how many mixed requests a second are answered when the next is sent as soon as there is an answer. The first ones only
// warm up.
func (s *session) capacity(ctx context.Context) (rate float64, err error) {
	for range 2 {
		all := make([]request, 10_000)
		for i := range all {
			all[i] = s.mixed(i)
		}
		began := time.Now()
		if err := s.user.closedLoop(ctx, manyWorkers, all); err != nil {
			return 0, err
		}
		rate = float64(len(all)) / time.Since(began).Seconds()
	}
	return rate, nil
}

func percentile(took []time.Duration, of int) time.Duration {
	sorted := slices.Sorted(slices.Values(took))
	return sorted[len(sorted)*of/100]
}

// growth sends the same for a long time, and sees whether the server grows.
func growth(ctx context.Context, s *session, length time.Duration) error {
	if err := s.prepareMixed(ctx); err != nil {
		return err
	}
	watching, stop := context.WithCancel(ctx)
	defer stop()
	seen := make(chan sizes, 1)
	go func() { seen <- s.sizes(watching, length) }()
	out := crowd{s.user}.sustain(ctx, s.mixed, stretch{soakRate, length})[0]
	stop()
	grown := <-seen
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if grown.err != nil {
		return grown.err
	}
	s.outcomes(out)
	s.record(memoryGrowth, slope(grown.minutes, grown.memory)/1024)
	s.record(goroutineGrowth, slope(grown.minutes, grown.goroutines))
	s.latencies(out.took)
	return nil
}

// sizes are those of a server at some times.
type sizes struct {
	minutes, memory, goroutines []float64
	err                         error
}

// sizes looks 140 times, after three tenths of the time, in which caches fill.
func (s *session) sizes(ctx context.Context, length time.Duration) (out sizes) {
	began := time.Now()
	for at := length * 3 / 10; ; at += length / 200 {
		select {
		case <-ctx.Done():
			return out
		case <-time.After(time.Until(began.Add(at))):
		}
		held, goroutines, err := s.size(ctx)
		if ctx.Err() != nil {
			return out
		}
		if err != nil {
			out.err = err
			return out
		}
		out.minutes = append(out.minutes, time.Since(began).Minutes())
		out.memory, out.goroutines = append(out.memory, held), append(out.goroutines, goroutines)
	}
}

func (s *session) size(ctx context.Context) (held, goroutines float64, err error) {
	if held, err = anonymousMemory(s.server.processes); err != nil {
		return 0, 0, err
	}
	metrics, err := s.inside.read(ctx, request{method: http.MethodGet, path: "/metrics?name[]=go_goroutines"})
	if err != nil {
		return 0, 0, err
	}
	goroutines, err = parseMetric(metrics, "go_goroutines")
	return held, goroutines, err
}

// slope is that of the line which is closest to some points.
func slope(x, y []float64) float64 {
	_, rise := stat.LinearRegression(x, y, nil, false)
	return rise
}
