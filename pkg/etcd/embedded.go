// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/version"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3"
	"k8s.io/apiserver/pkg/storage/etcd3/metrics"
	"k8s.io/apiserver/pkg/storage/feature"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/envtest/testsettings"
	"github.com/pinnace-io/pinnace/internal/etcd/inprocess"
	"github.com/pinnace-io/pinnace/internal/etcd/intern"
	"github.com/pinnace-io/pinnace/internal/etcd/logging"
	"github.com/pinnace-io/pinnace/internal/etcd/preflight"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/process/gctuner"
)

// Defaults and limits of EmbeddedConfig.
const (
	// DefaultQuotaBackendBytes is etcd's own default.
	DefaultQuotaBackendBytes = 2 << 30
	// MaxQuotaBackendBytes is twice etcd's recommended maximum. It is this high so that an operator can raise the quota of a full
	// database to clean it up, since deleting an object can require a write. Startup and defragmentation take longer as the
	// database grows.
	MaxQuotaBackendBytes = 16 << 30
	// MinQuotaBackendBytes is the smallest allowed quota. It leaves space for etcd's metadata and some objects.
	MinQuotaBackendBytes = 16 << 20

	// DefaultDefragmentBytes is the default of EmbeddedConfig.DefragmentBytes.
	DefaultDefragmentBytes = 64 << 20

	// DefaultLockTimeout is long enough for a terminating process to close etcd and release the data directory's lock.
	DefaultLockTimeout = 5 * time.Second
	// DefaultStartTimeout is enough to load a database of the maximum size.
	DefaultStartTimeout = 2 * time.Minute
)

// EmbeddedConfig configures embedded etcd.
type EmbeddedConfig struct {
	// DataDir is etcd's data directory, which must be on a local disk. Start creates it, restricts it to mode 0700 and
	// locks it. Required.
	DataDir string

	// Prefix is the key prefix of all objects. It defaults to DefaultPrefix.
	Prefix string

	// QuotaBackendBytes is the size of the database file, in bytes, at which writes are refused with "etcdserver: mvcc: database
	// space exceeded". It must be between MinQuotaBackendBytes and MaxQuotaBackendBytes, and defaults to
	// DefaultQuotaBackendBytes.
	QuotaBackendBytes int64

	// CompactionInterval is how often revisions older than one interval are compacted. It overrides the interval in
	// storagebackend.Config, and defaults to DefaultCompactionInterval. A negative value disables compaction.
	CompactionInterval time.Duration

	// DefragmentBytes is the amount of unused space in the database file at which Start defragments the file. The unused space
	// must also be at least a fifth of the file, and the disk must have space for a copy. Defragmentation takes a few seconds per
	// gigabyte. After startup, etcd is defragmented only when it is full or when Embedded.Defragment is called. The default is
	// DefaultDefragmentBytes. A negative value disables defragmentation at startup.
	DefragmentBytes int64

	// LockTimeout is how long Start waits for the data directory's lock. It defaults to DefaultLockTimeout.
	LockTimeout time.Duration

	// StartTimeout is how long etcd may take to become ready. It defaults to DefaultStartTimeout.
	StartTimeout time.Duration

	// Exit terminates the process after a fatal etcd error and must not return. The default flushes klog and calls
	// os.Exit.
	Exit func(code int)

	// Test is for use by Pinnace's test servers.
	Test testsettings.Etcd

	// free returns the free space on a directory's file system. It defaults to datadir.FreeBytes.
	free func(dir string) (uint64, error)
	// memoryLimit is the Go memory limit at startup, or 0 if there is none.
	memoryLimit int64
}

func (c EmbeddedConfig) withDefaults() EmbeddedConfig {
	if c.Prefix == "" {
		c.Prefix = DefaultPrefix
	}
	if c.QuotaBackendBytes == 0 {
		c.QuotaBackendBytes = DefaultQuotaBackendBytes
	}
	if c.DefragmentBytes == 0 {
		c.DefragmentBytes = DefaultDefragmentBytes
	}
	if c.LockTimeout == 0 {
		c.LockTimeout = DefaultLockTimeout
	}
	if c.StartTimeout == 0 {
		c.StartTimeout = DefaultStartTimeout
	}
	if c.free == nil {
		c.free = datadir.FreeBytes
	}
	if c.memoryLimit == 0 && gctuner.EnforcesLimit() {
		c.memoryLimit = gctuner.Limit()
	}
	if c.Exit == nil {
		c.Exit = func(code int) { klog.FlushAndExit(klog.ExitFlushTimeout, code) }
	}
	return c
}

