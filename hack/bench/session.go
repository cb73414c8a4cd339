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

// figure is a measured quantity, such as CPU time per request.
type figure int

// These are the measured quantities, in report order. The quantities that background load affects least come first.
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
	residentMiB
	memoryPerWatch
	livePerWatch
	figures // the number of figures
)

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
	case residentMiB:
		return "Resident memory, MiB", "rss-MiB"
	case memoryPerWatch:
		return "Anonymous memory per watch, KiB", "anon-KiB/watch"
	case livePerWatch:
		return "Live heap and stack per watch, KiB", "live-KiB/watch"
	}
	return fmt.Sprint(int(f)), "?"
}

type point struct {
	workload string
	figure   figure
}

type session struct {
	server *server
	// The took field is the wall-clock time of startup, and cpu is its CPU time.
	took, cpu time.Duration
	readyAt   time.Time
	// share is the factor by which each workload's request count is multiplied.
	share float64
	// allocsOnly skips latency measurements and sends one request at a time. Allocations depend on how many requests overlap in the
	// server, which would vary between machines.
	allocsOnly bool
	// skipLatency omits the fixed-rate phase, in which a workload measures latency.
	skipLatency bool
	// The user client has only the RBAC role that the workloads need. The admin client is in system:masters, and is used for setup
	// and metrics.
	user, admin *client
	// side sends the requests of operations.
	side *side

	workload string
	measured map[point]float64
	// The created map counts the objects created in each collection. The turns field counts all updates.
	created map[string]int
	turns   int
	// The issued field counts the certificates requested so far.
	issued int
}

func newSession(ctx context.Context, c contender, dir string, share float64) (*session, error) {
	began := time.Now()
	running, err := c.start(ctx, dir)
	if err != nil {
		return nil, err
	}
	s := &session{
		server: running, took: time.Since(began), readyAt: time.Now(), share: share, measured: map[point]float64{}, created: map[string]int{},
	}
	if err := s.prepare(ctx); err != nil {
		return nil, errors.Join(err, s.close(ctx))
	}
	return s, nil
}

func (s *session) connect() (err error) {
	if s.cpu, err = cpuTime(s.server.processes); err != nil {
		return err
	}
	if s.admin, err = s.newClient("admin", "system:masters"); err != nil {
		return err
	}
	if s.side, err = newSide(nativeGroups(), s.server.user); err != nil {
		return err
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
	for _, r := range setupRequests() {
		// Ignore conflicts, because a prefilled server already has these namespaces and RBAC objects.
		if err := s.admin.do(ctx, r); err != nil && !errors.Is(err, errConflict) {
			return err
		}
	}
	if s.server.webApps != nil {
		// This list is empty, and succeeds only once the watch cache is up to date.
		return s.user.await(ctx, s.server.webApps.path+"?labelSelector=none")
	}
	return s.user.await(ctx, existingCSRs().path)
}

// await waits until a path is served, and RBAC lets the client read it.
func (c *client) await(ctx context.Context, path string) error {
	for deadline := time.Now().Add(5 * time.Minute); ; time.Sleep(20 * time.Millisecond) {
		err := c.do(ctx, request{method: http.MethodGet, path: path})
		if err == nil || ctx.Err() != nil || time.Now().After(deadline) {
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
	for _, c := range []*client{s.user, s.admin} {
		if c != nil {
			c.close()
		}
	}
	if s.side != nil {
		s.side.close()
	}
	return s.server.close(context.WithoutCancel(ctx))
}

func (s *session) record(f figure, value float64) { s.measured[point{s.workload, f}] = value }

// latencies records the median, and the 99th percentile if there are enough samples.
func (s *session) latencies(took []time.Duration) {
	median, tail := percentiles(took)
	s.record(latencyMedian, median)
	if len(took) >= 100 {
		s.record(latencyTail, tail)
	}
}

// percentiles sorts the durations in place and returns their median and 99th percentile, in milliseconds.
func percentiles(took []time.Duration) (median, tail float64) {
	slices.Sort(took)
	return took[len(took)/2].Seconds() * 1e3, took[len(took)*99/100].Seconds() * 1e3
}

// cost calls the given function, which must make n requests. It records the server's CPU time, allocations and throughput.
func (s *session) cost(ctx context.Context, n int, send func() error) error {
	// Reading /metrics also causes allocations. Measure that overhead with two consecutive readings, and subtract it. In
	// kube-apiserver the overhead varies by about 20,000 allocations, so a workload must allocate far more than that.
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

// cpuCost is like the cost method, but does not record allocations. It therefore works for servers without a /metrics endpoint.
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

// heap returns the cumulative allocations of the API server and its external etcd.
func (s *session) heap(ctx context.Context) (sum heap, err error) {
	sources := []*client{s.admin}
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

func (s *session) fill(ctx context.Context, c collection, n int) error {
	var missing []request
	for i := s.created[c.key()]; i < n; i++ {
		missing = append(missing, c.create(i))
	}
	s.created[c.key()] = max(n, s.created[c.key()])
	return s.user.closedLoop(ctx, 32, missing)
}
