// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	"crypto/x509"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

// otherSigners is the metric label value for all unconfigured signers. Clients can choose any signer name, so using the name as
// the label value would make the cardinality unbounded.
const otherSigners = "other"

// reasonRetried is the "reason" label value for signing failures that will be retried.
const reasonRetried = "Error"

// Metrics holds the metrics of the approving, signing and cleaning controllers.
type Metrics struct {
	approved, failures, removed, reloads *metrics.CounterVec
	duration, lifetime                   *metrics.HistogramVec
	latest                               *metrics.GaugeVec
	stateCollector                       *stateCollector

	// lock guards latestExpiry, which maps each signer to the latest notAfter of the certificates that it has issued.
	lock         sync.Mutex
	latestExpiry map[string]time.Time
}

// GlobalMetrics returns the metrics that /metrics serves. They are process-wide: with several servers in one process,
// the CSR and CA gauges describe the last one that started.
func GlobalMetrics() *Metrics { return globalMetrics() }

//nolint:gochecknoglobals // the metrics registry is global and rejects duplicate names
var globalMetrics = sync.OnceValue(func() *Metrics {
	m := NewMetrics()
	legacyregistry.MustRegister(m.registerables()...)
	legacyregistry.CustomMustRegister(m.stateCollector)
	// CustomMustRegister also adds the collector to Prometheus's default registry. Remove it there, because etcd.Metrics gathers
	// that registry, so each scrape would run the collector twice.
	prometheus.Unregister(m.stateCollector)
	return m
})

// NewMetrics returns unregistered metrics, for tests.
func NewMetrics() *Metrics {
	const namespace = "pinnace"
	counter := func(name, help string, labels ...string) *metrics.CounterVec {
		return metrics.NewCounterVec(&metrics.CounterOpts{Namespace: namespace, Name: name, Help: help, StabilityLevel: metrics.ALPHA}, labels)
	}
	histogram := func(name, help string, buckets []float64) *metrics.HistogramVec {
		opts := &metrics.HistogramOpts{Namespace: namespace, Name: name, Help: help, Buckets: buckets, StabilityLevel: metrics.ALPHA}
		return metrics.NewHistogramVec(opts, []string{"signer"})
	}
	const hour = 3600
	return &Metrics{
		approved: counter("certificate_requests_approved_total", "Number of auto-approved CertificateSigningRequests, by signer and rule", "signer", "rule"),
		failures: counter("certificate_signing_failures_total", "Number of refused CertificateSigningRequests (with the reason of the Failed condition) "+
			"and of failed attempts that are retried (reason=Error), by signer", "signer", "reason"),
		removed: counter("certificate_requests_removed_total", "Number of CertificateSigningRequests deleted because of their age, "+
			"an expired certificate (reason=expired) or the count limit (reason=limit)", "reason"),
		reloads: counter("signers_config_reloads_total", "Number of reloads of the signers configuration, by status (success or failure)", "status"),
		duration: histogram("certificate_issue_duration_seconds", "Time from approval to issuance in seconds, by signer",
			metrics.ExponentialBuckets(0.001, 2, 16)),
		lifetime: histogram("issued_certificate_lifetime_seconds", "Remaining lifetime of certificates at issuance in seconds, by signer",
			[]float64{hour, 6 * hour, 24 * hour, 7 * 24 * hour, 30 * 24 * hour, 90 * 24 * hour, 365 * 24 * hour, 3650 * 24 * hour}),
		latest: metrics.NewGaugeVec(&metrics.GaugeOpts{
			Namespace: namespace, Name: "issued_certificate_latest_expiration_timestamp_seconds",
			Help:           "Latest expiry of the certificates issued since startup, in seconds since the epoch, by signer",
			StabilityLevel: metrics.ALPHA,
		}, []string{"signer"}),
		stateCollector: newStateCollector(),
		latestExpiry:   map[string]time.Time{},
	}
}

func (m *Metrics) registerables() []metrics.Registerable {
	return []metrics.Registerable{m.approved, m.failures, m.removed, m.reloads, m.duration, m.lifetime, m.latest}
}

// InitSigners initializes each signer's metric series to zero. Otherwise a series would start at 1, and the PromQL rate()
// function would miss the first failure.
func (m *Metrics) InitSigners(signers *signing.Signers) {
	for signer := range signers.All() {
		m.duration.WithLabelValues(signer.Name())
		for _, reason := range []string{signing.RefusalReason, reasonRetried} {
			m.failures.WithLabelValues(signer.Name(), reason)
		}
	}
}

// Approved records that an approval rule approved a CSR.
func (m *Metrics) Approved(signer *signing.Signer, rule string) {
	m.approved.WithLabelValues(signer.Name(), rule).Inc()
}

// Issued records an issued certificate, and how long its CSR waited.
func (m *Metrics) Issued(signer *signing.Signer, certificate *x509.Certificate, waited time.Duration) {
	m.duration.WithLabelValues(signer.Name()).Observe(waited.Seconds())
	m.lifetime.WithLabelValues(signer.Name()).Observe(time.Until(certificate.NotAfter).Seconds())
	m.lock.Lock()
	defer m.lock.Unlock()
	if certificate.NotAfter.After(m.latestExpiry[signer.Name()]) {
		m.latestExpiry[signer.Name()] = certificate.NotAfter
		m.latest.WithLabelValues(signer.Name()).Set(float64(certificate.NotAfter.Unix()))
	}
}

