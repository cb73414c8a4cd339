// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/version"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc"
	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"
	"k8s.io/apiserver/pkg/storage/etcd3"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/etcd/changes"
	"github.com/pinnace-io/pinnace/internal/etcd/inprocess"
	"github.com/pinnace-io/pinnace/internal/etcd/intern"
	"github.com/pinnace-io/pinnace/internal/etcd/preflight"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// Embedded is an etcd server in this process, created by [Start].
type Embedded struct {
	config EmbeddedConfig
	logger klog.Logger
	lock   *datadir.Lock
	hook   *fatalHook
	etcd   *embed.Etcd
	gate   *inprocess.Gate
	api    *grpc.Server // nil except in test servers
	// client is used for health checks and maintenance.
	client    *clientv3.Client
	compactor stoppableCompactor
	interned  intern.Pool // shared by all watch caches
	changes   changes.Tracker
	// snapshotsMu makes defragmentation wait until all open snapshots are closed. etcd would also wait for them, but it would
	// block all requests in the meantime.
	snapshotsMu sync.RWMutex

	ready chan struct{} // closed before Start returns
	// errc is written only by watchServer. It is closed during shutdown, after watchServer has returned.
	errc chan error

	closeOnce  sync.Once
	closing    chan struct{} // closed when Close is first called
	closed     chan struct{} // closed when shutdown completes
	closeErr   error         // safe to read once shutdown has completed
	background sync.WaitGroup
}

// stoppableCompactor adds the Stop method of etcd3's unexported compactor type to etcd3.Compactor.
type stoppableCompactor interface {
	etcd3.Compactor
	Stop()
}

// Start starts etcd in this process and waits until it is ready. ctx provides the logger and can cancel startup, but
// does not stop a running etcd: the caller must call Close.
func Start(ctx context.Context, config EmbeddedConfig) (*Embedded, error) {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return nil, fmt.Errorf("embedded etcd: %w", err)
	}
	dir, err := filepath.Abs(config.DataDir)
	if err != nil {
		return nil, fmt.Errorf("embedded etcd: DataDir: %w", err)
	}
	config.DataDir = dir
	logger := klog.FromContext(ctx).WithName("etcd")
	if err := datadir.Prepare(logger, dir); err != nil {
		return nil, err
	}
	lock, err := lockDir(ctx, dir, config.LockTimeout)
	if err != nil {
		return nil, err
	}
	checker := &preflight.Checker{Logger: logger, Dir: dir, LockTimeout: config.LockTimeout, FreeBytes: config.free}
	if err := checker.Run(); err != nil {
		return nil, errors.Join(exportError(err), lock.Release())
	}
	e := &Embedded{
		config:  config,
		logger:  logger,
		lock:    lock,
		hook:    newFatalHook(logger, dir, config.Exit),
		gate:    inprocess.NewGate(),
		ready:   make(chan struct{}),
		errc:    make(chan error, 1),
		closing: make(chan struct{}),
		closed:  make(chan struct{}),
	}
	e.gate.BufferBytes = config.memoryLimit / 64
	e.gate.EntryBytes = e.gate.BufferBytes / limitedSnapshotCount
	if err := e.start(ctx); err != nil {
		return nil, fmt.Errorf("etcd in %s cannot start: %w", dir, err)
	}
	return e, nil
}

// start launches etcd in the locked directory. On failure it releases the lock, unless etcd still has its files open.
func (e *Embedded) start(ctx context.Context) error {
	begin := time.Now()
	if err := e.launch(); err != nil {
		return err
	}
	err := e.awaitReady(ctx)
	if err == nil {
		err = e.awaitInitialized(ctx)
	}
	if fatal := e.hook.MarkStarted(); fatal != nil {
		return fatal // do not close etcd: Close would wait forever for the goroutine that the fatal error terminated
	}
	if err != nil {
		e.closeOnce.Do(func() { close(e.closing) })
		e.shutdown()
		return errors.Join(err, e.closeErr)
	}
	e.background.Go(e.watchServer)
	e.background.Go(e.runSpaceRecovery)
	if listener := e.config.Test.Listener; listener != nil {
		// Like etcd, tolerate the pings of Kubernetes' clients, which are more frequent than gRPC allows by default.
		pings := keepalive.EnforcementPolicy{MinTime: embed.DefaultGRPCKeepAliveMinTime}
		e.api = v3rpc.Server(e.etcd.Server, nil, nil, grpc.KeepaliveEnforcementPolicy(pings), grpc.WaitForHandlers(true))
		e.background.Go(func() { _ = e.api.Serve(listener) }) // returns at shutdown
	}
	close(e.ready)
	e.logger.V(readyVerbosity).Info("etcd is ready", "dataDir", e.config.DataDir, "version", version.Version, "took", time.Since(begin).Round(time.Millisecond))
	return nil
}

