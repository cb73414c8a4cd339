// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"
)

const (
	aggregatedClients = 16
	// latencyRequests is the number of requests that are sent one at a time.
	latencyRequests = 25
	listRequests    = 32
)

// aggregatedCost holds the figures of one request, in milliseconds. All but latency are CPU times.
type aggregatedCost struct{ total, apiServer, replicas, latency float64 }

// aggregatedSamples holds a cost for each round, by the name of the row.
type aggregatedSamples map[string][]aggregatedCost

// aggregatedLoad sends an ordinary user's requests for the native kinds, or for Pinnace's.
type aggregatedLoad struct {
	cluster    *chartCluster
	session    *session
	appsGroup  string
	namePrefix string
	nodes      nodeRequests
	samples    aggregatedSamples
}

func newAggregatedLoad(ctx context.Context, c *chartCluster, appsGroup, certificatesGroup string) (*aggregatedLoad, error) {
	config, err := c.cluster.User(userName)
	if err != nil {
		return nil, err
	}
	user, err := newClient(config)
	if err != nil {
		return nil, err
	}
	csrs := newCSRIssuer(config, certificatesGroup)
	l := &aggregatedLoad{cluster: c, session: &session{server: &server{issuer: csrs}, user: user}, appsGroup: appsGroup, samples: aggregatedSamples{}}
	return l, errors.Join(user.await(ctx, l.daemonSetPath()), user.await(ctx, csrs.path()))
}

func (l *aggregatedLoad) daemonSetPath() string {
	return "/apis/" + l.appsGroup + "/v1/namespaces/default/daemonsets"
}

// daemonSets takes count objects from creation to deletion. Their names are new, so no access review for a name is cached.
func (l *aggregatedLoad) daemonSets(ctx context.Context, count int) error {
	l.session.turns++
	sets := collection{path: l.daemonSetPath(), prefix: fmt.Sprint(cmp.Or(l.namePrefix, "ds"), l.session.turns), body: daemonSetBody}
	requests := map[string][]request{rowList: slices.Repeat([]request{{method: http.MethodGet, path: sets.path}}, listRequests+latencyRequests)}
	add := func(row string, r request) {
		r.body = bytes.Replace(r.body, []byte(`"apps/v1"`), []byte(`"`+l.appsGroup+`/v1"`), 1)
		requests[row] = append(requests[row], r)
	}
	for i := range count + latencyRequests {
		name, path := sets.name(i), sets.object(i)
		add(rowCreate, sets.create(i))
		add(rowStatus, request{method: http.MethodPut, path: path + "/status", contentType: jsonType, body: status(name, "1")})
		add(rowApply, request{method: http.MethodPatch, path: path + applyQuery, contentType: applyType, body: fullDaemonSet(name, "1")})
		add(rowGet, request{method: http.MethodGet, path: path})
		add(rowDelete, request{method: http.MethodDelete, path: path})
	}
	for _, row := range []string{rowCreate, rowStatus, rowApply, rowGet, rowList, rowDelete} {
		if err := l.send(ctx, row, requests[row]); err != nil {
			return err
		}
	}
	return nil
}

func (l *aggregatedLoad) send(ctx context.Context, row string, requests []request) error {
	single, concurrent := requests[:latencyRequests], requests[latencyRequests:]
	cost, err := l.cost(len(concurrent), func() error { return l.session.user.closedLoop(ctx, aggregatedClients, concurrent) })
	if err != nil {
		return err
	}
	took := make([]time.Duration, len(single))
	for i, r := range single {
		began := time.Now()
		if err := l.session.user.do(ctx, r); err != nil {
			return err
		}
		took[i] = time.Since(began)
	}
	l.record(row, cost, took)
	return nil
}

func (l *aggregatedLoad) certificates(ctx context.Context, count int) error {
	// Without a limit, a CSR that nobody approves would be watched forever.
	ctx, cancel := context.WithTimeout(ctx, time.Minute+time.Duration(count)*time.Second)
	defer cancel()
	var cost aggregatedCost
	err := enrollment{&l.nodes, aggregatedClients, count}.run(ctx, l.session, func(send func() ([]time.Duration, error)) (err error) {
		cost, err = l.cost(count, func() error {
			_, err := send()
			return err
		})
		return err
	})
	if err != nil {
		return err
	}
	return enrollment{&l.nodes, 1, latencyRequests}.run(ctx, l.session, func(send func() ([]time.Duration, error)) error {
		took, err := send()
		l.record(rowCertificate, cost, took)
		return errors.Join(err, l.awaitBackgroundWork())
	})
}

func (l *aggregatedLoad) record(row string, cost aggregatedCost, took []time.Duration) {
	cost.latency, _ = percentiles(took)
	l.samples[row] = append(l.samples[row], cost)
}

// cost returns the CPU times of each of the n requests that send makes.
func (l *aggregatedLoad) cost(n int, send func() error) (aggregatedCost, error) {
	before, err := l.used()
	if err != nil {
		return aggregatedCost{}, err
	}
	if err := send(); err != nil {
		return aggregatedCost{}, err
	}
	if err := l.awaitBackgroundWork(); err != nil {
		return aggregatedCost{}, err
	}
	after, err := l.used()
	return aggregatedCost{
		total:     (after.total - before.total) / float64(n),
		apiServer: (after.apiServer - before.apiServer) / float64(n),
		replicas:  (after.replicas - before.replicas) / float64(n),
	}, err
}

// awaitBackgroundWork waits up to 3 s for work that follows the responses, such as writing Events. It would otherwise count for the next row.
func (l *aggregatedLoad) awaitBackgroundWork() error {
	const period = 100 * time.Millisecond
	var last time.Duration
	for range 30 {
		used, err := cpuTime(l.cluster.processes())
		if err != nil || used-last < period/5 {
			return err
		}
		last = used
		time.Sleep(period)
	}
	return nil
}

func (l *aggregatedLoad) used() (aggregatedCost, error) {
	total, totalErr := cpuTime(l.cluster.processes())
	apiServer, apiServerErr := cpuTime([]int{l.cluster.apiServer})
	replicas, replicasErr := cpuTime(l.cluster.replicaProcesses())
	return aggregatedCost{total: total.Seconds() * 1e3, apiServer: apiServer.Seconds() * 1e3, replicas: replicas.Seconds() * 1e3},
		errors.Join(totalErr, apiServerErr, replicasErr)
}
