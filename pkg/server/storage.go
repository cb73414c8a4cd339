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
	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/etcd"
)

func (c *Config) applyStorage() (err error) {
	c.tasks = append(c.tasks, c.capacity.Run)
	c.capacity.MaxBodyBytes = c.Generic.MaxRequestBodyBytes
	c.capacity.Items = itemcount.NewCounter(c.Scheme.Scheme, apiextensions.Scheme, clientscheme.Scheme) // the last has the test kinds
	c.Generic.JSONPatchMaxCopyBytes = c.capacity.LimitCopies(c.Generic.JSONPatchMaxCopyBytes)
	if c.backend == nil {
		c.Generic.RESTOptionsGetter = noStorage{}
		return nil
	}
	c.delegation.storage, err = storage.Config{
		Etcd:       *c.options.Etcd,
		Scheme:     c.Scheme,
		Served:     c.Served,
		Backend:    c.backend,
		Embedded:   c.options.Embedded(),
		QuotaBytes: c.options.QuotaBytes,
		Cached:     c.decorateStorage(c.backend.Decorator(), true),
		Uncached:   c.decorateStorage(c.backend.Uncached(), false),
	}.ApplyTo(c.Generic)
	return err
}

// openEtcd starts the embedded etcd or connects to the external one, and waits until it is ready.
func (c *Config) openEtcd(ctx context.Context) error {
	o := c.options
	config := o.Etcd.StorageConfig
	// An interval of zero disables compaction in k8s.io/apiserver. internal/etcd would treat zero as "use the default", so pass -1.
	compaction := config.CompactionInterval
	if compaction == 0 {
		compaction = -1
	}
	if o.Embedded() {
		embedded, err := etcd.Start(ctx, etcd.EmbeddedConfig{
			DataDir:            filepath.Join(o.DataDir, etcdDir),
			Prefix:             config.Prefix,
			QuotaBackendBytes:  capacity.EmbeddedQuota(o.QuotaBytes),
			Test:               o.Test.Etcd,
			CompactionInterval: compaction,
		})
		if err != nil {
			return err
		}
		c.backend = embedded
		c.capacity = capacity.New(capacity.Config{Database: embedded, Embedded: true, QuotaBytes: o.QuotaBytes, Reclaim: true})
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
	c.backend = external
	// Reclaim space only if Pinnace manages this etcd. That is not the case if compaction is disabled. In aggregated mode, any but
	// the bundled etcd may belong to the host cluster.
	reclaim := compaction > 0 && (o.Cluster == nil || capacity.IsBundled(config.Transport.ServerList))
	c.capacity = capacity.New(capacity.Config{Database: external, QuotaBytes: o.QuotaBytes, Reclaim: reclaim})
	if err := waitForEtcd(ctx, external, o.ServerRun.StorageInitializationTimeout); err != nil {
		return err
	}
	if err := c.checkNotClusterEtcd(ctx, external); err != nil {
		return err
	}
	if o.Cluster != nil {
		// Wait before any key is read from a Secret, because a restore replaces the Secrets too.
		database := backup.Database{KV: external.KV(), Prefix: config.Prefix, GroupSuffix: o.Cluster.GroupSuffix}
		if err := database.AwaitRestore(ctx); err != nil {
			return err
		}
	} else if err := c.moveEmbeddedEtcd(ctx, external); err != nil {
		return err
	}
	return c.monitorRollbacks(ctx, external)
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
