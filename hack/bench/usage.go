// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"
)

// changeRate is the number of updates per second in the workloads whose objects change in the background.
const changeRate = 30

// wholeCost records the CPU time that the server uses during work, and its mean anonymous memory. A single reading of the
// memory would depend on when the last garbage collection ran.
func (s *session) wholeCost(work func() error) error {
	done := make(chan error, 1)
	go func() { done <- s.cpuCost(1, work) }()
	var sum, readings float64
	for ; readings == 0 || len(done) == 0; time.Sleep(50 * time.Millisecond) {
		used, _ := sumKilobytes(s.server.processes, "status", "RssAnon") // if the server has exited, work fails
		sum += used
		readings++
	}
	err := <-done
	s.record(anonymousMiB, sum/readings/(1<<20))
	return err
}

// during sends changes at changeRate while work runs, and waits for both.
func (s *session) during(ctx context.Context, changes []request, work func(context.Context) error) error {
	group, running := errgroup.WithContext(ctx)
	group.Go(func() error {
		_, err := s.user.openLoop(running, changeRate, changes)
		return err
	})
	group.Go(func() error { return work(running) })
	return group.Wait()
}

// informersStart restarts controllers in batches, as a rollout does.
func informersStart(contentType string) func(context.Context, *session) error {
	const (
		objects   = 1000
		batches   = 6
		batchSize = 5
		changes   = 90
	)
	return func(ctx context.Context, s *session) error {
		if err := s.fill(ctx, daemonSets(present), objects); err != nil {
			return err
		}
		restart := func(ctx context.Context) error {
			for range batches {
				err := s.withInformers(ctx, contentType, func(ctx context.Context, i *informers) error { return i.startDaemonSets(ctx, batchSize) })
				if err != nil {
					return err
				}
			}
			return nil
		}
		return s.wholeCost(func() error { return s.during(ctx, s.annotations(daemonSets(present), objects, changes), restart) })
	}
}

// informersFollow measures the steady state of node agents, whose informers have each reconnected at least once.
func informersFollow(ctx context.Context, s *session) error {
	const (
		objects = 20
		agents  = 200
		changes = 150
	)
	if err := s.fill(ctx, daemonSets(present), objects); err != nil {
		return err
	}
	return s.withInformers(ctx, protobufType, func(ctx context.Context, i *informers) error {
		i.firstWatchSeconds = 2
		if err := i.startDaemonSets(ctx, agents); err != nil {
			return err
		}
		if err := poll(ctx, "the informers to reconnect", func() bool { return i.resumed.Load() >= agents }); err != nil {
			return err
		}
		time.Sleep(time.Second / 2) // let the server finish opening the watches
		return s.wholeCost(func() error {
			return s.during(ctx, s.annotations(daemonSets(present), objects, changes), func(ctx context.Context) error {
				return i.awaitUpdates(ctx, agents*changes)
			})
		})
	})
}

// clientsPoll repeats a list in protobuf, as clients without an informer do, while the objects change.
func clientsPoll(ctx context.Context, s *session) error {
	const (
		objects = 1000
		lists   = 200
		clients = 4
		changes = 90
	)
	if err := s.fill(ctx, daemonSets(present), objects); err != nil {
		return err
	}
	poll := request{method: http.MethodGet, path: daemonSets(present).path, accept: protobufType}
	return s.wholeCost(func() error {
		return s.during(ctx, s.annotations(daemonSets(present), objects, changes), func(ctx context.Context) error {
			return s.user.closedLoop(ctx, clients, slices.Repeat([]request{poll}, lists))
		})
	})
}

// controllersWrite applies, replaces and reports the status of each DaemonSet, while two informers watch.
func controllersWrite(ctx context.Context, s *session) error {
	const (
		objects  = 1000
		watchers = 2
	)
	sets := daemonSets(present)
	if err := s.fill(ctx, sets, objects); err != nil {
		return err
	}
	var writes []request
	for turn, c := range []change{
		{method: http.MethodPatch, contentType: applyType, suffix: applyQuery, body: fullDaemonSet},
		{method: http.MethodPut, contentType: jsonType, suffix: "/status", body: status},
		{method: http.MethodPut, contentType: jsonType, body: fullDaemonSet},
	} {
		for n := range objects {
			body := c.body(sets.name(n), strconv.Itoa(turn+1))
			writes = append(writes, request{method: c.method, path: sets.object(n) + c.suffix, contentType: c.contentType, body: body})
		}
	}
	return s.withInformers(ctx, protobufType, func(ctx context.Context, i *informers) error {
		if err := i.startDaemonSets(ctx, watchers); err != nil {
			return err
		}
		return s.wholeCost(func() error {
			if err := s.user.closedLoop(ctx, 16, writes); err != nil {
				return err
			}
			return i.awaitUpdates(ctx, watchers*len(writes))
		})
	})
}

// issueThroughCSRs measures the server's own controllers, which use informers.
func issueThroughCSRs(nodes *nodeRequests, clients int) func(context.Context, *session) error {
	return func(ctx context.Context, s *session) error {
		s.issued = seedCount
		if err := (enrollment{nodes, 16, 100}).warmUp(ctx, s); err != nil {
			return err
		}
		return enrollment{nodes, clients, 800}.run(ctx, s, func(send func() ([]time.Duration, error)) error {
			return s.wholeCost(func() error {
				_, err := send()
				return err
			})
		})
	}
}

// listRecords reads all records as "kubectl get" does, while other objects change.
func listRecords(ctx context.Context, s *session) error {
	const (
		objects = 20
		changes = 90
	)
	if err := errors.Join(s.fill(ctx, daemonSets(present), objects), s.awaitIdle(ctx)); err != nil {
		return err
	}
	return s.wholeCost(func() error {
		return s.during(ctx, s.annotations(daemonSets(present), objects, changes), func(ctx context.Context) error {
			return s.admin.readPages(ctx, "/apis/pki.pinnace.dev/v1alpha1/issuedcertificates")
		})
	})
}

func (c *client) readPages(ctx context.Context, path string) error {
	for next := ""; ; {
		body, err := c.read(ctx, request{method: http.MethodGet, path: path + "?limit=500&continue=" + url.QueryEscape(next),
			accept: jsonType + ";as=Table;v=v1;g=meta.k8s.io"})
		if err != nil {
			return err
		}
		var page struct{ Metadata struct{ Continue string } }
		if err := json.Unmarshal(body, &page); err != nil {
			return fmt.Errorf("reading a page of %s: %w", path, err)
		}
		if next = page.Metadata.Continue; next == "" {
			return nil
		}
	}
}
