// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.opentelemetry.io/otel/trace/noop"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/server/egressselector"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3/metrics"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/etcd/changes"
	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/internal/sleep"
)

const (
	// probeInterval is how often an unready etcd is probed. probeLogInterval is how often a failed probe is logged.
	probeInterval    = 500 * time.Millisecond
	probeLogInterval = 10 * time.Second
	// keepAliveTime and keepAliveTimeout close connections to unresponsive members. They match k8s.io/apiserver.
	keepAliveTime    = 30 * time.Second
	keepAliveTimeout = 10 * time.Second
)

// ExternalConfig configures the connection to an etcd cluster.
type ExternalConfig struct {
	// Endpoints lists the members' client URLs. The scheme must be http, https, unix or unixs; a plain host:port means http.
	// Required.
	Endpoints []string

	// CertFile and KeyFile are the PEM files of the client certificate and its key. Set both or neither.
	CertFile, KeyFile string
	// CAFile is the PEM file of the CAs that sign the members' certificates. If it is empty, https uses the system's CAs.
	CAFile string

	// Prefix is the key prefix of all objects. It defaults to DefaultPrefix.
	Prefix string

	// CompactionInterval is how often revisions older than one interval are compacted. Replicas coordinate compaction through a
	// key in etcd. The default is DefaultCompactionInterval. A negative value disables compaction.
	CompactionInterval time.Duration
}

func (c ExternalConfig) withDefaults() ExternalConfig {
	if c.Prefix == "" {
		c.Prefix = DefaultPrefix
	}
	return c
}

