// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	apiextensions "k8s.io/apiextensions-apiserver/pkg/apiserver"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/apiserver/itemcount"
	"github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/apiserver/storage/capacity"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/etcd/rollback"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

func (c *Config) applyStorage() (err error) {
	c.tasks = append(c.tasks, c.capacity.Run)
	c.capacity.MaxBodyBytes = c.Generic.MaxRequestBodyBytes
	c.capacity.Items = itemcount.NewCounter(c.Scheme.Scheme, apiextensions.Scheme, clientscheme.Scheme) // the last has the test kinds
	c.Generic.JSONPatchMaxCopyBytes = c.capacity.LimitCopies(c.Generic.JSONPatchMaxCopyBytes)
	if c.Backend == nil {
		c.Generic.RESTOptionsGetter = noStorage{}
		return nil
	}
	c.storage, err = storage.Config{
		Etcd:       *c.Settings.Etcd,
		Scheme:     c.Scheme,
		Served:     c.Served,
		Backend:    c.Backend,
		Embedded:   c.Settings.Embedded(),
		QuotaBytes: c.Settings.QuotaBytes,
		Cached:     c.decorateStorage(c.Backend.Decorator(), true),
		Uncached:   c.decorateStorage(c.Backend.Uncached(), false),
	}.ApplyTo(c.Generic)
	return err
}

// openDataDir locks the data directory, or clears DataDir if the server needs none.
func (c *Config) openDataDir(ctx context.Context, features []Feature) (err error) {
	if c.Settings.Aggregated != nil && (!c.Settings.Embedded() || c.storesNothing()) {
		c.Settings.DataDir = ""
		return nil
	}
	if c.lock, err = etcd.LockDir(ctx, c.Settings.DataDir); err != nil {
		return err
	}
	if err := runPhase(ctx, features, c.Settings, func(f Feature) func(context.Context, Settings) error { return f.PrepareDataDir }); err != nil {
		return err
	}
	if err := runPhase(ctx, features, c.Settings, func(f Feature) func(context.Context, Settings) error { return f.CheckDataDir }); err != nil {
		return err
	}
	if c.Settings.Embedded() {
		datadir.WarnIfDiskTooSmall(klog.FromContext(ctx), c.Settings.DataDir, c.Settings.QuotaBytes, datadir.FreeBytes)
	}
	return nil
}

// openDatabase sets Backend and Rollback.
func (c *Config) openDatabase(ctx context.Context, features []Feature) (err error) {
	if c.storesNothing() {
		c.skipEtcd(ctx)
		return nil
	}
	if err := c.openEtcd(ctx); err != nil {
		return err
	}
	if err := runPhase(ctx, features, c.Database, func(f Feature) func(context.Context, Database) error { return f.AfterEtcd }); err != nil {
		return err
	}
	if c.Settings.Embedded() {
		return nil
	}
	if c.Rollback, err = rollback.NewMonitor(ctx, c.Backend.KV(), c.Settings.StatePrefix); err != nil {
		return err
	}
	c.tasks = append(c.tasks, c.Rollback.Poll)
	return nil
}

// openEtcd starts the embedded etcd or connects to the external one, and waits until it is ready.
func (c *Config) openEtcd(ctx context.Context) error {
	config := c.Settings.Etcd.StorageConfig
	// An interval of zero disables compaction in k8s.io/apiserver. internal/etcd would treat zero as "use the default", so pass -1.
	compaction := config.CompactionInterval
	if compaction == 0 {
		compaction = -1
	}
	if c.Settings.Embedded() {
		embedded, err := etcd.Start(ctx, etcd.EmbeddedConfig{
			DataDir:            filepath.Join(c.Settings.DataDir, datadir.EtcdDir),
			Prefix:             config.Prefix,
			QuotaBackendBytes:  capacity.EmbeddedQuota(c.Settings.QuotaBytes),
			Test:               c.Settings.TestEtcd,
			CompactionInterval: compaction,
		})
		if err != nil {
			return err
		}
		c.Backend = embedded
		c.capacity = capacity.New(capacity.Config{Database: embedded, Embedded: true, QuotaBytes: c.Settings.QuotaBytes, Reclaim: true})
		return nil
	}
	external, err := etcd.Connect(ctx, etcd.ExternalConfig{
		Endpoints:          config.Transport.ServerList,
		CertFile:           config.Transport.CertFile,
		KeyFile:            config.Transport.KeyFile,
		CAFile:             config.Transport.TrustedCAFile,
		Prefix:             config.Prefix,
		CompactionInterval: compaction,
	})
	if err != nil {
		return err
	}
	c.Backend = external
	// Reclaim space only if Pinnace manages this etcd. That is not the case if compaction is disabled. In aggregated mode, any but
	// the bundled etcd may belong to the host cluster.
	reclaim := compaction > 0 && (c.Settings.Aggregated == nil || capacity.IsBundled(config.Transport.ServerList))
	c.capacity = capacity.New(capacity.Config{Database: external, QuotaBytes: c.Settings.QuotaBytes, Reclaim: reclaim})
	if err := waitForEtcd(ctx, external, c.Settings.ServerRun.StorageInitializationTimeout); err != nil {
		return err
	}
	if c.Settings.Standalone != nil && c.Settings.Standalone.RefuseClusterEtcd {
		return c.checkNotClusterEtcd(ctx)
	}
	return nil
}

// checkNotClusterEtcd looks for the Service that kube-apiserver always creates.
func (c *Config) checkNotClusterEtcd(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, c.Settings.ServerRun.RequestTimeout)
	defer cancel()
	prefix := c.Settings.EtcdPrefix()
	found, err := c.Backend.KV().Get(ctx, prefix+"/services/specs/default/kubernetes", clientv3.WithCountOnly())
	if err != nil {
		return fmt.Errorf("looking for a Kubernetes cluster in %s: %w", c.Backend, err)
	}
	if found.Count > 0 {
		return fmt.Errorf("%s holds a Kubernetes cluster under %[2]s, whose CSRs this server would sign and whose objects it would delete: "+
			"set --etcd-prefix=/pinnace to keep the two apart, or --etcd-prefix=%[2]s to share those objects", c.Backend, prefix)
	}
	return nil
}

const etcdWaitLogPeriod = 10 * time.Second

// waitForEtcd waits for an external etcd to respond, and logs its progress. A timeout of 0 means no limit.
func waitForEtcd(ctx context.Context, external *etcd.External, timeout time.Duration) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if timeout > 0 {
		ctx, cancel = context.WithTimeoutCause(ctx, timeout, fmt.Errorf("no response within %s (--storage-initialization-timeout)", timeout))
		defer cancel()
	}
	ticker := time.NewTicker(etcdWaitLogPeriod)
	defer ticker.Stop()
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-ticker.C:
				klog.FromContext(ctx).Error(external.Pending(), "Still waiting for etcd", "etcd", external.String())
			}
		}
	}()
	return etcd.WaitReady(ctx, external)
}
