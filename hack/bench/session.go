// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"
)

// figure is something that is measured of a workload.
type figure int

// The order is that of the report: what a busy neighbour disturbs least comes first.
const (
	cpuPerRequest figure = iota
	bytesPerRequest
	allocsPerRequest
	latencyMedian
	latencyTail
	issuanceMedian
	issuanceTail
	requestRate
	requestCount
	readyAfter
	readyCPU
	anonymousMiB
	memoryPerWatch
	livePerWatch
	failures
	lostObjects
	afterBurst
	memoryGrowth
	goroutineGrowth
	figures // how many there are
)

// heading is the title in the report, and unit what benchstat calls it.
func (f figure) heading() (title, unit string) {
	switch f {
	case cpuPerRequest:
		return "Server CPU per request, µs", "cpu-µs/op"
	case bytesPerRequest:
		return "Memory allocated per request, KiB", "KiB/op"
	case allocsPerRequest:
		return "Allocations per request", "allocs/op"
	case latencyMedian:
		return "Latency at a fixed rate, median, ms", "p50-ms"
	case latencyTail:
		return "Latency at a fixed rate, 99th percentile, ms", "p99-ms"
	case issuanceMedian:
		return "Time to a certificate, median, ms", "issue-p50-ms"
	case issuanceTail:
		return "Time to a certificate, 99th percentile, ms", "issue-p99-ms"
	case requestRate:
		return "Requests per second (higher is better)", "ops/s"
	case requestCount:
		return "Requests per round", "ops"
	case readyAfter:
		return "Seconds until ready", "ready-s"
	case readyCPU:
		return "CPU seconds until ready", "ready-cpu-s"
	case anonymousMiB:
		return "Anonymous memory, MiB", "anon-MiB"
	case memoryPerWatch:
		return "Anonymous memory per watch, KiB", "anon-KiB/watch"
	case livePerWatch:
		return "Live heap and stack per watch, KiB", "live-KiB/watch"
	case failures:
		return "Failed requests", "failed"
	case lostObjects:
		return "Lost objects", "lost"
	case afterBurst:
		return "99th percentile latency after a burst, relative to before", "after/before"
	case memoryGrowth:
		return "Anonymous memory growth, KiB per minute", "KiB/min"
	case goroutineGrowth:
		return "Goroutine growth per minute", "goroutines/min"
	}
	return fmt.Sprint(int(f)), "?"
}

// point is a figure of a workload.
type point struct {
	workload string
	figure   figure
}

// session is a server while it's measured.
type session struct {
	server *server
	// took and cpu are what the start has taken.
	took, cpu time.Duration
	// share of the requests is made, for a quick look.
	share float64
	// steady leaves out latencies, and has loads send one request at a time: how many meet in the server depends on the machine, and
	// what they cost depends on that.
	steady bool
	// skipLatency omits the fixed-rate phase of each load.
	skipLatency bool
	// user is an ordinary one, whom a role allows what the workloads do. admin does the rest.
	user, admin *client
	// inside reads the metrics of the API server that is measured.
	inside *client

	// log tells whoever waits what the figures don't.
	log      func(format string, args ...any)
	workload string
	measured map[point]float64
	// made has how many objects there are of a collection, and turns how often one was changed.
	made  map[string]int
	turns int
	// issued is the number of certificates that were requested.
	issued int
}

// newSession starts a contender.
func newSession(ctx context.Context, c contender, dir string, share float64) (*session, error) {
	began := time.Now()
	running, err := c.start(ctx, dir)
	if err != nil {
		return nil, err
	}
	s := &session{server: running, took: time.Since(began), share: share, measured: map[point]float64{}, made: map[string]int{}}
	if err := s.prepare(ctx); err != nil {
		return nil, errors.Join(err, s.close(ctx))
	}
	return s, nil
}

// connect makes the clients of a server that has just started.
func (s *session) connect() (err error) {
	if s.cpu, err = cpuTime(s.server.processes); err != nil {
		return err
	}
	if s.admin, err = s.newClient("admin", "system:masters"); err != nil {
		return err
	}
	if s.inside = s.admin; s.server.inside != nil {
		if s.inside, err = newClient(s.server.inside); err != nil {
			return err
		}
	}
	s.user, err = s.newClient(userName)
	return err
}

