// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"golang.org/x/sync/errgroup"
)

// listDuringWrites measures the latency of a consistent list while objects of another resource are being updated. Those updates
// advance etcd's shared revision without sending events to the listed resource's watch cache. That cache must therefore ask etcd
// whether it has missed any changes.
func listDuringWrites(ctx context.Context, s *session) error {
	const (
		lists   = 40 // per second
		writes  = 50 // per second
		seconds = 3
		objects = 100
	)
	quiet, busy := daemonSets(watched), existingCSRs()
	if err := errors.Join(s.fill(ctx, quiet, 1), s.fill(ctx, busy, objects)); err != nil {
		return err
	}
	all := max(10, int(lists*seconds*s.share))
	changes := s.annotations(busy, objects, all*writes/lists)
	group, running := errgroup.WithContext(ctx)
	group.Go(func() error {
		_, err := s.admin.openLoop(running, writes, changes)
		return err
	})
	group.Go(func() error {
		took, err := s.user.openLoop(running, lists, slices.Repeat([]request{{method: http.MethodGet, path: quiet.path}}, all))
		if err == nil {
			s.latencies(took)
		}
		return err
	})
	return group.Wait()
}
