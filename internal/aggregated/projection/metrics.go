// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package projection

import (
	"sync"

	"k8s.io/client-go/tools/cache"
	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"
)

//nolint:gochecknoglobals // the registry is process-wide
var problemGauge = sync.OnceValue(func() *metrics.GaugeVec {
	gauge := metrics.NewGaugeVec(&metrics.GaugeOpts{
		Name:           "pinnace_daemonset_projection_problems",
		Help:           "Number of sources that are not projected, and of copies without a source. Only the leader reports them.",
		StabilityLevel: metrics.ALPHA,
	}, []string{"namespace", "reason"})
	legacyregistry.MustRegister(gauge)
	return gauge
})

// problemCounts holds the problems that one leader has added to the gauge. The zero value has none.
type problemCounts struct {
	mu      sync.Mutex
	reasons map[cache.ObjectName]string
}

// set replaces the problem of a DaemonSet. reasonSynced means that it has none.
func (p *problemCounts) set(name cache.ObjectName, reason string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	// Add first, because a scrape that saw 0 in between would reset an alert.
	if reason != reasonSynced {
		problemGauge().WithLabelValues(name.Namespace, reason).Inc()
	}
	if previous, found := p.reasons[name]; found {
		problemGauge().WithLabelValues(name.Namespace, previous).Dec()
	}
	if reason == reasonSynced {
		delete(p.reasons, name)
		return
	}
	if p.reasons == nil {
		p.reasons = map[cache.ObjectName]string{}
	}
	p.reasons[name] = reason
}

func (p *problemCounts) has(name cache.ObjectName) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.reasons[name] != ""
}

// reset is called once the workers have stopped, because the next leader reports the same problems.
func (p *problemCounts) reset() {
	for name := range p.reasons {
		p.set(name, reasonSynced)
	}
}
