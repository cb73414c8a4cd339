// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/apiserver/pkg/storage/etcd3/metrics"
	"k8s.io/apiserver/pkg/storage/storagebackend"

	"github.com/pinnace-io/pinnace/internal/etcd/changes"
)

// DefaultPrefix is the key prefix of all objects. It matches kube-apiserver's, so either can read the other's data.
const DefaultPrefix = "/registry"

// DefaultCompactionInterval is kube-apiserver's default compaction interval.
const DefaultCompactionInterval = storagebackend.DefaultCompactInterval

// checkTimeout is the timeout of one health or readiness check. It equals kube-apiserver's default.
const checkTimeout = storagebackend.DefaultHealthcheckTimeout

// Backend is the server's interface to etcd. [Embedded] and [External] implement it.
type Backend interface {
	// Decorator builds a resource's storage: a watch cache over an etcd3 store. It overrides the storage config's transport, key
	// prefix and compaction interval. The caller sets the other fields and must call the returned destroy function.
	Decorator() generic.StorageDecorator

	// Uncached is like Decorator, without the watch cache.
	Uncached() generic.StorageDecorator

	// Changes tracks the writes to the resources that Decorator has given a watch cache.
	Changes() *changes.Tracker

	// HealthChecks returns the "etcd" check for healthz, livez and readyz.
	HealthChecks() []healthz.HealthChecker

	// ReadyChecks returns the "etcd-readiness" check for readyz. Until the backend is ready, the check fails with the error that
	// the Pending method returns.
	ReadyChecks() []healthz.HealthChecker

	// Monitors returns the monitors that provide the apiserver_storage_size_bytes metric. Pass them to
	// metrics.SetStorageMonitorGetter. The backend owns them.
	Monitors() []metrics.Monitor

	// Quota returns the database size in bytes at which etcd rejects writes, or 0 for etcd before 3.6.
	Quota(ctx context.Context) (int64, error)

	// KV returns a client that bypasses the REST storage. It is valid until the backend is closed.
	KV() clientv3.KV

	// NewWatcher returns a watcher that has its own watch stream. The caller must close it.
	NewWatcher() (clientv3.Watcher, error)

	// Ready returns a channel that is closed once etcd has served a linearizable read.
	Ready() <-chan struct{}

	// Pending returns the reason why the backend is not ready yet, or nil.
	Pending() error

	// Err returns a channel that receives an error if etcd stops unexpectedly. The channel is closed when the backend is closed.
	// An unreachable cluster causes no error here: the health checks fail while the client reconnects.
	Err() <-chan error

	// Version returns etcd's version, such as "3.7.5", or "" if it is not known yet.
	Version() string

	// String names the backend in logs and errors, such as "etcd in /var/lib/pinnace/etcd".
	String() string

	// Close shuts the backend down and waits for shutdown to finish. If ctx is done first, shutdown continues in the background.
	// Close is idempotent and safe for concurrent use. Destroy all storage before calling it.
	Close(ctx context.Context) error
}

var (
	_ Backend = (*Embedded)(nil)
	_ Backend = (*External)(nil)
)

// WaitReady waits until the backend is ready. If ctx is done or etcd stops first, the error gives the reason.
func WaitReady(ctx context.Context, backend Backend) error {
	select {
	case <-backend.Ready():
		return nil
	default:
	}
	select {
	case <-backend.Ready():
		return nil
	case err, open := <-backend.Err():
		if !open {
			err = fmt.Errorf("%s: closed", backend)
		}
		return err
	case <-ctx.Done():
		return fmt.Errorf("%s is not ready: %w: %w", backend, context.Cause(ctx), backend.Pending())
	}
}

// namedCheck returns a health check that times out after checkTimeout. Anonymous clients can trigger checks, so only one runs at
// a time and its result is cached briefly, as in upstream's newETCD3Check.
func namedCheck(name string, check func(context.Context) error) healthz.HealthChecker {
	var (
		mu        sync.Mutex
		last      error
		checkedAt time.Time
	)
	return healthz.NamedGroupedCheck(name, name, func(r *http.Request) error {
		mu.Lock()
		defer mu.Unlock()
		if !checkedAt.IsZero() && time.Since(checkedAt) < checkTimeout/2 {
			return last
		}
		// The result is shared, so one request's cancellation must not affect it.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), checkTimeout)
		defer cancel()
		last = check(ctx)
		checkedAt = time.Now()
		return last
	})
}

// monitor reports the database size of one etcd. The backend owns the connection, so Close does nothing.
type monitor struct {
	size func(context.Context) (int64, error)
}

var _ metrics.Monitor = monitor{}

// Monitor implements metrics.Monitor.
func (m monitor) Monitor(ctx context.Context) (metrics.StorageMetrics, error) {
	size, err := m.size(ctx)
	return metrics.StorageMetrics{Size: size}, err
}

// Close implements metrics.Monitor.
func (monitor) Close() error { return nil }

// compactionInterval returns the default interval if the argument is zero. If the argument is negative, it returns 0, which
// disables compaction.
func compactionInterval(configured time.Duration) time.Duration {
	switch {
	case configured == 0:
		return DefaultCompactionInterval
	case configured < 0:
		return 0
	default:
		return configured
	}
}
