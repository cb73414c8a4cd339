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

// issuer is the client side of a server's protocol for issuing certificates.
type issuer interface {
	// connect returns a client that has its own open connection.
	connect(ctx context.Context) (*client, error)
	// encode builds the request for a certificate. It runs before the measurement, because this is client-side work.
	encode(a nodeRequest) (request, error)
	// obtain sends the request and waits for the certificate chain, in PEM.
	obtain(ctx context.Context, c *client, r request) ([]byte, error)
}

// maxConnections lets 5,000 clients share connections with under 100 streams each, the lowest limit among the measured servers.
const maxConnections = 64

// enrollment is a workload in which concurrent clients obtain count certificates. Each client requests one at a time.
type enrollment struct {
	nodeRequests   *nodeRequests
	clients, count int
}

// scaled multiplies the number of certificates by share. It limits the number of clients to the result, so that every client
// still requests at least one certificate.
func (e enrollment) scaled(share float64) enrollment {
	e.count = max(1, int(float64(e.count)*share))
	e.clients = min(e.clients, e.count)
	return e
}

// measure records the cost and the latency per certificate, and the memory afterwards.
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

// warmUp obtains the certificates without a measurement.
func (e enrollment) warmUp(ctx context.Context, s *session) error {
	return e.run(ctx, s, func(send func() ([]time.Duration, error)) error {
		_, err := send()
		return err
	})
}

// run prepares the requests and connections, calls around, and then checks the issued certificates. around must call send exactly
// once. send returns the latency of each certificate.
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
