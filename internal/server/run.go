// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/apiserver/serving"
	"github.com/pinnace-io/pinnace/internal/authn"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/etcd/rollback"
)

const closeTimeout = 15 * time.Second

// lifecycle holds what runs at startup, in the background and at shutdown.
type lifecycle struct {
	// postStartHooks is a slice, and not a map as in k8s.io/apiserver, so that /readyz lists the hooks in a stable order.
	postStartHooks      []PostStartHook
	preShutdownHooks    []preShutdownHook
	tasks, servingTasks []Task
	// closeIdle closes the loopback connections that a burst of requests has dialed but never used. They would delay shutdown by
	// five seconds.
	closeIdle func()
}

type preShutdownHook struct {
	name string
	run  genericapiserver.PreShutdownHookFunc
}

// Run serves until ctx is done or etcd fails or goes back in time, and then shuts down: /readyz fails, the listener
// closes, requests and watches drain, storage is destroyed, etcd stops, and dependencies close. It returns nil after a
// graceful shutdown.
func (s *Server) Run(ctx context.Context) error {
	c := s.config
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var wg sync.WaitGroup
	if c.Backend != nil {
		wg.Go(func() { c.watchBackend(ctx, cancel) })
	}
	for _, task := range c.tasks {
		wg.Go(func() { task(ctx) })
	}

	servingCtx, stopServingTasks := context.WithCancel(context.WithoutCancel(ctx))
	for _, task := range c.servingTasks {
		wg.Go(func() { task(servingCtx) })
	}
	err := serving.Run(ctx, cancel, s.Generic, c.Serving)
	stopServingTasks()
	cause := context.Cause(ctx)
	cancel(nil)
	wg.Wait() // tasks write to the data directory, so they must stop before it is unlocked
	c.handlers.wait(ctx)
	err = errors.Join(err, c.Close(ctx))
	if !errors.Is(cause, context.Canceled) {
		err = errors.Join(cause, err)
	}
	return err
}

func (c *Config) watchBackend(ctx context.Context, cancel context.CancelCauseFunc) {
	var wentBack <-chan struct{}
	if c.Rollback != nil {
		wentBack = c.Rollback.Done()
	}
	select {
	case <-wentBack:
		cancel(rollback.ErrWentBack)
	case err, failed := <-c.Backend.Err():
		if failed {
			cancel(fmt.Errorf("etcd stopped: %w", err))
		}
	case <-ctx.Done():
	}
}

// Addr returns the address of the API's listener.
func (s *Server) Addr() net.Addr { return s.config.listener.Addr() }

// Close releases the resources of a server that will not be run.
func (s *Server) Close(ctx context.Context) error {
	s.Generic.Destroy()
	return s.config.Close(ctx)
}

// resources holds what NewConfig has opened, beside the fields of Core. A field is nil until it is opened.
type resources struct {
	lock          *etcd.DirLock
	listener      net.Listener
	authenticator *authn.Authenticator
}

// Close releases the resources in reverse order, and is idempotent. It waits a bounded time for etcd even if ctx is done,
// because etcd must stop before the data directory is unlocked.
func (c *Config) Close(ctx context.Context) error {
	var errs []error
	closeListener := func(listener net.Listener) {
		if err := listener.Close(); !errors.Is(err, net.ErrClosed) {
			errs = append(errs, err)
		}
	}
	if c.authenticator != nil {
		c.authenticator.Close()
	}
	for _, listener := range c.Serving.Listeners {
		closeListener(listener)
	}
	if c.listener != nil {
		closeListener(c.listener)
	}
	if c.Backend != nil {
		closeCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
		defer cancel()
		errs = append(errs, c.Backend.Close(closeCtx))
	}
	if c.Dependencies != nil {
		if err := c.Dependencies.Close(); err != nil {
			errs = append(errs, fmt.Errorf("closing dependencies: %w", err))
		}
	}
	if c.lock != nil {
		errs = append(errs, c.lock.Release())
	}
	return errors.Join(errs...)
}
