// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// startStandalone starts a server that needs no cluster.
func startStandalone(ctx context.Context, c contender, dir string) (*party, error) {
	s, err := newSession(ctx, c, dir, 1)
	if err != nil {
		return nil, err
	}
	p := &party{side: s.side, name: c.name, stop: s.close}
	for _, id := range s.server.processes {
		p.processes = append(p.processes, &process{id: id})
	}
	p.processes[len(p.processes)-1].admin = s.admin // etcd starts first
	return p, nil
}

// startAggregated starts a cluster with the chart, whose users send their requests to the given groups.
func startAggregated(ctx context.Context, name string, c *chartCluster, binary string, groups apiGroups, users login) (*party, error) {
	s, err := newSide(groups, users)
	if err != nil {
		return nil, err
	}
	s.projected = c.projected
	p := &party{side: s, name: name, stop: func(ctx context.Context) error {
		s.close()
		return c.stop(context.WithoutCancel(ctx))
	}}
	if err := c.start(ctx, binary); err != nil {
		return nil, errors.Join(err, p.stop(ctx))
	}
	if err := s.await(ctx); err != nil {
		return nil, errors.Join(err, p.stop(ctx))
	}
	for _, id := range slices.Concat(c.cluster.Processes(), c.etcd.Processes()) {
		p.processes = append(p.processes, &process{id: id})
	}
	p.processes[1].name, p.processes[1].admin = "host", c.admin // etcd is the first
	for i, replica := range c.replicas {
		p.processes = append(p.processes, &process{name: fmt.Sprint("replica", i+1), id: replica.processes[0], admin: c.direct[i], replica: true})
	}
	return p, nil
}
