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
	"time"

	"golang.org/x/sync/errgroup"
)

// changeRate is the number of updates per second in the workloads whose objects change in the background.
const changeRate = 30

// wholeCost records the CPU time that the server uses during work, and its mean anonymous memory.
func (s *session) wholeCost(work func() error) error {
	means, err := meanMemory(func() error { return s.cpuCost(1, work) }, s.server.processes)
	s.record(anonymousMiB, means[0])
	return err
}

// meanMemory returns the mean anonymous memory of each group of processes during work, in MiB. A single reading would depend on
// when the last garbage collection ran.
func meanMemory(work func() error, groups ...[]int) ([]float64, error) {
	done := make(chan error, 1)
	go func() { done <- work() }()
	means := make([]float64, len(groups))
	for readings := 1.0; readings == 1 || len(done) == 0; readings++ {
		for i, processes := range groups {
			used, _ := sumKilobytes(processes, "status", "RssAnon") // if a server has exited, work fails
			means[i] += (used/(1<<20) - means[i]) / readings
		}
		time.Sleep(50 * time.Millisecond)
	}
	return means, <-done
}

// nodeAgents returns the realistic DaemonSets that clients list and watch.
func (s *session) nodeAgents() collection {
	sets := daemonSets(present)
	sets.body = func(name string, _ int, tag string) []byte { return s.side.manifest(realistic, name, tag) }
	return sets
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
		objects   = 300
		batches   = 6
		batchSize = 5
		changes   = 90
	)
	return func(ctx context.Context, s *session) error {
		if err := s.fill(ctx, s.nodeAgents(), objects); err != nil {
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
		return s.wholeCost(func() error { return s.during(ctx, s.annotations(s.nodeAgents(), objects, changes), restart) })
	}
}

// informersFollow measures the steady state of node agents, whose informers have each reconnected at least once.
func informersFollow(ctx context.Context, s *session) error {
	const (
		objects = 20
		agents  = 200
		changes = 150
	)
	if err := s.fill(ctx, s.nodeAgents(), objects); err != nil {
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
			return s.during(ctx, s.annotations(s.nodeAgents(), objects, changes), func(ctx context.Context) error {
				return i.awaitUpdates(ctx, agents*changes)
			})
		})
	})
}

// clientsPoll repeats a list in protobuf, as clients without an informer do, while the objects change.
func clientsPoll(ctx context.Context, s *session) error {
	const (
		objects = 300
		lists   = 200
		clients = 4
		changes = 90
	)
	if err := s.fill(ctx, s.nodeAgents(), objects); err != nil {
		return err
	}
	poll := request{method: http.MethodGet, path: s.nodeAgents().path, accept: protobufType}
	return s.wholeCost(func() error {
		return s.during(ctx, s.annotations(s.nodeAgents(), objects, changes), func(ctx context.Context) error {
			return s.user.closedLoop(ctx, clients, slices.Repeat([]request{poll}, lists))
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
