// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package launcher starts, awaits and stops a test server, in this process or as a subprocess.
package launcher

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/client-go/rest"
)

var (
	// ErrExited is returned by AwaitReady. Stop then returns the cause.
	ErrExited = errors.New("the server exited before becoming ready")
	// ErrNotStopped is wrapped by the error of a Stop that has given up. The server still uses its data directory.
	ErrNotStopped = errors.New("the server did not stop")
)

// Server is a test server that has been started. It runs until Stop, even if the context of its start is done.
type Server struct {
	ready func(context.Context) (Endpoint, error)
	stop  context.CancelFunc
	// killsItself is true if the server exits within a limited time after stop.
	killsItself bool
	// exited is closed once err is set.
	exited chan struct{}
	err    error
}

// Endpoint tells clients how to reach a server that is ready.
type Endpoint struct {
	URL string
	// Kubeconfig is the path of the admin kubeconfig, in standalone mode.
	Kubeconfig string
	// GroupVersions are those that need an APIService, in aggregated mode.
	GroupVersions []string
	// Loopback is the server's own client config. It is nil for a subprocess.
	Loopback *rest.Config
}

// launch calls run in the background. Stop cancels the context of run.
func launch(ctx context.Context, run func(context.Context) error, ready func(context.Context) (Endpoint, error)) *Server {
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	s := &Server{ready: ready, stop: stop, exited: make(chan struct{})}
	go func() {
		defer close(s.exited)
		defer stop()
		s.err = run(running)
	}()
	return s
}

// AwaitReady waits until the server is ready or has exited, or until ctx is done. It can be called again after a
// timeout. The caller must call Stop in any case.
func (s *Server) AwaitReady(ctx context.Context) (Endpoint, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-s.exited:
			cancel()
		case <-ctx.Done():
		}
	}()
	endpoint, err := s.ready(ctx)
	if err == nil {
		return endpoint, nil
	}
	select {
	case <-s.exited:
		return Endpoint{}, ErrExited
	default:
		return Endpoint{}, err
	}
}

// Exited is closed once the server has stopped or failed.
func (s *Server) Exited() <-chan struct{} { return s.exited }

// NoTimeout makes Stop wait until its context is done.
const NoTimeout time.Duration = 0

// Stop shuts the server down gracefully, and returns its exit error. If ctx is done or the timeout passes first, Stop
// can be called again. The timeout does not apply to a Program, which has its own.
func (s *Server) Stop(ctx context.Context, timeout time.Duration) error {
	s.stop()
	var expired <-chan time.Time
	if timeout != NoTimeout && !s.killsItself {
		expired = time.After(timeout)
	}
	select {
	case <-s.exited:
		return s.err
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", ErrNotStopped, context.Cause(ctx))
	case <-expired:
		return fmt.Errorf("%w within %s", ErrNotStopped, timeout)
	}
}
