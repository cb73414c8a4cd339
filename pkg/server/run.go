// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/pinnace-io/pinnace/internal/apiserver/serving"
	"github.com/pinnace-io/pinnace/internal/authn"
	"github.com/pinnace-io/pinnace/internal/etcd"
	etcdrollback "github.com/pinnace-io/pinnace/internal/etcd/rollback"
	"github.com/pinnace-io/pinnace/pkg/registry/dependency"
)

const closeTimeout = 15 * time.Second

// Run serves until ctx is done or etcd fails or goes back in time, and then shuts down: /readyz fails, the listener
// closes, requests and watches drain, storage is destroyed, etcd stops, and dependencies close. It returns nil after a
// graceful shutdown.
func (s *Server) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var wg sync.WaitGroup
	if s.backend != nil {
		wg.Go(func() { s.watchBackend(ctx, cancel) })
	}
	for _, task := range s.tasks {
		wg.Go(func() { task(ctx) })
	}

	servingCtx, stopServingTasks := context.WithCancel(context.WithoutCancel(ctx))
	for _, task := range s.servingTasks {
		wg.Go(func() { task(servingCtx) })
	}
	err := serving.Run(ctx, cancel, s.Generic, s.serving)
	stopServingTasks()
	cause := context.Cause(ctx)
	cancel(nil)
	wg.Wait() // tasks write to the data directory, so they must stop before it is unlocked
	s.handlers.wait(ctx)
	err = errors.Join(err, s.release(ctx))
	if !errors.Is(cause, context.Canceled) {
		err = errors.Join(cause, err)
	}
	return err
}

func (s *Server) watchBackend(ctx context.Context, cancel context.CancelCauseFunc) {
	var wentBack <-chan struct{}
	if s.rollback != nil {
		wentBack = s.rollback.Done()
	}
	select {
	case <-wentBack:
		cancel(etcdrollback.ErrWentBack)
	case err, failed := <-s.backend.Err():
		if failed {
			cancel(fmt.Errorf("etcd stopped: %w", err))
		}
	case <-ctx.Done():
	}
}

// Close releases the resources of a server that will not be run. It waits a bounded time for etcd to stop, even if ctx
// is done.
func (s *Server) Close(ctx context.Context) error {
	s.Generic.Destroy()
	return s.release(ctx)
}

// resources holds what NewConfig has opened. A field is nil until it is opened.
type resources struct {
	files         io.Closer
	dataDir       *etcd.DirLock
	dependencies  *dependency.Set
	backend       etcd.Backend
	listener      net.Listener
	crlListener   net.Listener
	acmeListener  net.Listener
	authenticator *authn.Authenticator
}

// release closes the resources in reverse order, and is idempotent. It ignores the cancellation of ctx, because etcd
// must stop before the data directory is unlocked.
func (r resources) release(ctx context.Context) error {
	var errs []error
	if r.authenticator != nil {
		r.authenticator.Close()
	}
	for _, listener := range []net.Listener{r.acmeListener, r.crlListener, r.listener} {
		if listener == nil {
			continue
		}
		if err := listener.Close(); !errors.Is(err, net.ErrClosed) {
			errs = append(errs, err)
		}
	}
	if r.backend != nil {
		closeCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
		defer cancel()
		errs = append(errs, r.backend.Close(closeCtx))
	}
	if r.dependencies != nil {
		if err := r.dependencies.Close(); err != nil {
			errs = append(errs, fmt.Errorf("closing dependencies: %w", err))
		}
	}
	if r.dataDir != nil {
		errs = append(errs, r.dataDir.Release())
	}
	if r.files != nil {
		errs = append(errs, r.files.Close())
	}
	return errors.Join(errs...)
}