func (c EmbeddedConfig) validate() error {
	var errs []error
	if c.DataDir == "" {
		errs = append(errs, errors.New("DataDir: required"))
	}
	if c.QuotaBackendBytes < MinQuotaBackendBytes || c.QuotaBackendBytes > MaxQuotaBackendBytes {
		errs = append(errs, fmt.Errorf("QuotaBackendBytes: %d is not between %d and %d", c.QuotaBackendBytes, int64(MinQuotaBackendBytes), int64(MaxQuotaBackendBytes)))
	}
	if err := validatePrefix(c.Prefix); err != nil {
		errs = append(errs, err)
	}
	if c.LockTimeout < 0 {
		errs = append(errs, fmt.Errorf("LockTimeout: %s is negative", c.LockTimeout))
	}
	if c.StartTimeout < 0 {
		errs = append(errs, fmt.Errorf("StartTimeout: %s is negative", c.StartTimeout))
	}
	return errors.Join(errs...)
}

// validatePrefix rejects a key prefix that the storage layer would normalize.
func validatePrefix(prefix string) error {
	if prefix == "/" || !strings.HasPrefix(prefix, "/") || path.Clean(prefix) != prefix {
		return fmt.Errorf("Prefix: %q is not a clean absolute path such as %q", prefix, DefaultPrefix) //nolint:staticcheck // the field's name
	}
	return nil
}

// Settings for a single in-process member.
const (
	// memberName and peerHost determine the cluster ID and appear in `etcdctl member list`. Nothing listens on
	// peerHost.
	memberName = "pinnace"
	peerHost   = "127.0.0.1:2380"

	// Use a short election timeout, because it dominates startup time. That is safe because there are no peers.
	tickMilliseconds     = 20
	electionMilliseconds = 100

	// snapshotCount is the number of Raft entries between snapshots. It is a quarter of etcd's default, because a restart replays
	// these entries and etcd rejects requests while more than 5000 are unapplied. catchUpEntries, the number of entries kept for
	// slow followers, is small because there are no followers. maxWALFiles is small because each WAL file takes 64 MB.
	snapshotCount  = 2500
	catchUpEntries = 100
	maxWALFiles    = 2
	// limitedSnapshotCount replaces snapshotCount when a memory limit is set, because each Raft entry in memory can take 1.5 MiB.
	limitedSnapshotCount = 250

	// slowWarning is the threshold for slow-request warnings. etcd's default of 100 ms assumes a dedicated disk.
	slowWarning = time.Second
)

// embedConfig returns etcd's configuration: no listeners, and fsync enabled except in test servers.
func (c EmbeddedConfig) embedConfig(logger *zap.Logger) *embed.Config {
	cfg := embed.NewConfig()
	cfg.ZapLoggerBuilder = embed.NewZapLoggerBuilder(logger)
	cfg.Name = memberName
	cfg.Dir = c.DataDir
	cfg.ListenPeerUrls, cfg.ListenClientUrls, cfg.AdvertiseClientUrls = nil, nil, nil
	cfg.AdvertisePeerUrls = []url.URL{{Scheme: "http", Host: peerHost}}
	cfg.InitialCluster = cfg.InitialClusterFromName(memberName)
	cfg.EnableGRPCGateway = false

	cfg.TickMs, cfg.ElectionMs = tickMilliseconds, electionMilliseconds
	cfg.SnapshotCount, cfg.SnapshotCatchUpEntries = snapshotCount, catchUpEntries
	if c.memoryLimit > 0 {
		cfg.SnapshotCount, cfg.SnapshotCatchUpEntries = limitedSnapshotCount, 1
	}
	cfg.MaxWalFiles = maxWALFiles
	cfg.WarningApplyDuration, cfg.WarningUnaryRequestDuration = slowWarning, slowWarning
	cfg.DowngradeCheckTime = 0 // the downgrade check is not needed, because there are no other members
	cfg.QuotaBackendBytes = c.QuotaBackendBytes
	cfg.UnsafeNoFsync = c.Test.NoFsync
	cfg.MaxRequestBytes = cmp.Or(c.Test.MaxRequestBytes, cfg.MaxRequestBytes)
	cfg.MaxTxnOps = cmp.Or(c.Test.MaxTxnOps, cfg.MaxTxnOps)
	return cfg
}