// Failed records that the signer refused to sign a CSR, or failed to sign it.
func (m *Metrics) Failed(signer *signing.Signer, err error) {
	reason := reasonRetried
	if refusal, ok := errors.AsType[*signing.Refusal](err); ok {
		reason = refusal.Reason
	}
	m.failures.WithLabelValues(signer.Name(), reason).Inc()
}

// Removed records the deletion of a CSR. The reason becomes a metric label, so it must come from a small, fixed set.
func (m *Metrics) Removed(reason string) { m.removed.WithLabelValues(reason).Inc() }

// Reloaded records a reload of the signers configuration. A nil err means that the reload succeeded.
func (m *Metrics) Reloaded(err error) {
	status := "success"
	if err != nil {
		status = "failure"
	}
	m.reloads.WithLabelValues(status).Inc()
}

// SetSource sets the data sources of the gauges: the informer for the CSR gauges, and the signers for the CA expiry gauge. The
// gauges are reported until the returned function is called.
func (m *Metrics) SetSource(requests cache.SharedInformer, signers func() *signing.Signers) (stop func()) {
	source := &source{requests: requests, signers: signers}
	m.stateCollector.source.Store(source)
	return func() { m.stateCollector.source.CompareAndSwap(source, nil) }
}

// SetNativeSource adds the host cluster's CSRs to the CSR gauges, until the returned function is called. Only the CSRs of signers
// with nativeRequests are counted.
func (m *Metrics) SetNativeSource(requests cache.SharedInformer) (stop func()) {
	source := &source{requests: requests}
	m.stateCollector.native.Store(source)
	return func() { m.stateCollector.native.CompareAndSwap(source, nil) }
}

type source struct {
	requests cache.SharedInformer
	signers  func() *signing.Signers
}

type stateCollector struct {
	metrics.BaseStableCollector
	requests, age, authorities, suspended *metrics.Desc
	source, native                        atomic.Pointer[source]
}

func newStateCollector() *stateCollector {
	desc := func(name, help string, labels ...string) *metrics.Desc {
		return metrics.NewDesc("pinnace_"+name, help, labels, nil, metrics.ALPHA, "")
	}
	return &stateCollector{
		requests: desc("certificate_requests", "CertificateSigningRequests by signer and state: pending, denied, failed, unissued (approved, and without a certificate), issued",
			"signer", "state"),
		age: desc("certificate_requests_oldest_age_seconds", "Seconds that the oldest pending or unissued CertificateSigningRequest has been waiting, by signer; "+
			"0 if there is none",
			"signer", "state"),
		authorities: desc("certificate_authority_expiration_timestamp_seconds", "Earliest expiry in the chain of a signing CA, in seconds since the epoch", "authority"),
		suspended:   desc("certificate_authority_suspended", "1 if a CA signs nothing because its key or its database is lost, otherwise 0", "authority"),
	}
}

func (c *stateCollector) DescribeWithStability(ch chan<- *metrics.Desc) {
	ch <- c.requests
	ch <- c.age
	ch <- c.authorities
	ch <- c.suspended
}

// group identifies one series of the CSR gauges.
type group struct {
	signer string
	state  State
}

func (c *stateCollector) CollectWithStability(ch chan<- metrics.Metric) {
	source := c.source.Load()
	if source == nil {
		return
	}
	signers := source.signers()
	for _, authority := range signers.Authorities() {
		if authority.Suspended {
			ch <- metrics.NewLazyConstMetric(c.suspended, metrics.GaugeValue, 1, authority.Name)
			continue
		}
		ch <- metrics.NewLazyConstMetric(c.suspended, metrics.GaugeValue, 0, authority.Name)
		ch <- metrics.NewLazyConstMetric(c.authorities, metrics.GaugeValue, float64(authority.NotAfter.Unix()), authority.Name)
	}
	count, oldest := map[group]int{}, map[group]time.Time{}
	// Report 0 instead of omitting a series, because dashboards would keep showing its last value.
	names := []string{otherSigners}
	for signer := range signers.All() {
		names = append(names, signer.Name())
	}
	for _, name := range names {
		for _, state := range []State{Pending, Denied, Failed, Unissued, Issued} {
			count[group{name, state}] = 0
		}
	}
	objects := source.requests.GetStore().List()
	if native := c.native.Load(); native != nil {
		for _, object := range native.requests.GetStore().List() {
			if csr, ok := object.(*certificatesv1.CertificateSigningRequest); ok && signers.FindNative(csr.Spec.SignerName) != nil {
				objects = append(objects, csr)
			}
		}
	}
	for _, object := range objects {
		csr, ok := object.(*certificatesv1.CertificateSigningRequest)
		if !ok {
			continue
		}
		state, since := StateOf(csr)
		in := group{signer: otherSigners, state: state}
		if signer := signers.Find(csr.Spec.SignerName); signer != nil {
			in.signer = signer.Name()
		}
		count[in]++
		if first, found := oldest[in]; !found || since.Before(first) {
			oldest[in] = since
		}
	}
	for in, number := range count {
		ch <- metrics.NewLazyConstMetric(c.requests, metrics.GaugeValue, float64(number), in.signer, string(in.state))
		if in.state == Pending || in.state == Unissued {
			age := 0.0
			if number > 0 {
				age = max(0, time.Since(oldest[in]).Seconds())
			}
			ch <- metrics.NewLazyConstMetric(c.age, metrics.GaugeValue, age, in.signer, string(in.state))
		}
	}
}
