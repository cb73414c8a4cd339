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

	"github.com/pinnace-io/pinnace/pkg/etcd"
)

// quota is a metric beside the library's apiserver_storage_size_bytes: without it nobody can tell how much room is left.
type quota struct {
	metrics.BaseStableCollector
	desc *metrics.Desc
	// ask is Quota of the backend.
	ask atomic.Pointer[func(context.Context) (int64, error)]
}

// shownQuota is what /metrics shows. It's the process's: of several servers the last one to start is seen.
//
//nolint:gochecknoglobals // the registry of metrics is the process's, and takes each name once
var shownQuota = sync.OnceValue(func() *quota {
	q := &quota{desc: metrics.NewDesc("pinnace_storage_quota_bytes", "The size of the storage database file, in bytes, at which etcd refuses writes. "+
		"apiserver_storage_size_bytes is what it has", []string{"storage_cluster_id"}, nil, metrics.ALPHA, "")}
	legacyregistry.CustomMustRegister(q)
	prometheus.Unregister(q) // the library registers it twice, and etcd.Metrics looks there, too
	return q
})

// showEtcd has /metrics show what the embedded etcd tells of itself.
//
//nolint:gochecknoglobals // as above
var showEtcd = sync.OnceFunc(func() { legacyregistry.Registerer().MustRegister(etcd.Metrics{}) })

// DescribeWithStability implements metrics.StableCollector.
func (q *quota) DescribeWithStability(ch chan<- *metrics.Desc) { ch <- q.desc }

// CollectWithStability implements metrics.StableCollector. An etcd that doesn't answer, or doesn't tell, has no sample.
func (q *quota) CollectWithStability(ch chan<- metrics.Metric) {
	ask := q.ask.Load()
	if ask == nil {
		return
	}
	// As long as the library gives the question for the size.
	ctx, cancel := context.WithTimeout(context.Background(), time.Second) //nolint:forbidigo // whoever reads metrics brings no context
	defer cancel()
	if bytes, err := (*ask)(ctx); err == nil && bytes > 0 {
		// The library calls the first etcd so, and we have one.
		ch <- metrics.NewLazyConstMetric(q.desc, metrics.GaugeValue, float64(bytes), "etcd-0")
	}
}
