// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"context"
	"errors"

	"github.com/pinnace-io/pinnace/internal/envtest/assumptions"
	"github.com/pinnace-io/pinnace/internal/envtest/unserved"
	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

type instance struct {
	stop context.CancelFunc
	// The done channel is closed when the server has exited. After that, err holds the exit error, or nil after a clean shutdown.
	done chan struct{}
	err  error
	// The ready function blocks until the server is ready.
	ready func(context.Context) (serverInfo, error)
	// assumed is nil except in a test cluster.
	assumed *assumptions.Log
}

type serverInfo struct {
	url           string
	kubeconfig    string   // standalone mode only
	groupVersions []string // aggregated mode only
}

func (i *instance) run(serve func() error) {
	i.done = make(chan struct{})
	go func() {
		defer close(i.done)
		i.err = serve()
	}()
}

// awaitReady waits until the server is ready or has exited. If the server has exited, Environment.Stop reports the exit error.
func (i *instance) awaitReady(ctx context.Context) (serverInfo, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-i.done:
			cancel()
		case <-ctx.Done():
		}
	}()
	found, err := i.ready(ctx)
	if err == nil {
		return found, nil
	}
	select {
	case <-i.done:
		return serverInfo{}, errors.New("the server exited before becoming ready")
	default:
		return serverInfo{}, err
	}
}

// serve starts a server in this process. The server keeps running after ctx is canceled, because callers of Start often pass a
// short-lived context. If explainUnserved is false, all responses are those of the production server.
func serve(ctx context.Context, o options.CompletedOptions, groups []registry.Group, explainUnserved bool) (*instance, error) {
	config, err := server.NewConfig(ctx, o, groups...)
	if err != nil {
		return nil, err
	}
	if explainUnserved && o.TestKinds() == nil {
		unserved.Explain(config.Generic, config.Served)
	}
	s, err := server.New(ctx, config.Complete())
	if err != nil {
		return nil, err
	}
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	i := &instance{stop: stop}
	if kinds := o.TestKinds(); kinds != nil && kinds.ClusterControllers() != nil {
		i.assumed = kinds.Assumptions()
	}
	i.ready = func(ctx context.Context) (serverInfo, error) {
		if err := s.WaitReady(ctx); err != nil {
			return serverInfo{}, err
		}
		found := serverInfo{url: s.URL(), groupVersions: s.GroupVersions()}
		if o.Cluster != nil {
			return found, nil
		}
		found.kubeconfig, err = s.WriteKubeconfig(o.KubeconfigPath())
		return found, err
	}
	i.run(func() error { return s.Run(running) })
	return i, nil
}
