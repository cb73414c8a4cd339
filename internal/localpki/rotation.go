// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package localpki keeps the certificates in the data directory and the admin kubeconfig up to date, and reports
// certificate expiry.
package localpki

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/userfile"
	"github.com/pinnace-io/pinnace/pkg/pki"
)

const (
	// renewPeriod is the interval between renewal checks. Certificates are renewed months before they expire.
	renewPeriod = 12 * time.Hour
	// renewRetry is the delay after a failed renewal.
	renewRetry = time.Minute
)

// Config configures a Manager.
type Config struct {
	// Dir holds the CA, the serving certificate and the admin certificate.
	Dir string
	// BindAddress and ServingNames (DNS names or IP addresses) are added to the generated serving certificate.
	BindAddress  net.IP
	ServingNames []string
	// ServingCertFile is a user-provided serving certificate, if any. The kubeconfig trusts it in addition to the CA.
	ServingCertFile string
}

// Manager rotates the serving and admin certificates.
type Manager struct {
	config      pki.Config
	servingFile string
	// serving is set by Monitor. changed is signaled when it is reloaded.
	serving servingCert
	changed chan struct{}

	mu     sync.Mutex
	bundle *pki.Bundle
	// kubeconfig and url are the arguments of the last WriteKubeconfig call.
	kubeconfig, url string
	// written holds the certificates in the kubeconfig: the admin's and, if set, the content of servingFile.
	written [][]byte
}

// New loads the certificates in c.Dir and generates those that are missing.
func New(ctx context.Context, c Config) (*Manager, error) {
	config := pki.Config{Dir: c.Dir, IPs: []net.IP{c.BindAddress}}
	for _, name := range c.ServingNames {
		if ip := net.ParseIP(name); ip != nil {
			config.IPs = append(config.IPs, ip)
		} else {
			config.Names = append(config.Names, name)
		}
	}
	bundle, err := pki.EnsureContext(ctx, config)
	if err != nil {
		return nil, err
	}
	return &Manager{config: config, servingFile: c.ServingCertFile, changed: make(chan struct{}, 1), bundle: bundle}, nil
}

// Bundle returns the current certificates.
func (m *Manager) Bundle() *pki.Bundle {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.bundle
}

// WriteKubeconfig writes an admin kubeconfig for the server at url. Run keeps the file up to date.
func (m *Manager) WriteKubeconfig(path, url string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.kubeconfig, m.url, m.written = path, url, nil
	return m.updateKubeconfig()
}

// updateKubeconfig rewrites the kubeconfig if one of its certificates has changed. The caller holds mu.
func (m *Manager) updateKubeconfig() error {
	certificates := [][]byte{m.bundle.Admin.CertPEM}
	if m.servingFile != "" {
		// The local CA did not sign this certificate, so clients must trust it directly.
		certificate, err := userfile.ReadCertificatesPEM(m.servingFile)
		if err != nil {
			return fmt.Errorf("--tls-cert-file: %w", err)
		}
		certificates = append(certificates, certificate)
	}
	if m.kubeconfig == "" || slices.EqualFunc(certificates, m.written, bytes.Equal) {
		return nil
	}
	if err := m.bundle.WriteKubeconfig(m.kubeconfig, m.url, certificates[1:]...); err != nil {
		return err
	}
	m.written = certificates
	return nil
}

// Enqueue implements dynamiccertificates.Listener.
func (m *Manager) Enqueue() {
	select {
	case m.changed <- struct{}{}:
	default: // a check is already pending
	}
}

// Run renews certificates until ctx is done. k8s.io/apiserver reloads the serving certificate from disk by itself.
func (m *Manager) Run(ctx context.Context) {
	ticker := time.NewTicker(renewPeriod)
	defer ticker.Stop()
	var retry <-chan time.Time
	for {
		m.reportExpiry(ctx)
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		case <-m.changed:
		case <-retry:
		}
		retry = nil
		if err := m.renew(ctx); err != nil {
			klog.FromContext(ctx).Error(err, "Failed to renew certificates; will retry", "after", renewRetry)
			retry = time.After(renewRetry)
		}
	}
}

// renew replaces certificates that are close to expiry and updates the kubeconfig.
func (m *Manager) renew(ctx context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	bundle, err := pki.EnsureContext(ctx, m.config)
	if err != nil {
		return err
	}
	old := m.bundle
	m.bundle = bundle
	logger := klog.FromContext(ctx)
	if !bytes.Equal(old.Serving.CertPEM, bundle.Serving.CertPEM) {
		logger.Info("Renewed the serving certificate", "file", bundle.ServingCertFile, "notAfter", bundle.Serving.Certificate.NotAfter)
	}
	if !bytes.Equal(old.Admin.CertPEM, bundle.Admin.CertPEM) {
		logger.Info("Renewed the admin certificate", "kubeconfig", m.kubeconfig, "notAfter", bundle.Admin.Certificate.NotAfter)
	}
	return m.updateKubeconfig()
}
