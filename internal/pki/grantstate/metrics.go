// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grantstate

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"

	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// collector computes the states for each scrape. If a process has several servers, it describes the last one started.
type collector struct {
	metrics.BaseStableCollector
	grants, hold *metrics.Desc
	source       atomic.Pointer[func() (Report, error)]
}

//nolint:gochecknoglobals // the metrics registry is process-wide and rejects duplicates
var registeredCollector = sync.OnceValue(func() *collector {
	c := &collector{
		grants: metrics.NewDesc("pinnace_grants", "Number of tokens, ACME credentials and just refused machines, by state and its reason.",
			[]string{"kind", "state", "reason"}, nil, metrics.ALPHA, ""),
		hold: metrics.NewDesc("pinnace_renewal_hold", "1 while a restore keeps certificates from renewing themselves, otherwise 0.",
			nil, nil, metrics.ALPHA, ""),
	}
	legacyregistry.CustomMustRegister(c)
	return c
})

// ExportMetrics exports the states of the grants until ctx is done.
func (i *Inventory) ExportMetrics(ctx context.Context) {
	source := func() (Report, error) {
		ctx, cancel := context.WithTimeout(ctx, readTimeout)
		defer cancel()
		return i.report(ctx)
	}
	registeredCollector().source.Store(&source)
	<-ctx.Done()
	registeredCollector().source.CompareAndSwap(&source, nil)
}

func (c *collector) DescribeWithStability(descriptions chan<- *metrics.Desc) {
	descriptions <- c.grants
	descriptions <- c.hold
}

func (c *collector) CollectWithStability(samples chan<- metrics.Metric) {
	source := c.source.Load()
	if source == nil {
		return
	}
	report, err := (*source)()
	if err != nil && report.Hold == "" {
		return // other metrics report a failure of etcd
	}
	var held float64
	if report.Hold != "" {
		held = 1
	}
	samples <- metrics.NewLazyConstMetric(c.hold, metrics.GaugeValue, held)
	label := func(kind string) string { return strings.ToLower(strings.ReplaceAll(kind, " ", "_")) }
	// The alert's series exists from the start.
	counts := map[[3]string]float64{{label(string(ACMECredential)), string(pkiv1alpha1.GrantSuspended), CreatorRevoked}: 0}
	for _, g := range report.Grants {
		counts[[3]string{label(g.Kind), string(g.State), g.Reason}]++
	}
	for labels, count := range counts {
		samples <- metrics.NewLazyConstMetric(c.grants, metrics.GaugeValue, count, labels[:]...)
	}
}
