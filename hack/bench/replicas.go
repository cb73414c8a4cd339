// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
)

// replicas measures two servers over one etcd of three members.
func replicas(ctx context.Context, args []string) error {
	set, f := newFlags("bench replicas", manyRounds())
	_ = set.Parse(args) // it exits when something is wrong
	assets, err := kube.Assets()
	if err != nil {
		return err
	}
	f.contenders = []contender{kubeReplicas(assets), pinnaceReplicas(assets)}
	f.parts = [][]workload{{{name: "create CSR on both, 64 at once", run: createOnBoth,
		what: "32 concurrent requests per server, then a list from each to detect lost objects. CPU covers all five processes."}}}
	return f.publish(ctx, "make bench-replicas")
}

func kubeReplicas(assets string) contender {
	return contender{"2 kube-apiservers", func(ctx context.Context, dir string) (*server, error) {
		first := &kube.Cluster{Assets: assets, Dir: filepath.Join(dir, "first"), Durable: true, EtcdMembers: 3}
		if err := errors.Join(os.Mkdir(first.Dir, 0o700), first.Start(ctx)); err != nil {
			return nil, err
		}
		second := &kube.Cluster{Assets: assets, Dir: filepath.Join(dir, "second"), EtcdServers: first.EtcdEndpoint()}
		if err := errors.Join(os.Mkdir(second.Dir, 0o700), second.Start(ctx)); err != nil {
			return nil, errors.Join(err, first.Stop(context.WithoutCancel(ctx)))
		}
		return &server{
			processes: slices.Concat(first.Processes(), second.Processes()), user: first.User, twin: second.User,
			close: func(ctx context.Context) error { return errors.Join(second.Stop(ctx), first.Stop(ctx)) },
		}, nil
	}}
}

func pinnaceReplicas(assets string) contender {
	return contender{"2 Pinnaces", func(ctx context.Context, dir string) (*server, error) {
		etcd := &kube.Cluster{Assets: assets, Dir: filepath.Join(dir, "etcd"), Durable: true, EtcdMembers: 3, EtcdOnly: true}
		if err := errors.Join(os.Mkdir(etcd.Dir, 0o700), etcd.Start(ctx)); err != nil {
			return nil, err
		}
		s := &server{processes: etcd.Processes(), close: etcd.Stop}
		for _, name := range []string{"first", "second"} {
			data := filepath.Join(dir, name)
			if err := os.Mkdir(data, 0o700); err != nil {
				return nil, errors.Join(err, s.close(context.WithoutCancel(ctx)))
			}
			one, err := startPinnace(ctx, program, data, "--etcd-servers="+etcd.EtcdEndpoint())
			if err != nil {
				return nil, errors.Join(err, s.close(context.WithoutCancel(ctx)))
			}
			before := s.close
			s.close = func(ctx context.Context) error { return errors.Join(one.close(ctx), before(ctx)) }
			s.processes = append(s.processes, one.processes...)
			s.user, s.twin = one.user, s.user
		}
		return s, nil
	}}
}

// createOnBoth creates objects on two servers, and looks whether both have all of them.
func createOnBoth(ctx context.Context, s *session) error {
	config, err := s.server.twin(userName)
	if err != nil {
		return err
	}
	twin, err := newClient(config)
	if err != nil {
		return err
	}
	defer twin.close()
	if err := twin.awaitGrants(ctx); err != nil {
		return err
	}
	clients := []*client{s.user, twin}
	each := max(manyWorkers, int(4000*s.share)) / len(clients)
	used, took, err := s.createWith(ctx, clients, each)
	if err != nil {
		return err
	}
	created, lost := each*len(clients), 0
	for _, c := range clients {
		found, err := c.count(ctx, manyRequests())
		if err != nil {
			return err
		}
		lost = max(lost, created-found)
	}
	s.record(lostObjects, float64(lost))
	s.record(requestRate, float64(created)/took.Seconds())
	s.record(cpuPerRequest, used.Seconds()*1e6/float64(created))
	return nil
}

// createWith has each client create so many objects, and returns the CPU time and the time that it took.
func (s *session) createWith(ctx context.Context, clients []*client, each int) (used, took time.Duration, err error) {
	before, err := cpuTime(s.server.processes)
	if err != nil {
		return 0, 0, err
	}
	began := time.Now()
	group, running := errgroup.WithContext(ctx)
	for i, c := range clients {
		all := make([]request, each)
		for k := range all {
			all[k] = manyRequests().create(i*each + k)
		}
		group.Go(func() error { return c.closedLoop(running, manyWorkers/len(clients), all) })
	}
	err = group.Wait()
	took = time.Since(began)
	after, afterErr := cpuTime(s.server.processes)
	return after - before, took, errors.Join(err, afterErr)
}