func (s *session) prepare(ctx context.Context) error {
	if s.server.user == nil {
		return nil
	}
	if err := s.connect(); err != nil {
		return err
	}
	for _, r := range grants() {
		// A prefilled server has them already.
		if err := s.admin.do(ctx, r); err != nil && !errors.Is(err, errConflict) {
			return err
		}
	}
	return s.user.awaitGrants(ctx)
}

// awaitGrants waits until the authorizer has heard of the role, which is a moment later.
func (c *client) awaitGrants(ctx context.Context) error {
	for deadline := time.Now().Add(10 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		err := c.do(ctx, request{method: http.MethodGet, path: requests().path})
		if err == nil || time.Now().After(deadline) {
			return err
		}
	}
}

func (s *session) newClient(name string, groups ...string) (*client, error) {
	config, err := s.server.user(name, groups...)
	if err != nil {
		return nil, err
	}
	return newClient(config)
}

func (s *session) close(ctx context.Context) error {
	for _, c := range []*client{s.user, s.admin, s.inside} {
		if c != nil {
			c.close()
		}
	}
	return s.server.close(context.WithoutCancel(ctx))
}

func (s *session) record(f figure, value float64) { s.measured[point{s.workload, f}] = value }

// latencies records how long things took.
func (s *session) latencies(took []time.Duration) {
	median, tail := percentiles(took)
	s.record(latencyMedian, median)
	if len(took) >= 100 {
		s.record(latencyTail, tail)
	}
}

// percentiles sorts took and returns its median and 99th percentile, in milliseconds.
func percentiles(took []time.Duration) (median, tail float64) {
	slices.Sort(took)
	return took[len(took)/2].Seconds() * 1e3, took[len(took)*99/100].Seconds() * 1e3
}

// cost records what n requests cost the server, and how fast they were.
func (s *session) cost(ctx context.Context, n int, send func() error) error {
	// Reading metrics allocates as well. How much is the difference of two readings; it varies by some 20,000 allocations in
	// kube-apiserver, so that a workload should make many more.
	var read [3]heap
	var err error
	for i := range 2 {
		if read[i], err = s.heap(ctx); err != nil {
			return err
		}
	}
	if err := s.cpuCost(n, send); err != nil {
		return err
	}
	if read[2], err = s.heap(ctx); err != nil {
		return err
	}
	allocated := read[2].minus(read[1]).minus(read[1].minus(read[0]))
	s.record(bytesPerRequest, allocated.bytes/1024/float64(n))
	s.record(allocsPerRequest, allocated.objects/float64(n))
	return nil
}

// cpuCost is cost without the allocations, so it needs no metrics from the server.
func (s *session) cpuCost(n int, send func() error) error {
	before, err := cpuTime(s.server.processes)
	if err != nil {
		return err
	}
	began := time.Now()
	if err := send(); err != nil {
		return err
	}
	took := time.Since(began)
	after, err := cpuTime(s.server.processes)
	if err != nil {
		return err
	}
	s.record(cpuPerRequest, (after-before).Seconds()*1e6/float64(n))
	s.record(requestCount, float64(n))
	s.record(requestRate, float64(n)/took.Seconds())
	return nil
}

// heap is what all processes of the server have allocated.
func (s *session) heap(ctx context.Context) (sum heap, err error) {
	sources := []*client{s.inside}
	if s.server.etcd != "" {
		sources = append(sources, &client{http.DefaultClient, s.server.etcd})
	}
	for _, source := range sources {
		metrics, err := source.read(ctx, request{method: http.MethodGet, path: "/metrics?name[]=" + allocatedBytes + "&name[]=" + allocatedObjects})
		if err != nil {
			return sum, err
		}
		one, err := parseHeap(metrics)
		if err != nil {
			return sum, err
		}
		sum.bytes += one.bytes
		sum.objects += one.objects
	}
	return sum, nil
}

// fill creates the objects of a collection that it lacks to have n.
func (s *session) fill(ctx context.Context, c collection, n int) error {
	var missing []request
	for i := s.made[c.key()]; i < n; i++ {
		missing = append(missing, c.create(i))
	}
	s.made[c.key()] = max(n, s.made[c.key()])
	return s.user.closedLoop(ctx, 32, missing)
}
