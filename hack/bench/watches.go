// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

const watchesPerConnection = 100

// watch opens n watches on a collection, starting at its current resource version. The caller must call the returned release
// function, even after an error.
func (s *session) watch(ctx context.Context, c collection, n int) (streams []io.ReadCloser, release func(), err error) {
	var clients []*client
	release = func() {
		for _, stream := range streams {
			_ = stream.Close()
		}
		for _, c := range clients {
			c.close()
		}
	}
	body, err := s.user.read(ctx, request{method: http.MethodGet, path: c.path + "?limit=1"})
	if err != nil {
		return nil, release, err
	}
	var list struct {
		Metadata struct{ ResourceVersion string }
	}
	if err := json.Unmarshal(body, &list); err != nil {
		return nil, release, err
	}
	for i := range n {
		if i%watchesPerConnection == 0 {
			one, err := s.newClient(userName)
			if err != nil {
				return streams, release, err
			}
			clients = append(clients, one)
		}
		from := c.path + "?watch=true&resourceVersion=" + list.Metadata.ResourceVersion
		stream, err := clients[len(clients)-1].open(ctx, request{method: http.MethodGet, path: from})
		if err != nil {
			return streams, release, err
		}
		streams = append(streams, stream)
	}
	return streams, release, nil
}

func idleWatches(ctx context.Context, s *session) error {
	const watches = 5000
	if s.allocsOnly {
		return nil // skip this workload, because it does not measure allocations
	}
	before, err := s.liveMemory(ctx)
	if err != nil {
		return err
	}
	anonymousBefore, err := anonymousMemory(s.server.processes)
	if err != nil {
		return err
	}
	_, release, err := s.watch(ctx, existingCSRs(), watches)
	defer release()
	if err != nil {
		return err
	}
	time.Sleep(time.Second)
	after, err := s.liveMemory(ctx)
	if err != nil {
		return err
	}
	s.record(livePerWatch, (after-before)/1024/watches)
	anonymousAfter, err := anonymousMemory(s.server.processes)
	s.record(memoryPerWatch, (anonymousAfter-anonymousBefore)/1024/watches)
	return err
}

// liveMemory forces a garbage collection and returns the API server's live heap and stack, in bytes. Unlike anonymous memory,
// this does not depend on when the runtime returns free pages.
func (s *session) liveMemory(ctx context.Context) (sum float64, err error) {
	if err := s.admin.do(ctx, request{method: http.MethodGet, path: "/debug/pprof/heap?gc=1"}); err != nil {
		return 0, err
	}
	metrics, err := s.admin.read(ctx, request{method: http.MethodGet, path: "/metrics"})
	if err != nil {
		return 0, err
	}
	for _, name := range []string{"go_memstats_heap_alloc_bytes", "go_memstats_stack_inuse_bytes"} {
		value, err := parseMetric(metrics, name)
		if err != nil {
			return 0, err
		}
		sum += value
	}
	return sum, nil
}

// fanOut updates one DaemonSet repeatedly, and measures the cost and latency of delivering each event to all watchers.
func fanOut(ctx context.Context, s *session) error {
	const (
		watchers = 500
		pause    = time.Second / 20
	)
	changes := max(10, int(100*s.share))
	if s.allocsOnly {
		changes = 200 // each event allocates very little, so background allocations would dominate a smaller sample
	}
	sets := daemonSets(watched)
	if err := s.fill(ctx, sets, 1); err != nil {
		return err
	}
	streams, release, err := s.watch(ctx, sets, watchers)
	defer release()
	if err != nil {
		return err
	}

	sent := make([]atomic.Int64, changes) // the send time of each update, in nanoseconds after the start time
	began := time.Now()
	took := make([][]time.Duration, watchers)
	err = s.cost(ctx, watchers*changes, func() error {
		group, ctx := errgroup.WithContext(ctx)
		for i, stream := range streams {
			// Close the stream on cancellation, so that a missing event cannot block the read forever.
			stop := context.AfterFunc(ctx, func() { _ = stream.Close() })
			group.Go(func() (err error) {
				defer stop()
				took[i], err = follow(stream, changes, func(turn int) time.Duration { return time.Since(began) - time.Duration(sent[turn].Load()) })
				return err
			})
		}
		group.Go(func() error {
			for turn := range changes {
				time.Sleep(time.Until(began.Add(time.Duration(turn) * pause)))
				sent[turn].Store(int64(time.Since(began)))
				change := request{method: http.MethodPatch, path: sets.object(0), contentType: "application/merge-patch+json", body: annotation("", strconv.Itoa(turn))}
				if err := s.user.do(ctx, change); err != nil {
					return err
				}
			}
			return nil
		})
		return group.Wait()
	})
	if err != nil {
		return err
	}
	delete(s.measured, point{s.workload, requestRate}) // the update rate is fixed, so throughput is meaningless
	s.latencies(slices.Concat(took...))
	return nil
}

// follow reads one watch event per update and returns the delivery latencies. The "since" callback returns the time since the
// update with the given index was sent. A missing or out-of-order event is an error.
func follow(stream io.Reader, changes int, since func(turn int) time.Duration) ([]time.Duration, error) {
	var took []time.Duration
	events := bufio.NewReaderSize(stream, 16<<10)
	for turn := range changes {
		event, err := events.ReadSlice('\n')
		if err != nil {
			return nil, fmt.Errorf("after %d of %d events: %w", turn, changes, err)
		}
		if !bytes.Contains(event, fmt.Appendf(nil, `"turn":"%d"`, turn)) {
			return nil, errors.New("unexpected watch event: " + string(event))
		}
		took = append(took, since(turn))
	}
	return took, nil
}