func (c ExternalConfig) validate() error {
	var errs []error
	if len(c.Endpoints) == 0 {
		errs = append(errs, errors.New("Endpoints: required"))
	}
	for _, endpoint := range c.Endpoints {
		if err := ValidateEndpoint(endpoint); err != nil {
			errs = append(errs, fmt.Errorf("Endpoints: %q: %w", endpoint, err))
		}
	}
	if (c.CertFile == "") != (c.KeyFile == "") {
		errs = append(errs, errors.New("CertFile and KeyFile: must be set together"))
	}
	for _, file := range []struct{ field, path string }{{"CertFile", c.CertFile}, {"KeyFile", c.KeyFile}, {"CAFile", c.CAFile}} {
		if file.path == "" {
			continue
		}
		if _, err := os.ReadFile(file.path); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", file.field, err))
		}
	}
	if err := validatePrefix(c.Prefix); err != nil {
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// ValidateEndpoint checks the syntax of an entry of ExternalConfig.Endpoints.
func ValidateEndpoint(endpoint string) error {
	host := endpoint
	if strings.Contains(endpoint, "://") {
		parsed, err := url.Parse(endpoint)
		if err != nil {
			return errors.Unwrap(err) // strip the endpoint from the error, because the caller adds it
		}
		switch parsed.Scheme {
		case "unix", "unixs":
			return nil
		case "http", "https":
		default:
			return fmt.Errorf("scheme %q must be one of http, https, unix, unixs", parsed.Scheme)
		}
		if strings.Trim(parsed.Path, "/") != "" {
			return errors.New("a path is not allowed")
		}
		host = parsed.Host
	}
	name, _, err := net.SplitHostPort(host)
	if err != nil {
		return errors.New("not host:port")
	}
	if name == "" {
		return errors.New("the host is missing")
	}
	return nil
}

// tlsConfig returns the client's TLS configuration, or nil if no file is set.
func (c ExternalConfig) tlsConfig() (*tls.Config, error) {
	if c.CertFile == "" && c.KeyFile == "" && c.CAFile == "" {
		return nil, nil // the client accepts a nil TLS configuration
	}
	return transport.TLSInfo{CertFile: c.CertFile, KeyFile: c.KeyFile, TrustedCAFile: c.CAFile}.ClientConfig()
}

// External is a connection to an etcd cluster, created by [Connect].
type External struct {
	config    ExternalConfig
	transport storagebackend.TransportConfig
	logger    klog.Logger
	changes   changes.Tracker
	connections

	ready chan struct{} // closed by awaitCluster
	errc  chan error    // never receives a value; closed during shutdown

	mu      sync.Mutex
	pending error  // guarded by mu; nil once the cluster is ready
	version string // guarded by mu

	cancel    context.CancelFunc // stops awaitCluster and the gate
	waiting   sync.WaitGroup
	gating    sync.WaitGroup
	closeOnce sync.Once
	closed    chan struct{} // closed when shutdown completes
}

// Connect validates config and returns without waiting for the cluster; use [WaitReady] to wait. ctx only provides the logger.
// Canceling ctx does not close the connection: the caller must call Close.
func Connect(ctx context.Context, config ExternalConfig) (*External, error) {
	config = config.withDefaults()
	if err := config.validate(); err != nil {
		return nil, fmt.Errorf("external etcd: %w", err)
	}
	x := &External{
		config: config,
		transport: storagebackend.TransportConfig{
			ServerList:    config.Endpoints,
			CertFile:      config.CertFile,
			KeyFile:       config.KeyFile,
			TrustedCAFile: config.CAFile,
		},
		logger:  klog.FromContext(ctx).WithName("etcd"),
		ready:   make(chan struct{}),
		errc:    make(chan error),
		pending: errors.New("no response yet"),
		closed:  make(chan struct{}),
	}
	if err := x.open(config); err != nil {
		x.closeAll()
		return nil, fmt.Errorf("external etcd: %w", err)
	}
	background, cancel := context.WithCancel(context.WithoutCancel(ctx))
	x.cancel = cancel
	if x.gate != nil {
		x.transport.EgressLookup = func(egressselector.NetworkContext) (utilnet.DialFunc, error) { return x.gate.Dial, nil }
		x.gating.Go(func() { x.gate.Run(background) })
	}
	x.waiting.Go(func() { x.awaitCluster(background) })
	return x, nil
}

// awaitCluster probes the cluster until it responds, and then closes the x.ready channel.
func (x *External) awaitCluster(ctx context.Context) {
	var logged time.Time
	for {
		err := x.probe(ctx)
		if ctx.Err() != nil {
			return
		}
		x.mu.Lock()
		x.pending = err
		x.mu.Unlock()
		if err == nil {
			close(x.ready)
			x.logger.V(readyVerbosity).Info("etcd is ready", "endpoints", x.config.Endpoints, "version", x.Version())
			x.warnAboutOldMembers(ctx)
			return
		}
		if time.Since(logged) >= probeLogInterval {
			logged = time.Now()
			x.logger.Info("Waiting for etcd", "endpoints", x.config.Endpoints, "err", err)
		}
		if !sleep.For(ctx, probeInterval) {
			return
		}
	}
}

// probe makes a linearizable read that times out after checkTimeout. If the read fails, the error says why each member failed.
func (x *External) probe(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	if x.Version() == "" {
		if _, err := x.memberStatus(ctx); err != nil {
			return err
		}
	}
	results := make(chan error, 1+len(x.members))
	read := func(from clientv3.KV) {
		for {
			err := checkRead(ctx, from, x.config.Prefix)
			// Retry after an etcd leader change. A leader change fails all pending reads, so without a retry every replica would
			// become unready at once.
			if !errors.Is(err, rpctypes.ErrLeaderChanged) || ctx.Err() != nil {
				results <- err
				return
			}
		}
	}
	go read(x.client)
	select {
	case err := <-results:
		if err == nil {
			return nil
		}
		return x.diagnose(ctx, err)
	case <-time.After(checkTimeout / 10):
	}
	// Ask each member, so that an unresponsive one does not make every replica unready. The client could choose it again.
	for _, member := range x.members {
		go read(member)
	}
	diagnoseCtx, cancel := context.WithTimeout(ctx, checkTimeout/2)
	defer cancel()
	diagnosis := x.diagnose(diagnoseCtx, fmt.Errorf("read timed out after %s", checkTimeout))
	for range cap(results) {
		if err := <-results; err == nil {
			return nil
		}
	}
	return diagnosis
}

func (x *External) diagnose(ctx context.Context, read error) error {
	if _, err := x.memberStatus(ctx); err != nil {
		return err
	}
	return fmt.Errorf("etcd at %s is reachable, but has no quorum or no leader: %w", strings.Join(x.config.Endpoints, ", "), read)
}

// memberStatus queries all members concurrently and returns the first successful response. If all fail, it returns every error.
func (x *External) memberStatus(ctx context.Context) (*clientv3.StatusResponse, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // otherwise a call to an unavailable member would run until the caller's context ends
	results := make(chan *clientv3.StatusResponse, len(x.config.Endpoints))
	errs := make([]error, len(x.config.Endpoints))
	var requests sync.WaitGroup
	for n, endpoint := range x.config.Endpoints {
		requests.Go(func() {
			status, err := x.direct.Status(ctx, endpoint)
			if err != nil {
				errs[n] = fmt.Errorf("etcd at %s: %w", endpoint, err)
				return
			}
			results <- status
			cancel()
		})
	}
	requests.Wait()
	select {
	case status := <-results:
		x.mu.Lock()
		x.version = status.Version
		x.mu.Unlock()
		return status, nil
	default:
		return nil, errors.Join(errs...)
	}
}

// Decorator implements Backend.
func (x *External) Decorator() generic.StorageDecorator {
	return withCacher(x, x.Uncached(), cacherOptions{})
}

// Changes implements Backend.
func (x *External) Changes() *changes.Tracker { return &x.changes }

// Uncached implements Backend with the etcd3 storage of k8s.io/apiserver.
func (x *External) Uncached() generic.StorageDecorator {
	return storageargs.Decorator(func(args storageargs.Args) (storage.Interface, factory.DestroyFunc, error) {
		storageConfig := *args.Config
		storageConfig.Type = storagebackend.StorageTypeETCD3
		storageConfig.Transport = x.transport
		// Use the caller's tracer provider. x.transport has none, because the provider is created after Connect is called.
		storageConfig.Transport.TracerProvider = args.Config.Transport.TracerProvider
		if storageConfig.Transport.TracerProvider == nil {
			storageConfig.Transport.TracerProvider = noop.NewTracerProvider()
		}
		storageConfig.Prefix = x.config.Prefix
		storageConfig.CompactionInterval = compactionInterval(x.config.CompactionInterval)
		args.Config = &storageConfig
		s, destroy, err := args.Open(generic.UndecoratedStorage)
		if err != nil {
			return nil, nil, fmt.Errorf("%s: storage of %s: %w", x, args.Config.GroupResource, err)
		}
		return s, destroy, nil
	})
}

// Close implements Backend.
func (x *External) Close(ctx context.Context) error {
	x.closeOnce.Do(func() { go x.shutdown() })
	select {
	case <-x.closed:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("closing %s: %w", x, context.Cause(ctx))
	}
}

func (x *External) shutdown() {
	defer close(x.closed)
	x.cancel()
	x.waiting.Wait()
	x.gating.Wait()
	x.closeAll()
	close(x.errc)
}

// Ready implements Backend.
func (x *External) Ready() <-chan struct{} { return x.ready }

// Pending implements Backend.
func (x *External) Pending() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.pending
}

