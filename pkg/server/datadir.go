// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/pki/ca/binding"
	"github.com/pinnace-io/pinnace/internal/progress"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// openDataDir locks the data directory, applies a pending restore, and checks for a missing database and for disk space.
func (c *Config) openDataDir(ctx context.Context) (err error) {
	o, logger := c.options, klog.FromContext(ctx)
	marker := filepath.Join(o.DataDir, datadir.TestClusterMarker)
	if info, err := os.Stat(marker); err == nil && info.Mode().IsRegular() && o.TestKinds() == nil {
		return fmt.Errorf("%s belongs to a test cluster; use another --data-dir, or remove %s", o.DataDir, marker)
	}
	if c.dataDir, err = etcd.LockDir(ctx, o.DataDir); err != nil {
		return err
	}
	if err := backup.ApplyPending(ctx, o.DataDir); err != nil {
		return err
	}
	if o.Cluster == nil && o.Embedded() && !o.Test.IgnoreLosses {
		err := binding.DataDir(o.DataDir).CheckEmbedded(ctx)
		if errors.Is(err, binding.ErrOtherDatabase) && datadir.WasMoved(o.DataDir) {
			return fmt.Errorf("the database of %s was moved to external etcd: set --etcd-servers and --etcd-prefix as for the move", o.DataDir)
		} else if err != nil {
			return err
		}
	}
	if o.Embedded() {
		datadir.WarnIfDiskTooSmall(logger, o.DataDir, o.QuotaBytes, datadir.FreeBytes)
	}
	return nil
}

// moveEmbeddedEtcd runs the move if it is asked for, and otherwise refuses the data of an unfinished one.
func (c *Config) moveEmbeddedEtcd(ctx context.Context, external *etcd.External) error {
	o, logger := c.options, progress.Logger(ctx)
	move := backup.Move{DataDir: o.DataDir, Target: external, Prefix: o.Etcd.StorageConfig.Prefix, Progress: func(line string) { logger.Info(line) }}
	if o.MoveEmbeddedEtcd {
		return move.Run(ctx)
	}
	return move.Check(ctx)
}

func (c *Config) applyBackup(ctx context.Context, o options.Backup) {
	if c.dataDir == nil {
		return
	}
	embedded, _ := c.backend.(*etcd.Embedded)
	source := backup.Source{DataDir: c.options.DataDir, Etcd: embedded, RequireCA: c.pki != nil}
	c.tasks = append(c.tasks, source.Serve)
	if o.Dir == "" {
		backup.ExportMetrics(source.DataDir, 0)
		return
	}
	if embedded == nil {
		klog.FromContext(ctx).Error(nil, "Scheduled backups contain only certificates and keys; back up external etcd with etcdctl snapshot save")
	}
	backup.ExportMetrics(source.DataDir, o.Interval)
	c.tasks = append(c.tasks, backup.Schedule{Source: source, Dir: o.Dir, Interval: o.Interval, Retention: o.Retention, Clock: clock.RealClock{}}.Run)
}

// Renumber bumps the revision of a data directory that was restored from a backup, which forces clients to relist. It
// also removes the enrollment and bootstrap tokens, and puts self-renewal and logins on hold. No server may be using
// the directory. See [etcd.Renumber].
func Renumber(ctx context.Context, dataDir string) (revision int64, err error) {
	dir := filepath.Join(dataDir, etcdDir)
	if _, err := os.Stat(dir); err != nil {
		return 0, fmt.Errorf("there is no database in %s: restore the backup first (for an external etcd, use etcdutl snapshot restore --bump-revision)",
			dataDir)
	}
	lock, err := etcd.LockDir(ctx, dataDir)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, lock.Release()) }()
	if err := backup.ApplyPending(ctx, dataDir); err != nil {
		return 0, err
	}
	return backup.MarkRolledBack(ctx, dataDir)
}
