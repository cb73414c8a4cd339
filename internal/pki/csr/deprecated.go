// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package csr

import (
	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/pki/signing"
)

// Tell emits an Event about a CSR.
//
// Deprecated: Use Eventf.
func (e *Events) Tell(csr *certificatesv1.CertificateSigningRequest, eventType, reason, format string, args ...any) {
	e.Eventf(csr, eventType, reason, format, args...)
}

// Shown returns the metrics that /metrics serves.
//
// Deprecated: Use GlobalMetrics.
func Shown() *Metrics { return GlobalMetrics() }

// Expect initializes each signer's metric series to zero.
//
// Deprecated: Use InitSigners.
func (m *Metrics) Expect(signers *signing.Signers) { m.InitSigners(signers) }

// Show sets the source of the CSR and CA gauges.
//
// Deprecated: Use SetSource.
func (m *Metrics) Show(requests cache.SharedInformer, signers func() *signing.Signers) (stop func()) {
	return m.SetSource(requests, signers)
}

// WithoutManagers is an informer transform that drops managedFields.
//
// Deprecated: Use StripManagedFields.
func WithoutManagers(object any) (any, error) { return StripManagedFields(object) }
