// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

// Metrics collects embedded etcd's own metrics (etcd_disk_*, etcd_server_* and others). They are process-wide: etcd
// registers them with prometheus.DefaultRegisterer whether or not it is started.
type Metrics struct{}

// Describe implements prometheus.Collector. It sends nothing, which makes this an unchecked collector.
func (Metrics) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (Metrics) Collect(ch chan<- prometheus.Metric) {
	families, _ := prometheus.DefaultGatherer.Gather() // on error, the other metrics are still returned
	for _, family := range families {
		if !strings.HasPrefix(family.GetName(), "etcd_") {
			continue
		}
		desc := prometheus.NewDesc(family.GetName(), family.GetHelp(), nil, nil)
		for _, metric := range family.GetMetric() {
			ch <- gatheredMetric{desc, metric}
		}
	}
}

type gatheredMetric struct {
	desc   *prometheus.Desc
	metric *dto.Metric
}

// Desc implements prometheus.Metric.
func (g gatheredMetric) Desc() *prometheus.Desc { return g.desc }

// Write implements prometheus.Metric.
func (g gatheredMetric) Write(out *dto.Metric) error {
	out.Label, out.TimestampMs = g.metric.Label, g.metric.TimestampMs
	out.Gauge, out.Counter, out.Untyped = g.metric.Gauge, g.metric.Counter, g.metric.Untyped
	out.Summary, out.Histogram = g.metric.Summary, g.metric.Histogram
	return nil
}