// readyVerbosity is the log verbosity of "etcd is ready", which is hidden by default because the server prints its own message.
const readyVerbosity = 2

// launch runs embed.StartEtcd in a separate goroutine, because on a fatal etcd error fatalHook terminates the calling
// goroutine.
func (e *Embedded) launch() error {
	cfg := e.config.embedConfig(newZapLogger(e.logger, e.hook))
	started := make(chan error, 1)
	go func() {
		var err error
		e.etcd, err = embed.StartEtcd(cfg)
		started <- err
	}()
	select {
	case err := <-started:
		if err != nil {
			return errors.Join(err, e.lock.Release())
		}
		return nil
	case <-e.hook.Failed():
		return e.hook.Err()
	}
}

func (e *Embedded) awaitReady(ctx context.Context) error {
	timeout := time.NewTimer(e.config.StartTimeout)
	defer timeout.Stop()
	select {
	case <-e.etcd.Server.ReadyNotify():
		return nil
	case <-e.etcd.Server.StopNotify():
		return errors.New("server stopped during startup")
	case <-e.hook.Failed():
		return e.hook.Err()
	case <-timeout.C:
		return fmt.Errorf("not ready within %s", e.config.StartTimeout)
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// awaitInitialized calls e.initialize and waits for it. The call runs in a separate goroutine, because on a fatal etcd error
// fatalHook terminates the calling goroutine.
func (e *Embedded) awaitInitialized(ctx context.Context) error {
	served := make(chan error, 1)
	go func() { served <- e.initialize(ctx) }()
	select {
	case err := <-served:
		return err
	case <-e.hook.Failed():
		return e.hook.Err()
	}
}

func (e *Embedded) initialize(ctx context.Context) error {
	client, err := e.gate.NewClient(e.etcd.Server)
	if err != nil {
		return err
	}
	e.client = client.Client
	if err := e.defragmentIfWorthwhile(ctx); err != nil {
		e.logger.Error(err, "Failed to defragment the etcd database; will retry at the next startup", "dataDir", e.config.DataDir)
	}
	if err := e.checkAlarms(ctx); err != nil {
		return err
	}
	e.registerWatchProgress()
	// Create the compactor directly. k8s.io/apiserver starts one compactor per set of endpoints, but this client has no
	// endpoints.
	e.compactor = etcd3.NewCompactor(client.Client, compactionInterval(e.config.CompactionInterval), clock.RealClock{}, nil)
	return nil
}

func (e *Embedded) watchServer() {
	select {
	case <-e.closing:
	case <-e.etcd.Server.StopNotify():
		select {
		case <-e.closing:
		default:
			e.errc <- fmt.Errorf("%s stopped unexpectedly", e)
		}
	}
}

// Close implements Backend.
func (e *Embedded) Close(ctx context.Context) error {
	e.closeOnce.Do(func() {
		close(e.closing)
		go e.shutdown()
	})
	select {
	case <-e.closed:
		return e.closeErr
	case <-ctx.Done():
		return fmt.Errorf("closing %s: %w", e, context.Cause(ctx))
	}
}

// shutdown stops the components in reverse order. After a failed startup the compactor may be nil.
func (e *Embedded) shutdown() {
	defer close(e.closed)
	if e.compactor != nil {
		e.compactor.Stop() // must stop before its client is closed
	}
	if e.api != nil {
		e.api.Stop()
	}
	e.gate.Close()
	e.etcd.Close()
	e.background.Wait()
	close(e.errc)
	if err := errors.Join(e.lock.Release(), e.interned.Verify()); err != nil {
		e.closeErr = fmt.Errorf("closing %s: %w", e, err)
	}
}

// Ready implements Backend.
func (e *Embedded) Ready() <-chan struct{} { return e.ready }

// Pending implements Backend. It always returns nil, because embedded etcd is ready when Start returns.
func (e *Embedded) Pending() error { return nil }

// Err implements Backend.
func (e *Embedded) Err() <-chan error { return e.errc }

// Version implements Backend.
func (e *Embedded) Version() string { return version.Version }

// String implements Backend.
func (e *Embedded) String() string { return "etcd in " + e.config.DataDir }
