// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package envtest

import (
	"context"
	"errors"

	"github.com/pinnace-io/pinnace/pkg/registry"
	"github.com/pinnace-io/pinnace/pkg/server"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// instance is a server that has been started, in this process or as one of its own.
type instance struct {
	// stop tells it to end.
	stop context.CancelFunc
	// done is closed when it has ended; err was written before and says how. Nil is an end in good order.
	done chan struct{}
	err  error
	// ready waits until it is ready.
	ready func(context.Context) (serving, error)
}

// serving is what a server that is ready tells of itself.
type serving struct {
	url           string
	kubeconfig    string   // of a server that stands alone
	groupVersions []string // of one behind a kube-apiserver
}

// run calls serve in the background.
func (i *instance) run(serve func() error) {
	i.done = make(chan struct{})
	go func() {
		defer close(i.done)
		i.err = serve()
	}()
}

// awaitReady waits until the server is ready, or has ended. How it has ended is told by Stop.
func (i *instance) awaitReady(ctx context.Context) (serving, error) {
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
		return serving{}, errors.New("the server exited before becoming ready")
	default:
		return serving{}, err
	}
}

// serve starts a server in this process. It outlives ctx: the context of Start often is that of one step of a test.
func serve(ctx context.Context, o options.CompletedOptions, others []registry.Group) (*instance, error) {
	config, err := server.NewConfig(ctx, o, others...)
	if err != nil {
		return nil, err
	}
	s, err := server.New(ctx, config.Complete())
	if err != nil {
		return nil, err
	}
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	i := &instance{stop: stop}
	i.ready = func(ctx context.Context) (serving, error) {
		if err := s.WaitReady(ctx); err != nil {
			return serving{}, err
		}
		found := serving{url: s.URL(), groupVersions: s.GroupVersions()}
		if o.Cluster != nil {
			return found, nil
		}
		found.kubeconfig, err = s.WriteKubeconfig(o.KubeconfigPath())
		return found, err
	}
	i.run(func() error { return s.Run(running) })
	return i, nil
}
