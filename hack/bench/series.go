// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"time"
)

const (
	// blockSize is the number of requests in one turn.
	blockSize         = 64
	concurrentClients = 16
)

// A series sends one operation to one side, block by block.
type series struct {
	side    *side
	op      *operation
	objects []*object
	blocks  int // sent so far
}

// begin prepares everything that needs the server for a number of blocks of up to size requests.
func (s *side) begin(ctx context.Context, op *operation, size, blocks int) (*series, error) {
	objects, users := size*blocks, 1
	if op.repeats {
		objects, users = size, blocks
	}
	if err := s.connect(ctx, users); err != nil {
		return nil, err
	}
	if op.prepare != nil {
		if err := op.prepare(ctx, s); err != nil {
			return nil, err
		}
	}
	taken, err := s.take(ctx, op, objects)
	return &series{side: s, op: op, objects: taken}, err
}

// next returns the user and the objects of the next block. Access reviews are cached by user, verb and name, so no user sends
// the same request twice.
func (r *series) next(size int) (*client, []*object) {
	r.blocks++
	objects := r.objects[:size]
	if r.op.repeats {
		return r.side.users[r.blocks-1], objects
	}
	r.objects = r.objects[size:]
	r.side.stock[r.op.name()] = append(r.side.stock[r.op.name()], objects...)
	return r.side.users[0], objects
}

// send encodes a block of requests, then sends them, and returns their latencies.
func (r *series) send(ctx context.Context, size, clients int) (_ []time.Duration, err error) {
	user, objects := r.next(size)
	requests := make([]request, size)
	for i, o := range objects {
		if requests[i], err = r.op.encode(o); err != nil {
			return nil, err
		}
	}
	took := make([]time.Duration, size)
	return took, inParallel(ctx, clients, size, func(ctx context.Context, i int) (err error) {
		began := time.Now()
		if r.op.exchange != nil {
			objects[i].response, err = r.op.exchange(ctx, user, objects[i], requests[i])
		} else {
			objects[i].response, err = user.read(ctx, requests[i])
		}
		took[i] = time.Since(began)
		return err
	})
}

// scaledBlocks returns the number of blocks in a run of the given share.
func (op *operation) scaledBlocks(share float64) int {
	return max(1, int(float64(op.blocks)*share+0.5))
}

// workload returns the operation for the benchmarks that run one server at a time.
func (op *operation) workload() workload {
	return workload{op.name(), "", func(ctx context.Context, s *session) error {
		clients, blocks := concurrentClients, op.scaledBlocks(s.share)
		if s.allocsOnly {
			clients = 1
		}
		r, err := s.side.begin(ctx, op, blockSize, 1+blocks)
		if err != nil {
			return err
		}
		if _, err := r.send(ctx, blockSize, concurrentClients); err != nil {
			return err
		}
		return s.cost(ctx, blocks*blockSize, func() (err error) {
			for i := 0; i < blocks && err == nil; i++ {
				_, err = r.send(ctx, blockSize, clients)
			}
			return err
		})
	}}
}

// requestWorkloads returns the workloads for the realistic DaemonSet and for CSRs.
func requestWorkloads() (workloads []workload) {
	for _, op := range operations() {
		if op.subject != small {
			workloads = append(workloads, op.workload())
		}
	}
	return workloads
}
