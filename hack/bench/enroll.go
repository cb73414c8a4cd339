// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

type issuer interface {
	connect(ctx context.Context) (*client, error)
	// encode builds the request for a certificate. This is client-side work, so it is done before the measurement starts.
	encode(a nodeRequest) (request, error)
	// obtain sends the request, waits until the certificate is issued, and returns the PEM-encoded chain.
	obtain(ctx context.Context, c *client, r request) ([]byte, error)
}

// maxConnections is chosen so that 5,000 clients need fewer than 100 HTTP/2 streams per connection. 100 is the lowest stream
// limit among the measured servers.
const maxConnections = 64

// enrollment is a workload in which concurrent clients obtain a fixed total number of certificates. Each client requests one
// certificate at a time.
type enrollment struct {
	nodeRequests   *nodeRequests
	clients, count int
}

// scaled returns a copy whose certificate count is multiplied by the given factor. It reduces the number of clients if there
// would be more clients than certificates.
func (e enrollment) scaled(share float64) enrollment {
	e.count = max(1, int(float64(e.count)*share))
	e.clients = min(e.clients, e.count)
	return e
}

func (e enrollment) measure(ctx context.Context, s *session) error {
	e = e.scaled(s.share)
	return e.run(ctx, s, func(send func() ([]time.Duration, error)) error {
		var took []time.Duration
		err := s.cpuCost(e.count, func() (err error) {
			took, err = send()
			return err
		})
		if err != nil {
			return err
		}
		median, tail := percentiles(took)
		s.record(issuanceMedian, median)
		s.record(issuanceTail, tail)
		return s.recordMemory()
	})
}

func (e enrollment) warmUp(ctx context.Context, s *session) error {
	return e.run(ctx, s, func(send func() ([]time.Duration, error)) error {
		_, err := send()
		return err
	})
}

// run prepares the requests and connections, calls the "around" callback, and then checks the issued certificates. The callback
// must call send exactly once; send issues the certificates and returns the latency of each.
func (e enrollment) run(ctx context.Context, s *session, around func(send func() ([]time.Duration, error)) error) error {
	issuer := s.server.issuer
	nodes, err := e.nodeRequests.get(s.issued, e.count)
	if err != nil {
		return err
	}
	s.issued += e.count
	encoded := make([]request, e.count)
	for i, node := range nodes {
		if encoded[i], err = issuer.encode(node); err != nil {
			return err
		}
	}
	connections := make([]*client, min(e.clients, maxConnections))
	for i := range connections {
		if connections[i], err = issuer.connect(ctx); err != nil {
			return err
		}
		defer connections[i].close()
	}

	chains, took := make([][]byte, e.count), make([]time.Duration, e.count)
	err = around(func() ([]time.Duration, error) {
		group, ctx := errgroup.WithContext(ctx)
		var next atomic.Int64
		for number := range e.clients {
			group.Go(func() (err error) {
				for i := int(next.Add(1)) - 1; i < e.count; i = int(next.Add(1)) - 1 {
					began := time.Now()
					if chains[i], err = issuer.obtain(ctx, connections[number%len(connections)], encoded[i]); err != nil {
						return fmt.Errorf("%s: %w", nodes[i].name, err)
					}
					took[i] = time.Since(began)
				}
				return nil
			})
		}
		return took, group.Wait()
	})
	if err != nil {
		return err
	}
	for i, node := range nodes {
		if err := node.check(chains[i]); err != nil {
			return fmt.Errorf("%s: %w", node.name, err)
		}
	}
	return nil
}
