// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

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
		Etcd:       *c.Etcd,
		Scheme:     c.Scheme,
		Served:     c.Served,
		Backend:    c.Backend,
		Embedded:   c.Embedded(),
		QuotaBytes: c.QuotaBytes,
		Cached:     c.decorateStorage(c.Backend.Decorator(), true),
		Uncached:   c.decorateStorage(c.Backend.Uncached(), false),
	}.ApplyTo(c.Generic)
	return err
}

// openDataDir locks the data directory, or clears DataDir if the server needs none.
func (c *Config) openDataDir(ctx context.Context, features []Feature) (err error) {
	if c.Aggregated != nil && (!c.Embedded() || c.storesNothing()) {
		c.DataDir = ""
		return nil
	}
	if c.lock, err = etcd.LockDir(ctx, c.DataDir); err != nil {
		return err
	}
	for _, feature := range features {
		if feature.BeforeEtcd == nil {
			continue
		}
		if err := feature.BeforeEtcd(ctx, c.Settings); err != nil {
			return err
		}
	}
	if c.Embedded() {
		datadir.WarnIfDiskTooSmall(klog.FromContext(ctx), c.DataDir, c.QuotaBytes, datadir.FreeBytes)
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
	for _, feature := range features {
		if feature.AfterEtcd == nil {
			continue
		}
		if err := feature.AfterEtcd(ctx, c.Database); err != nil {
			return err
		}
	}
	if c.Embedded() {
		return nil
	}
	if c.Rollback, err = rollback.NewMonitor(ctx, c.Backend.KV(), c.StatePrefix); err != nil {
		return err
	}
	c.tasks = append(c.tasks, c.Rollback.Poll)
	return nil
}

// openEtcd starts the embedded etcd or connects to the external one, and waits until it is ready.
func (c *Config) openEtcd(ctx context.Context) error {
	config := c.Etcd.StorageConfig
	// An interval of zero disables compaction in k8s.io/apiserver. internal/etcd would treat zero as "use the default", so pass -1.
	compaction := config.CompactionInterval
	if compaction == 0 {
		compaction = -1
	}
	if c.Embedded() {
		embedded, err := etcd.Start(ctx, etcd.EmbeddedConfig{
			DataDir:            filepath.Join(c.DataDir, datadir.EtcdDir),
			Prefix:             config.Prefix,
			QuotaBackendBytes:  capacity.EmbeddedQuota(c.QuotaBytes),
			Test:               c.EmbeddedEtcd,
			CompactionInterval: compaction,
		})
		if err != nil {
			return err
		}
		c.Backend = embedded
		c.capacity = capacity.New(capacity.Config{Database: embedded, Embedded: true, QuotaBytes: c.QuotaBytes, Reclaim: true})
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
	reclaim := compaction > 0 && (c.Aggregated == nil || capacity.IsBundled(config.Transport.ServerList))
	c.capacity = capacity.New(capacity.Config{Database: external, QuotaBytes: c.QuotaBytes, Reclaim: reclaim})
	return waitForEtcd(ctx, external, c.ServerRun.StorageInitializationTimeout)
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
