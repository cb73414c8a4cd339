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
	registeredCollector().server.Store(&monitoredServer{dataDir, interval})
}

type monitoredServer struct {
	dataDir  string
	interval time.Duration
}

type collector struct {
	metrics.BaseStableCollector
	lastSuccess, interval *metrics.Desc
	server                atomic.Pointer[monitoredServer]
}

//nolint:gochecknoglobals // the metrics registry is process-wide and rejects duplicates
var registeredCollector = sync.OnceValue(func() *collector {
	c := &collector{
		lastSuccess: metrics.NewDesc("pinnace_backup_last_success_timestamp_seconds",
			"Unix time of the last successful manual or scheduled backup, or 0 if there has been none.", nil, nil, metrics.ALPHA, ""),
		interval: metrics.NewDesc("pinnace_backup_interval_seconds",
			"Time between scheduled backups, or 0 if there is no schedule.", nil, nil, metrics.ALPHA, ""),
	}
	legacyregistry.CustomMustRegister(c)
	prometheus.Unregister(c) // it was also added to the default registry, which etcd.Metrics gathers
	return c
})

// DescribeWithStability implements metrics.StableCollector.
func (c *collector) DescribeWithStability(ch chan<- *metrics.Desc) {
	ch <- c.lastSuccess
	ch <- c.interval
}

// CollectWithStability implements metrics.StableCollector.
func (c *collector) CollectWithStability(ch chan<- metrics.Metric) {
	server := c.server.Load()
	if server == nil {
		return
	}
	var last int64
	if info, err := os.Stat(stampPath(server.dataDir)); err == nil {
		last = info.ModTime().Unix()
	}
	ch <- metrics.NewLazyConstMetric(c.lastSuccess, metrics.GaugeValue, float64(last))
	ch <- metrics.NewLazyConstMetric(c.interval, metrics.GaugeValue, server.interval.Seconds())
}
