// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"errors"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// stampPath returns the path of an empty file whose modification time is the time of the last backup. The time is kept in a file
// so that it survives restarts, and so that the backup command can update it after the archive is stored.
func stampPath(dataDir string) string { return filepath.Join(runDir(dataDir), "last-backup") }

// RecordSuccess records that dataDir has just been backed up.
func RecordSuccess(dataDir string) error {
	if err := os.MkdirAll(runDir(dataDir), datadir.DirMode); err != nil {
		return err
	}
	// Replace the file instead of updating it, because root may own the existing file.
	temp, err := os.CreateTemp(runDir(dataDir), tempPrefix)
	if err != nil {
		return err
	}
	return errors.Join(temp.Close(), os.Rename(temp.Name(), stampPath(dataDir)))
}

// ExportMetrics exports the backup metrics of dataDir. Pass an interval of 0 if no backups are scheduled. If a process runs
// several servers, only the last call takes effect.
func ExportMetrics(dataDir string, interval time.Duration) {
	exportStatus(func() status {
		out := status{interval: interval}
		if info, err := os.Stat(stampPath(dataDir)); err == nil {
			out.lastSuccess = info.ModTime().Unix()
		}
		return out
	})
}

// status has the values of the metrics. Times are in seconds since the epoch.
type status struct {
	lastSuccess int64
	interval    time.Duration
	// cronJobCreated is nil unless a CronJob makes the backups.
	cronJobCreated *int64
}

func exportStatus(read func() status) { registeredCollector().read.Store(&read) }

type collector struct {
	metrics.BaseStableCollector
	lastSuccess, interval, cronJobCreated *metrics.Desc
	read                                  atomic.Pointer[func() status]
}

//nolint:gochecknoglobals // the metrics registry is process-wide and rejects duplicates
var registeredCollector = sync.OnceValue(func() *collector {
	c := &collector{
		lastSuccess: metrics.NewDesc("pinnace_backup_last_success_timestamp_seconds",
			"Unix time of the last successful manual or scheduled backup, or 0 if there has been none.", nil, nil, metrics.ALPHA, ""),
		interval: metrics.NewDesc("pinnace_backup_interval_seconds",
			"Time between scheduled backups, or 0 if there is no schedule.", nil, nil, metrics.ALPHA, ""),
		cronJobCreated: metrics.NewDesc("pinnace_backup_cronjob_created_timestamp_seconds",
			"Unix time at which the CronJob in --backup-cronjob was created, or 0 if it cannot be read.", nil, nil, metrics.ALPHA, ""),
	}
	legacyregistry.CustomMustRegister(c)
	prometheus.Unregister(c) // it was also added to the default registry, which etcd.Metrics gathers
	return c
})

// DescribeWithStability implements metrics.StableCollector.
func (c *collector) DescribeWithStability(ch chan<- *metrics.Desc) {
	ch <- c.lastSuccess
	ch <- c.interval
	ch <- c.cronJobCreated
}

// CollectWithStability implements metrics.StableCollector.
func (c *collector) CollectWithStability(ch chan<- metrics.Metric) {
	read := c.read.Load()
	if read == nil {
		return
	}
	current := (*read)()
	ch <- metrics.NewLazyConstMetric(c.lastSuccess, metrics.GaugeValue, float64(current.lastSuccess))
	ch <- metrics.NewLazyConstMetric(c.interval, metrics.GaugeValue, current.interval.Seconds())
	if created := current.cronJobCreated; created != nil {
		ch <- metrics.NewLazyConstMetric(c.cronJobCreated, metrics.GaugeValue, float64(*created))
	}
}
