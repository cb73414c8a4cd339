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

// aggregatedLoad sends an ordinary user's requests for the native kinds, or for Pinnace's.
type aggregatedLoad struct {
	*meter
	session    *session
	appsGroup  string
	namePrefix string
	nodes      nodeRequests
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
	l := &aggregatedLoad{
		meter:     &meter{user: user, processes: c.processes(), apiServer: c.apiServer, replicas: c.replicaProcesses(), samples: aggregatedSamples{}},
		session:   &session{server: &server{issuer: csrs}, user: user},
		appsGroup: appsGroup,
	}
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
