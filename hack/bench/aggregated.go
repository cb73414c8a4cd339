// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// aggregated measures what it costs to reach Pinnace through a kube-apiserver that it stands behind.
func aggregated(ctx context.Context, args []string) error {
	set, f := newFlags("bench aggregated", manyRounds())
	_ = set.Parse(args) // it exits when something is wrong
	assets, err := kube.Assets()
	if err != nil {
		return err
	}
	f.contenders = []contender{{"directly", behind{assets, true}.start}, {"through kube-apiserver", behind{assets, false}.start}}
	csrs := requests()
	get := func(i int) request { return request{method: http.MethodGet, path: csrs.object(i % 20)} }
	f.parts = [][]workload{{
		{"GET CSR", "A consistent read of one of 20 CSRs, with a cached authorization decision.", load{
			count: 4000, rate: 200, prepare: having(csrs, 20), request: get}.run},
		{"GET CSR, uncached authorization", "Reads a different CSR each time, so that each request needs a SubjectAccessReview.", load{
			count: 1000, rate: 100, prepare: having(csrs, 0), request: func(i int) request {
				return request{method: http.MethodGet, path: csrs.object(i)}
			}}.run},
		{"create CSR", "Creates a CSR, which stays pending.", load{count: 1000, rate: 100, request: newRequests().create}.run},
		{"GET CSR with 200 open watches", "50 requests per second for 20 s, on the same route as the watches. A request fails after 10 s.",
			func(ctx context.Context, s *session) error { return besideWatches(ctx, s, get) }},
	}}
	return f.publish(ctx, "make bench-aggregated")
}

func besideWatches(ctx context.Context, s *session, get func(int) request) error {
	const (
		watches = 200
		rate    = 50
		length  = 20 * time.Second
	)
	if err := s.fill(ctx, requests(), 20); err != nil {
		return err
	}
	_, release, err := s.watch(ctx, requests(), "", watches)
	defer release()
	if err != nil {
		return err
	}
	out := crowd{s.user}.sustain(ctx, get, stretch{rate: rate, length: time.Duration(float64(length) * s.share)})[0]
	s.outcomes(out)
	s.latencies(out.took)
	return ctx.Err()
}

// behind is Pinnace behind a kube-apiserver, where it has taken over certificates.k8s.io/v1.
type behind struct {
	assets string
	// direct has users send their requests to Pinnace. Administrators reach kube-apiserver all the same.
	direct bool
}

func (b behind) start(ctx context.Context, dir string) (*server, error) {
	cluster := &kube.Cluster{Assets: b.assets, Dir: filepath.Join(dir, "cluster"), Durable: true, Args: []string{"--runtime-config=certificates.k8s.io/v1=false"}}
	if err := os.Mkdir(cluster.Dir, 0o700); err != nil {
		return nil, err
	}
	if err := cluster.Start(ctx); err != nil {
		return nil, err
	}
	s := &server{around: cluster.Processes(), user: cluster.User, close: cluster.Stop}
	if err := b.serve(ctx, cluster, s, filepath.Join(dir, "pinnace")); err != nil {
		return nil, errors.Join(err, s.close(context.WithoutCancel(ctx)))
	}
	return s, nil
}

// serve starts Pinnace with its data in a directory, and makes it the one that is measured.
func (b behind) serve(ctx context.Context, cluster *kube.Cluster, s *server, dir string) error {
	admin, err := cluster.User("admin", "system:masters")
	if err != nil {
		return err
	}
	environment := &envtest.Environment{Cluster: admin, Program: program, DataDir: dir, Args: []string{"--api-group-suffix="}}
	if _, err := environment.Start(ctx); err != nil {
		return err
	}
	s.close = func(ctx context.Context) error { return errors.Join(environment.Stop(ctx), cluster.Stop(ctx)) }
	if s.processes, err = holder(dir); err != nil {
		return err
	}
	way, err := wayBehind(ctx, admin)
	if err != nil {
		return err
	}
	s.inside = way(admin)
	if b.direct {
		s.user = func(name string, groups ...string) (*rest.Config, error) {
			config, err := cluster.User(name, groups...)
			if err != nil || name != userName {
				return config, err
			}
			return way(config), nil
		}
	}
	return nil
}

// holder is the process that has a data directory. Its lock tells.
func holder(dir string) ([]int, error) {
	lock, err := os.ReadFile(filepath.Join(dir, "LOCK"))
	if err != nil {
		return nil, err
	}
	var id int
	if _, err := fmt.Sscanf(string(lock), "pid: %d", &id); err != nil {
		return nil, fmt.Errorf("reading the process ID from the lock file in %s: %w", dir, err)
	}
	return []int{id}, nil
}

// wayBehind finds where kube-apiserver leads requests for certificates.k8s.io/v1, and returns how its users get there by themselves.
func wayBehind(ctx context.Context, admin *rest.Config) (func(user *rest.Config) *rest.Config, error) {
	c, err := newClient(admin)
	if err != nil {
		return nil, err
	}
	defer c.close()
	body, err := c.read(ctx, request{method: http.MethodGet, path: "/apis/apiregistration.k8s.io/v1/apiservices/v1.certificates.k8s.io"})
	if err != nil {
		return nil, err
	}
	var found struct {
		Spec struct {
			CABundle []byte
			Service  struct {
				Name, Namespace string
				Port            int
			}
		}
	}
	if err := json.Unmarshal(body, &found); err != nil {
		return nil, err
	}
	service := found.Spec.Service
	return func(user *rest.Config) *rest.Config {
		config := rest.CopyConfig(user)
		config.Host = fmt.Sprintf("https://127.0.0.1:%d", service.Port)
		config.CAData, config.ServerName = found.Spec.CABundle, service.Name+"."+service.Namespace+".svc"
		return config
	}, nil
}
