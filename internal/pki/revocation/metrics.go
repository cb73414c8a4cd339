// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"sync"
	"sync/atomic"

	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"
)

// metricsSource holds the mirror that the metrics describe. If a process has several servers, it is the last one started.
//
//nolint:gochecknoglobals // the metrics registry is process-wide and rejects duplicates
var metricsSource = sync.OnceValue(func() *atomic.Pointer[Mirror] {
	var source atomic.Pointer[Mirror]
	gauge := func(name, help string, value func(*Mirror) int) {
		legacyregistry.RawMustRegister(metrics.NewGaugeFunc(&metrics.GaugeOpts{Name: name, Help: help, StabilityLevel: metrics.ALPHA}, func() float64 {
			if m := source.Load(); m != nil {
				return float64(value(m))
			}
			return 0
		}))
	}
	gauge("pinnace_revocations_current", "1 if this replica can show that its certificate revocations are current, otherwise 0.", func(m *Mirror) int {
		if m.Check() != nil {
			return 0
		}
		return 1
	})
	gauge("pinnace_revocations_unreadable", "Number of stored CertificateRevocations that cannot be decoded.", func(m *Mirror) int { return len(m.unreadable()) })
	return &source
})

func exportMetrics(m *Mirror) (stop func()) {
	metricsSource().Store(m)
	return func() { metricsSource().CompareAndSwap(m, nil) }
}
