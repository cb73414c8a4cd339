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

// endpointTimeout keeps a scrape well below Prometheus's default timeout of 10 seconds.
const endpointTimeout = 2 * time.Second

// endpointCollector checks the members of external etcd at each scrape. The health checks pass as long as etcd has a quorum, so
// they do not show a lost member.
type endpointCollector struct {
	metrics.BaseStableCollector
	desc *metrics.Desc
	// external is nil with embedded etcd.
	external atomic.Pointer[etcd.External]
}

// registeredEndpoints returns the process-wide collector. If a process runs several servers, it reports on the last one.
//
//nolint:gochecknoglobals // the metrics registry is process-wide and rejects duplicates
var registeredEndpoints = sync.OnceValue(func() *endpointCollector {
	c := &endpointCollector{desc: metrics.NewDesc("pinnace_etcd_endpoint_up",
		"1 if an endpoint in --etcd-servers is a voting member that responds and has a leader, otherwise 0.",
		[]string{"server"}, nil, metrics.ALPHA, "")}
	legacyregistry.CustomMustRegister(c)
	prometheus.Unregister(c) // remove the duplicate in the default registry, which etcd.Metrics gathers
	return c
})

// DescribeWithStability implements metrics.StableCollector.
func (c *endpointCollector) DescribeWithStability(ch chan<- *metrics.Desc) { ch <- c.desc }

// CollectWithStability implements metrics.StableCollector.
func (c *endpointCollector) CollectWithStability(ch chan<- metrics.Metric) {
	external := c.external.Load()
	if external == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), endpointTimeout) //nolint:forbidigo // collectors are not given a context
	defer cancel()
	// The label is not called "endpoint", because the Prometheus Operator gives every target a label of that name.
	for server, up := range external.EndpointsUp(ctx) {
		var value float64
		if up {
			value = 1
		}
		ch <- metrics.NewLazyConstMetric(c.desc, metrics.GaugeValue, value, server)
	}
}
