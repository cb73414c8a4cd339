// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/pinnace-io/pinnace/internal/etcd"
)

// quotaCollector exports the etcd quota, so that free space can be computed from apiserver_storage_size_bytes.
type quotaCollector struct {
	metrics.BaseStableCollector
	desc *metrics.Desc
	// source is the backend's Quota method.
	source atomic.Pointer[func(context.Context) (int64, error)]
}

// registeredQuota returns the process-wide collector. If a process runs several servers, it reports the last server's quota.
//
//nolint:gochecknoglobals // the metrics registry is process-wide and rejects duplicates
var registeredQuota = sync.OnceValue(func() *quotaCollector {
	q := &quotaCollector{desc: metrics.NewDesc("pinnace_storage_quota_bytes", "Database size in bytes at which etcd rejects writes. "+
		"Compare with apiserver_storage_size_bytes.", []string{"storage_cluster_id"}, nil, metrics.ALPHA, "")}
	legacyregistry.CustomMustRegister(q)
	prometheus.Unregister(q) // remove the duplicate in the default registry, which etcd.Metrics exports
	return q
})

// registerEtcdMetrics adds the metrics of embedded etcd to /metrics.
//
//nolint:gochecknoglobals // as above
var registerEtcdMetrics = sync.OnceFunc(func() { legacyregistry.Registerer().MustRegister(etcd.Metrics{}) })

// DescribeWithStability implements metrics.StableCollector.
func (q *quotaCollector) DescribeWithStability(ch chan<- *metrics.Desc) { ch <- q.desc }

// CollectWithStability implements metrics.StableCollector. There is no sample if etcd is unavailable or does not report its
// quota.
func (q *quotaCollector) CollectWithStability(ch chan<- metrics.Metric) {
	source := q.source.Load()
	if source == nil {
		return
	}
	// The same timeout as for apiserver_storage_size_bytes.
	ctx, cancel := context.WithTimeout(context.Background(), time.Second) //nolint:forbidigo // collectors are not given a context
	defer cancel()
	if bytes, err := (*source)(ctx); err == nil && bytes > 0 {
		// The same label value as in apiserver_storage_size_bytes.
		ch <- metrics.NewLazyConstMetric(q.desc, metrics.GaugeValue, float64(bytes), "etcd-0")
	}
}