// Embedded is an etcd server in this process, created by [Start].
type Embedded struct {
	config EmbeddedConfig
	logger klog.Logger
	lock   *datadir.Lock
	hook   *logging.FatalHook
	etcd   *embed.Etcd
	gate   *inprocess.Gate
	api    *grpc.Server // nil except in test servers
	// client is used for health checks and maintenance.
	client    *clientv3.Client
	compactor stoppableCompactor
	interned  intern.Pool // shared by all watch caches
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
		hook:    logging.NewFatalHook(logger, dir, config.Exit),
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

// launch runs embed.StartEtcd in a separate goroutine, because on a fatal etcd error logging.FatalHook terminates the calling
// goroutine.
func (e *Embedded) launch() error {
	cfg := e.config.embedConfig(logging.NewZapLogger(e.logger, e.hook))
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
// logging.FatalHook terminates the calling goroutine.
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

// progressProbe stands in for the etcd client when k8s.io/apiserver checks etcd's features. That check needs an endpoint, and the
// in-process client has none.
type progressProbe struct {
	endpoint string
}

// Endpoints returns a placeholder endpoint name for the in-process etcd.
func (p progressProbe) Endpoints() []string { return []string{p.endpoint} }

// Status returns the version without calling etcd, because the feature check is asynchronous and may run after etcd has stopped.
func (p progressProbe) Status(context.Context, string) (*clientv3.StatusResponse, error) {
	return &clientv3.StatusResponse{Version: version.Version}, nil
}

// featureCheckTimeout is how long to wait for k8s.io/apiserver's etcd feature check. The check makes no network request.
const featureCheckTimeout = 2 * time.Second

// registerWatchProgress tells k8s.io/apiserver that this etcd supports RequestWatchProgress. The storage layer detects support
// per endpoint, and would otherwise silently disable streaming lists and consistent lists from the watch cache.
func (e *Embedded) registerWatchProgress() {
	// Use a unique endpoint name, because k8s.io/apiserver checks each endpoint only once, even if that check is canceled.
	probe := progressProbe{endpoint: fmt.Sprintf("in-process:%s:%d", e.config.DataDir, time.Now().UnixNano())}
	feature.DefaultFeatureSupportChecker.CheckClient(e.client.Ctx(), probe, storage.RequestWatchProgress)
	for deadline := time.Now().Add(featureCheckTimeout); time.Now().Before(deadline); time.Sleep(time.Millisecond) {
		if feature.DefaultFeatureSupportChecker.Supports(storage.RequestWatchProgress) {
			return
		}
	}
	e.logger.Error(nil, "Consistent lists are read from etcd, not from the watch cache: another etcd that this process uses is too old for progress requests")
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

// HealthChecks implements Backend.
func (e *Embedded) HealthChecks() []healthz.HealthChecker {
	return []healthz.HealthChecker{namedCheck("etcd", e.check)}
}

// ReadyChecks implements Backend.
func (e *Embedded) ReadyChecks() []healthz.HealthChecker {
	return []healthz.HealthChecker{namedCheck("etcd-readiness", e.check)}
}

func (e *Embedded) check(ctx context.Context) error {
	return checkRead(ctx, e.client, e.config.Prefix)
}

// checkRead makes a linearizable read of the key that kube-apiserver's health check uses. The key does not have to exist.
func checkRead(ctx context.Context, client clientv3.KV, prefix string) error {
	if _, err := client.Get(ctx, path.Join(prefix, "health")); err != nil {
		return fmt.Errorf("error getting data from etcd: %w", err)
	}
	return nil
}

// Monitors implements Backend.
func (e *Embedded) Monitors() []metrics.Monitor {
	return []metrics.Monitor{monitor{size: func(ctx context.Context) (int64, error) {
		status, err := e.Status(ctx)
		return status.DatabaseBytes, err
	}}}
}

// Quota implements Backend.
func (e *Embedded) Quota(ctx context.Context) (int64, error) {
	status, err := e.Status(ctx)
	return status.QuotaBytes, err
}

// LeavePages does nothing.
//
// Deprecated: The kernel reclaims file-backed pages when it needs them.
func (e *Embedded) LeavePages() error { return nil }
