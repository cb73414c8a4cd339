// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package serving manages the listener and the connections of the API server, from startup to shutdown.
package serving

import (
	"context"
	"errors"
	"net/http"
	"time"

	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/apiserver/serving/goaway"
)

// Config configures Run.
type Config struct {
	// GoAway, if set, replaces the upstream HTTP server with one that drains HTTP/2 connections gracefully.
	GoAway *goaway.Config
	// Failover, if set together with GoAway, runs until shutdown. It gets the handler of /readyz, and can drain the connections.
	Failover func(ctx context.Context, health http.Handler, drain func())
	// PreShutdownTimeout is the maximum time for which the pre-shutdown hooks can keep the server accepting requests.
	PreShutdownTimeout time.Duration
	// Listeners are served beside the API.
	Listeners []Listener
	// Disconnect is optional. Once it is closed, the server closes all connections instead of waiting for their clients.
	Disconnect <-chan struct{}
}

// Run serves until ctx is done and all connections have been drained or closed. The cancel argument must be the cancel function
// of ctx; Run calls it if the listener fails.
func Run(ctx context.Context, cancel context.CancelCauseFunc, server *genericapiserver.GenericAPIServer, c Config) error {
	listener := newTrackingListener(&fileLimitListener{Listener: server.SecureServingInfo.Listener, logger: klog.FromContext(ctx)})
	server.SecureServingInfo.Listener = listener
	// This filter must be the outermost. Otherwise a request that another filter serves would leave its connection silent.
	server.Handler.FullHandlerChain = withConnectionTracking(server.Handler.FullHandlerChain)

	stopped := make(chan struct{})
	defer close(stopped)
	// Once this much time has passed since the start of shutdown, even the last accepted request has timed out.
	limit := max(server.ShutdownDelayDuration, c.PreShutdownTimeout) + server.ShutdownTimeout
	if len(c.Listeners) > 0 {
		limit += drainTimeout
	}
	go listener.closeAfter(ctx, limit, stopped)
	go listener.disconnectOn(c.Disconnect, stopped)

	stopListeners, err := startListeners(ctx, cancel, server, c.Listeners)
	defer stopListeners()
	defer cancel(nil) // a listener can wait for a task that ends with ctx
	if err != nil {
		return err
	}
	prepared := server.PrepareRun()
	if c.GoAway == nil {
		return prepared.RunWithContext(ctx)
	}
	// Keep reloading certificates during the shutdown delay.
	reloadCtx, stopReloading := context.WithCancel(context.WithoutCancel(ctx))
	defer stopReloading()
	httpServer := goaway.New(reloadCtx, server, *c.GoAway)
	// Halfway through the delay, new connections should no longer arrive.
	if err := duringShutdown(ctx, server, "drain-connections", server.ShutdownDelayDuration/2, httpServer.Drain); err != nil {
		return err
	}
	go httpServer.Serve(cancel)
	if c.Failover != nil {
		go c.Failover(ctx, server.UnprotectedHandler(), httpServer.Drain)
	}
	err = prepared.RunWithContext(ctx)
	return errors.Join(err, httpServer.Shutdown(ctx))
}

// duringShutdown runs step at a fixed time after ctx is done, and keeps the API serving until it returns. The hook only
// waits, because upstream runs hooks one at a time and in no order.
func duringShutdown(ctx context.Context, server *genericapiserver.GenericAPIServer, name string, delay time.Duration, step func()) error {
	done := make(chan struct{})
	context.AfterFunc(ctx, func() {
		defer close(done)
		time.Sleep(delay)
		step()
	})
	return server.AddPreShutdownHook(name, func() error {
		<-done
		return nil
	})
}
