// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"time"
)

const (
	// latencyRequests is the number of requests that are sent one at a time.
	latencyRequests = 25
	listRequests    = 32
)

// requestCost holds the figures of one request, in milliseconds. All but latency are CPU times.
type requestCost struct{ total, apiServer, replicas, latency float64 }

// costSamples holds a cost for each round, by the name of the row.
type costSamples map[string][]requestCost

// meter measures what one user's requests cost kube-apiserver and the servers behind it.
type meter struct {
	user *client
	// processes holds every PID that counts for the total, including the two below.
	processes []int
	apiServer int
	replicas  []int
	samples   costSamples
}

// send records the latency of the first latencyRequests requests, and the CPU time of the others.
func (m *meter) send(ctx context.Context, row string, requests []request) error {
	single, concurrent := requests[:latencyRequests], requests[latencyRequests:]
	cost, err := m.cost(len(concurrent), func() error { return m.user.closedLoop(ctx, concurrentClients, concurrent) })
	if err != nil {
		return err
	}
	took := make([]time.Duration, len(single))
	for i, r := range single {
		began := time.Now()
		if err := m.user.do(ctx, r); err != nil {
			return err
		}
		took[i] = time.Since(began)
	}
	m.record(row, cost, took)
	return nil
}

func (m *meter) record(row string, cost requestCost, took []time.Duration) {
	cost.latency, _ = percentiles(took)
	m.samples[row] = append(m.samples[row], cost)
}

// cost returns the CPU times of each of the n requests that send makes.
func (m *meter) cost(n int, send func() error) (requestCost, error) {
	before, err := m.used()
	if err != nil {
		return requestCost{}, err
	}
	if err := send(); err != nil {
		return requestCost{}, err
	}
	if err := awaitBackgroundWork(m.processes, 0); err != nil {
		return requestCost{}, err
	}
	after, err := m.used()
	return requestCost{
		total:     (after.total - before.total) / float64(n),
		apiServer: (after.apiServer - before.apiServer) / float64(n),
		replicas:  (after.replicas - before.replicas) / float64(n),
	}, err
}

// awaitBackgroundWork waits for work that follows the responses, such as writing Events or copies. It would otherwise count for the next row.
// The processes are expected to use idleCores without it.
func awaitBackgroundWork(processes []int, idleCores float64) error {
	const (
		period = 250 * time.Millisecond
		// A controller that waits for its rate limit uses more than this in a period.
		busy  = period / 10
		limit = 2 * time.Minute
	)
	var last time.Duration
	for range limit / period {
		used, err := cpuTime(processes)
		if err != nil || used-last < busy+time.Duration(idleCores*float64(period)) {
			return err
		}
		last = used
		time.Sleep(period)
	}
	return fmt.Errorf("the servers are still busy %v after the last response", limit)
}

func (m *meter) used() (requestCost, error) {
	total, totalErr := cpuTime(m.processes)
	apiServer, apiServerErr := cpuTime([]int{m.apiServer})
	replicas, replicasErr := cpuTime(m.replicas)
	return requestCost{total: total.Seconds() * 1e3, apiServer: apiServer.Seconds() * 1e3, replicas: replicas.Seconds() * 1e3},
		errors.Join(totalErr, apiServerErr, replicasErr)
}
