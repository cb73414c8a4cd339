// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podsigner

import (
	"sync"

	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"
)

const (
	resultIssued = "issued"
	resultDenied = "denied"
	resultError  = "error"
)

//nolint:gochecknoglobals // the metrics registry is global and takes each name once
var attempts = sync.OnceValue(func() *metrics.CounterVec {
	counter := metrics.NewCounterVec(&metrics.CounterOpts{
		Namespace: "pinnace", Name: "pod_certificate_attempts_total", StabilityLevel: metrics.ALPHA,
		Help: "Number of issued and denied PodCertificateRequests, and of errors that are retried, by signer and result",
	}, []string{"signer", "result"})
	legacyregistry.MustRegister(counter)
	return counter
})

// initMetrics sets a signer's counters to zero, so that Prometheus sees the first error as an increase.
func initMetrics(signer string) {
	for _, result := range []string{resultIssued, resultDenied, resultError} {
		attempts().WithLabelValues(signer, result)
	}
}

func countAttempt(signer, result string) { attempts().WithLabelValues(signer, result).Inc() }
