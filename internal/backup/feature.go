// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"time"

	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/progress"
	"github.com/pinnace-io/pinnace/internal/server"
)

// Config holds a server's settings for backups.
type Config struct {
	// Dir, if set, gets an archive of the data directory after each Interval. Retention of them are kept.
	Dir       string
	Interval  time.Duration
	Retention int
	// CronJob, if set, backs up an aggregated server. The metrics describe it.
	CronJob string
	// MoveEmbeddedEtcd moves a standalone server's database to external etcd at startup.
	MoveEmbeddedEtcd bool
}

// Feature makes a server finish restores and moves before it reads its data, and serve and schedule backups afterwards.
func Feature(c Config) server.Feature {
	return server.Feature{
		PrepareDataDir: func(ctx context.Context, s server.Settings) error { return ApplyPending(ctx, s.DataDir) },
		AfterEtcd:      c.awaitData,
		New:            c.newParts,
	}
}

// awaitData returns once external etcd has all of the server's data.
func (c Config) awaitData(ctx context.Context, db server.Database) error {
	external, ok := db.Backend.(*etcd.External)
	if !ok {
		return nil
	}
	if db.Settings.Aggregated != nil {
		// Wait before any key is read from a Secret, because a restore replaces the Secrets too.
		return Database{KV: external.KV(), Prefix: db.Settings.EtcdPrefix(), GroupSuffix: db.Settings.Aggregated.GroupSuffix}.AwaitRestore(ctx)
	}
	logger := progress.Logger(ctx)
	move := Move{DataDir: db.Settings.DataDir, Target: external, Prefix: db.Settings.EtcdPrefix(), Progress: func(line string) { logger.Info(line) }}
	if c.MoveEmbeddedEtcd {
		return move.Run(ctx)
	}
	return move.Check(ctx)
}

func (c Config) newParts(ctx context.Context, core *server.Core) (server.Parts, error) {
	var parts server.Parts
	if c.CronJob != "" {
		cronJobs := core.HostClient.BatchV1().CronJobs(core.Settings.Aggregated.Namespace)
		parts.Tasks = append(parts.Tasks, func(ctx context.Context) { ExportCronJobMetrics(ctx, cronJobs, c.CronJob) })
	}
	if core.Settings.DataDir != "" {
		parts.Tasks = append(parts.Tasks, c.dataDirTasks(ctx, core)...)
	} else if c.Dir != "" {
		server.LogIgnoredFlag(ctx, "--backup-dir")
	}
	return parts, nil
}

func (c Config) dataDirTasks(ctx context.Context, core *server.Core) []server.Task {
	embedded, _ := core.Backend.(*etcd.Embedded)
	source := Source{DataDir: core.Settings.DataDir, Etcd: embedded, RequireCA: core.OwnCA != nil}
	if c.Dir == "" {
		ExportMetrics(source.DataDir, 0)
		return []server.Task{source.Serve}
	}
	if embedded == nil {
		klog.FromContext(ctx).Error(nil, "Scheduled backups contain only certificates and keys; back up external etcd with etcdctl snapshot save")
	}
	ExportMetrics(source.DataDir, c.Interval)
	schedule := Schedule{Source: source, Dir: c.Dir, Interval: c.Interval, Retention: c.Retention, Clock: clock.RealClock{}}
	return []server.Task{source.Serve, schedule.Run}
}
