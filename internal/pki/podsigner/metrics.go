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

	stateWaiting = "waiting"
	stateDenied  = "denied"

	// otherSigners is the label of all signers that are not configured, because a pod can name any.
	otherSigners = "other"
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

//nolint:gochecknoglobals // the metrics registry is global and takes each name once
var lacking = sync.OnceValue(func() *metrics.GaugeVec {
	gauge := metrics.NewGaugeVec(&metrics.GaugeOpts{
		Namespace: "pinnace", Name: "pods_without_certificate", StabilityLevel: metrics.ALPHA,
		Help: "Number of pods that have waited 30 seconds for a certificate or its renewal, or were denied one, by signer and state",
	}, []string{"signer", "state"})
	legacyregistry.MustRegister(gauge)
	return gauge
})

// initMetrics sets a signer's counters to zero, so that Prometheus sees the first error as an increase.
func initMetrics(signer string) {
	for _, result := range []string{resultIssued, resultDenied, resultError} {
		attempts().WithLabelValues(signer, result)
	}
}

func countAttempt(signer, result string) { attempts().WithLabelValues(signer, result).Inc() }

func countError(signers []string) {
	for _, signer := range signers {
		countAttempt(signer, resultError)
	}
}