// Err implements Backend. It never receives an error, because an unreachable cluster may recover.
func (x *External) Err() <-chan error { return x.errc }

// Version implements Backend. It returns the version of the member that responded most recently.
func (x *External) Version() string {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.version
}

// KV returns an etcd client that bypasses the REST storage. The client is valid until the backend is closed.
func (x *External) KV() clientv3.KV { return x.client.KV }

// String implements Backend.
func (x *External) String() string { return "etcd at " + strings.Join(x.config.Endpoints, ", ") }

// HealthChecks implements Backend.
func (x *External) HealthChecks() []healthz.HealthChecker {
	return []healthz.HealthChecker{namedCheck("etcd", x.probe)}
}

// ReadyChecks implements Backend.
func (x *External) ReadyChecks() []healthz.HealthChecker {
	return []healthz.HealthChecker{namedCheck("etcd-readiness", func(ctx context.Context) error {
		if err := x.Pending(); err != nil {
			return fmt.Errorf("waiting for %s: %w", x, err)
		}
		return x.probe(ctx)
	})}
}

// Monitors implements Backend. It returns one monitor, which reports the database size of the first member to respond.
func (x *External) Monitors() []metrics.Monitor {
	return []metrics.Monitor{monitor{size: func(ctx context.Context) (int64, error) {
		ctx, cancel := context.WithTimeout(ctx, checkTimeout)
		defer cancel()
		status, err := x.memberStatus(ctx)
		if err != nil {
			return 0, err
		}
		return status.DbSize, nil
	}}}
}

// Quota implements Backend. It returns the quota of the first member to respond.
func (x *External) Quota(ctx context.Context) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	status, err := x.memberStatus(ctx)
	if err != nil {
		return 0, err
	}
	return status.DbSizeQuota, nil
}
