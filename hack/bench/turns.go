// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
)

// A party is a side with its processes. Two parties share none, so all that a process does during a row counts for its party.
type party struct {
	*side
	name      string
	processes []*process
	stop      func(context.Context) error
}

// A pair is the baseline, and the party that is compared with it.
type pair [2]*party

// each calls work for both parties at once.
func (p pair) each(ctx context.Context, work func(ctx context.Context, i int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	for i := range p {
		group.Go(func() error {
			if err := work(ctx, i); err != nil {
				return fmt.Errorf("%s: %w", p[i].name, err)
			}
			return nil
		})
	}
	return group.Wait()
}

func (p pair) settle(ctx context.Context) error {
	return p.each(ctx, func(_ context.Context, i int) error {
		var idle float64
		for _, process := range p[i].processes {
			idle += process.idle
		}
		return awaitBackgroundWork(processIDs(p[i].processes), idle)
	})
}

func (p pair) processes() []*process { return slices.Concat(p[0].processes, p[1].processes) }

// A comparison holds the cost of one operation for the baseline and for the other party.
type comparison struct {
	op       *operation
	requests int
	costs    [2]requestCost
	// served is the number of requests for DaemonSets and Namespaces that one of the other party's causes, including itself.
	served float64
}

func (c comparison) ratio() float64 { return c.costs[1].total / c.costs[0].total }

// compare measures an operation. It calls around with the function that sends the measured blocks.
func (p pair) compare(ctx context.Context, op *operation, blocks int, around func(send func() error) error) (comparison, error) {
	out := comparison{op: op, requests: blocks * blockSize}
	var both [2]*series
	err := p.each(ctx, func(ctx context.Context, i int) (err error) {
		// One more block warms up, and one measures latency.
		if both[i], err = p[i].begin(ctx, op, blockSize, blocks+2); err != nil {
			return err
		}
		_, err = both[i].send(ctx, blockSize, concurrentClients)
		return err
	})
	if err != nil {
		return out, err
	}
	if err := p.settle(ctx); err != nil {
		return out, err
	}
	before, err := p[1].servedRequests(ctx)
	if err != nil {
		return out, err
	}
	seconds, err := p.charge(ctx, func() error {
		return around(func() error {
			return takeTurns(blocks, func(i int) error {
				_, err := both[i].send(ctx, blockSize, concurrentClients)
				return err
			})
		})
	})
	if err != nil {
		return out, err
	}
	after, err := p[1].servedRequests(ctx)
	if err != nil {
		return out, err
	}
	out.served = (after - before) / float64(out.requests)
	for i := range p {
		took, err := both[i].send(ctx, latencyRequests, 1)
		if err != nil {
			return out, err
		}
		out.costs[i] = p[i].perRequest(seconds[i], out.requests)
		out.costs[i].latency, _ = percentiles(took)
	}
	if op.then == nil {
		return out, nil
	}
	return out, p.each(ctx, func(ctx context.Context, i int) error {
		return p[i].sendUnmeasured(ctx, op.then, len(p[i].stock[op.name()]))
	})
}

// takeTurns gives each of two parties a number of turns, in alternating order, so that drift affects both alike.
func takeTurns(turns int, send func(party int) error) error {
	for turn := range turns {
		for _, party := range order(turn%2, 2) {
			if err := send(party); err != nil {
				return err
			}
		}
	}
	return nil
}

// charge returns the CPU seconds that work costs each process, including what follows the responses.
func (p pair) charge(ctx context.Context, work func() error) (seconds [2][]float64, err error) {
	if err := p.settle(ctx); err != nil {
		return seconds, err
	}
	for _, process := range p.processes() {
		if err := process.collect(ctx); err != nil {
			return seconds, err
		}
	}
	var from [2]reading
	for i := range p {
		if from[i], err = readCPU(p[i].processes); err != nil {
			return seconds, err
		}
	}
	if err := work(); err != nil {
		return seconds, err
	}
	if err := p.settle(ctx); err != nil {
		return seconds, err
	}
	for i := range p {
		to, err := readCPU(p[i].processes)
		if err != nil {
			return seconds, err
		}
		seconds[i] = beyondIdle(p[i].processes, from[i], to)
	}
	for i := range p {
		for j, process := range p[i].processes {
			debt, err := process.garbageDebt(ctx)
			if err != nil {
				return seconds, err
			}
			seconds[i][j] += debt
		}
	}
	return seconds, nil
}

func (p *party) perRequest(seconds []float64, requests int) (cost requestCost) {
	for i, process := range p.processes {
		each := seconds[i] * 1e3 / float64(requests)
		cost.total += each
		if process.replica {
			cost.replicas += each
		} else if process.admin != nil {
			cost.apiServer += each
		}
	}
	return cost
}
