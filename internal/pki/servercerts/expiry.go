// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servercerts

import (
	"crypto/x509"
	"sync"

	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"
)

// ExpiryGauge is the expiration metric, labeled by kind of certificate.
type ExpiryGauge struct{ *metrics.GaugeVec }

// RegisteredExpiryGauge returns the metric that /metrics serves. It is global: if one process runs several servers, the last update
// wins.
func RegisteredExpiryGauge() ExpiryGauge { return registered() }

//nolint:gochecknoglobals // the metrics registry is global and takes each name once
var registered = sync.OnceValue(func() ExpiryGauge {
	gauge := NewExpiryGauge()
	legacyregistry.MustRegister(gauge)
	return gauge
})

// NewExpiryGauge returns an unregistered metric.
func NewExpiryGauge() ExpiryGauge {
	return ExpiryGauge{metrics.NewGaugeVec(&metrics.GaugeOpts{
		Namespace: "pinnace",
		Subsystem: "serving_certificate",
		Name:      "expiration_timestamp_seconds",
		Help: "Expiration time, in Unix seconds, of the serving certificate (kind=serving) and its CA (kind=ca). " +
			"kind=admin is the admin client certificate in standalone mode. " +
			"kind=next-ca exists for a few hours during CA rotation; if it persists, the caBundle of an APIService cannot be updated",
		StabilityLevel: metrics.ALPHA,
	}, []string{"kind"})}
}

// Set records a certificate's expiration time under the given value of the "kind" label. A nil certificate removes the series.
func (g ExpiryGauge) Set(kind string, certificate *x509.Certificate) {
	if certificate == nil {
		g.DeleteLabelValues(kind)
		return
	}
	g.WithLabelValues(kind).Set(float64(certificate.NotAfter.Unix()))
}
