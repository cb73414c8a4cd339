// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package launcher

import (
	"context"
	"errors"

	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/memory"
	"github.com/pinnace-io/pinnace/pkg/server"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// InProcess describes a server that runs in this process.
type InProcess struct {
	Options options.CompletedOptions
	// OwnsProcess lets the server force garbage collections, which affect the whole process. It must be false in the
	// process of a user's test.
	OwnsProcess bool
	// Configure, if set, changes the configuration before the server is built.
	Configure func(*genericapiserver.Config)
	// Publish, if set, receives the path of the admin kubeconfig before the server handles a request. Without it, the
	// kubeconfig is written only once the server is ready.
	Publish func(kubeconfig string) error
}

// Start builds the server, and runs it in the background. After an error, nothing is left to stop.
func (p InProcess) Start(ctx context.Context) (*Server, error) {
	if kinds := p.Options.TestKinds(); kinds != nil && kinds.Aggregated() != nil {
		return p.startWithAggregated(ctx)
	}
	return p.start(ctx)
}

func (p InProcess) start(ctx context.Context) (*Server, error) {
	instance, err := p.build(ctx)
	if err != nil {
		return nil, err
	}
	endpoint := Endpoint{
		URL:           instance.URL(),
		GroupVersions: instance.GroupVersions(),
		Loopback:      instance.Generic.LoopbackClientConfig,
	}
	if p.Publish != nil {
		if endpoint.Kubeconfig, err = instance.WriteKubeconfig(p.Options.KubeconfigPath()); err == nil {
			err = p.Publish(endpoint.Kubeconfig)
		}
		if err != nil {
			return nil, errors.Join(err, instance.Close(ctx))
		}
	}
	run := func(ctx context.Context) error {
		if p.OwnsProcess {
			go memory.ReleaseWhenIdle(ctx)
		}
		return instance.Run(ctx)
	}
	return launch(ctx, run, func(ctx context.Context) (Endpoint, error) {
		err := instance.WaitReady(ctx)
		if err == nil && p.Options.Cluster == nil && endpoint.Kubeconfig == "" {
			endpoint.Kubeconfig, err = instance.WriteKubeconfig(p.Options.KubeconfigPath())
		}
		return endpoint, err
	}), nil
}

func (p InProcess) build(ctx context.Context) (*server.Server, error) {
	config, err := server.NewConfig(ctx, p.Options)
	if err != nil {
		return nil, err
	}
	if p.Configure != nil {
		p.Configure(config.Generic)
	}
	return server.New(ctx, config.Complete())
}
