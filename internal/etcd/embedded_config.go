// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"path"
	"strings"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/envtest/testsettings"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/memory"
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
	if c.memoryLimit == 0 && memory.EnforcesLimit() {
		c.memoryLimit = memory.Limit()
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
	cfg.AutoCompactionMode = cmp.Or(c.Test.AutoCompactionMode, cfg.AutoCompactionMode)
	cfg.AutoCompactionRetention = cmp.Or(c.Test.AutoCompactionRetention, cfg.AutoCompactionRetention)
	return cfg
}
