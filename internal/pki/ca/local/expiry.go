// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"context"
	"crypto/x509"
	"fmt"
	"net/http"
	"time"

	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/client-go/util/cert"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/printable"
)

type servingCert struct {
	dynamiccertificates.CertKeyContentProvider
	now func() time.Time
}

// ExportServingExpiry keeps the expiry metric of a serving certificate up to date.
func ExportServingExpiry(provider dynamiccertificates.CertKeyContentProvider) {
	current := servingCert{CertKeyContentProvider: provider}
	current.Enqueue()
	provider.AddListener(current)
}

// Monitor watches the serving certificate in use and returns a readiness check for it. Call Monitor before Run.
//
// The check fails only after the certificate expires, when clients reject the server anyway. The expiry metric and the log give
// earlier warnings. Do not use the check for liveness, because a restart would not help.
func (m *Manager) Monitor(provider dynamiccertificates.CertKeyContentProvider, now func() time.Time) healthz.HealthChecker {
	ExportServingExpiry(provider)
	m.serving = servingCert{CertKeyContentProvider: provider, now: now}
	provider.AddListener(m)
	return healthz.NamedCheck("serving-certificate", m.serving.check)
}

func (s servingCert) leaf() (*x509.Certificate, error) {
	content, _ := s.CurrentCertKeyContent()
	chain, err := cert.ParseCertsPEM(content)
	if err != nil {
		return nil, err
	}
	return chain[0], nil
}

// Enqueue implements dynamiccertificates.Listener.
func (s servingCert) Enqueue() {
	// The provider has already validated the certificate.
	leaf, _ := s.leaf()
	servercerts.RegisteredExpiryGauge().Set("serving", leaf)
}

func (s servingCert) check(*http.Request) error {
	leaf, err := s.leaf()
	if err != nil {
		return err
	}
	if s.now().After(leaf.NotAfter) {
		return fmt.Errorf("the serving certificate expired at %s", printable.Time(leaf.NotAfter))
	}
	return nil
}

// reportExpiry updates the expiry metrics and logs certificates in the last tenth of their lifetime. Renewal happens
// much earlier, so only the CA, a user-provided certificate, or a certificate whose renewal keeps failing is logged.
func (m *Manager) reportExpiry(ctx context.Context) {
	m.mu.Lock()
	defer m.mu.Unlock()
	ca, admin := m.bundle.CA.Certificate, m.bundle.Admin.Certificate
	servercerts.RegisteredExpiryGauge().Set("ca", ca)
	servercerts.RegisteredExpiryGauge().Set("admin", admin)
	serving, err := m.serving.leaf()
	if err != nil {
		serving = m.bundle.Serving.Certificate
	}
	now := m.serving.now()
	for kind, certificate := range map[string]*x509.Certificate{"serving": serving, "ca": ca, "admin": admin} {
		if lifetime := certificate.NotAfter.Sub(certificate.NotBefore); certificate.NotAfter.Sub(now) < lifetime/10 {
			klog.FromContext(ctx).Error(nil, "A certificate is about to expire", "kind", kind, "notAfter", certificate.NotAfter)
		}
	}
}
