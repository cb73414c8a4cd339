// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package local keeps the certificates in the data directory and the admin kubeconfig up to date, and reports
// certificate expiry.
package local

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/apiserver/configfiles"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
)

const (
	// renewPeriod is the interval between renewal checks. Certificates are renewed months before they expire.
	renewPeriod = 12 * time.Hour
	renewRetry  = time.Minute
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
	// Etcd, if set, is an external etcd through which replicas share their CAs. The CAs are stored under EtcdPrefix.
	Etcd       clientv3.KV
	EtcdPrefix string
}

// Manager rotates the serving and admin certificates.
type Manager struct {
	config      servercerts.Config
	servingFile string
	etcd        clientv3.KV
	etcdPrefix  string
	rings       *ringStore
	// ring is the key ring of the server's own CA. The ring and bundle fields are updated together, after clientCA has loaded the
	// new keys.
	ring atomic.Pointer[keyring.Ring]
	// confirmedAt is when this replica last verified that etcd has no newer key ring.
	confirmedAt atomic.Pointer[time.Time]
	// replacedAt is when this process last stopped trusting replaced keys.
	replacedAt atomic.Pointer[time.Time]
	// outdated is true while a newer key ring may have been stored but not yet loaded.
	outdated atomic.Bool
	// clientCA, if set, is reloaded before the kubeconfig gets a certificate that was signed by a new CA key.
	clientCA configfiles.ReloadableCA
	// serving is the serving certificate that was passed to Monitor. The changed channel is signaled when it is reloaded.
	serving servingCert
	changed chan struct{}

	mu     sync.Mutex
	bundle *servercerts.Bundle
	// kubeconfig and url are the arguments of the last WriteKubeconfig call.
	kubeconfig, url string
	// kubeconfigCerts holds the certificates last written to the kubeconfig: the admin certificate, and all trusted certificates
	// except the Active CA.
	kubeconfigCerts [][]byte
}

// New loads the certificates in c.Dir and generates those that are missing.
func New(ctx context.Context, c Config) (*Manager, error) {
	config := servercerts.Config{Dir: c.Dir, IPs: []net.IP{c.BindAddress}, Clock: clock.RealClock{}}
	for _, name := range c.ServingNames {
		if ip := net.ParseIP(name); ip != nil {
			config.IPs = append(config.IPs, ip)
		} else {
			config.Names = append(config.Names, name)
		}
	}
	m := &Manager{
		config: config, servingFile: c.ServingCertFile, etcd: c.Etcd, etcdPrefix: c.EtcdPrefix, rings: newRingStore(c.Dir), changed: make(chan struct{}, 1),
	}
	m.confirmedAt.Store(new(time.Now()))
	bundle, ring, err := m.ensure(ctx)
	if err != nil {
		return nil, err
	}
	m.bundle = bundle
	m.ring.Store(ring)
	return m, nil
}

// ClientCA returns the keys of the server's own CA as a client CA. Call it once, before Run.
func (m *Manager) ClientCA(ctx context.Context) (_ dynamiccertificates.CAContentProvider, err error) {
	m.clientCA, err = configfiles.OwnCA(ctx, m.bundle.CAFile, m.bundle.CAKeyFile)
	return m.clientCA, err
}

// Bundle returns the current certificates.
func (m *Manager) Bundle() *servercerts.Bundle {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.bundle
}

// WriteKubeconfig writes an admin kubeconfig for the server at url. Run keeps the file up to date.
func (m *Manager) WriteKubeconfig(path, url string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.kubeconfig, m.url, m.kubeconfigCerts = path, url, nil
	return m.updateKubeconfig()
}

// updateKubeconfig rewrites the kubeconfig if one of its certificates has changed. The caller holds mu.
func (m *Manager) updateKubeconfig() error {
	certificates := [][]byte{m.bundle.Admin.CertPEM}
	for _, key := range m.Ring().Keys {
		if key.Phase != keyring.Active {
			certificates = append(certificates, userfile.EncodeCertificates(key.Root()))
		}
	}
	if m.servingFile != "" {
		// The local CA did not sign this certificate, so clients must trust it directly.
		certificate, err := userfile.ReadCertificatesPEM(m.servingFile)
		if err != nil {
			return fmt.Errorf("--tls-cert-file: %w", err)
		}
		certificates = append(certificates, certificate)
	}
	if m.kubeconfig == "" || slices.EqualFunc(certificates, m.kubeconfigCerts, bytes.Equal) {
		return nil
	}
	if err := m.bundle.WriteKubeconfig(m.kubeconfig, m.url, certificates[1:]...); err != nil {
		return err
	}
	m.kubeconfigCerts = certificates
	return nil
}

// Enqueue implements dynamiccertificates.Listener.
func (m *Manager) Enqueue() {
	select {
	case m.changed <- struct{}{}:
	default: // a check is already pending
	}
}

// Run renews certificates until ctx is done.
func (m *Manager) Run(ctx context.Context) {
	ticker := time.NewTicker(renewPeriod)
	defer ticker.Stop()
	if m.etcd != nil {
		var wg sync.WaitGroup
		defer wg.Wait()
		wg.Go(func() { m.syncWithReplicas(ctx) })
	}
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

func (m *Manager) renew(ctx context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.renewLocked(ctx)
}

func (m *Manager) renewLocked(ctx context.Context) (err error) {
	defer func() {
		if err == nil {
			m.outdated.Store(false)
		}
	}()
	bundle, ring, err := m.ensure(ctx)
	if err != nil {
		return err
	}
	if m.clientCA != nil {
		if err := m.clientCA.Reload(ctx); err != nil {
			return err
		}
	}
	if ring.Replacement != m.Ring().Replacement {
		m.replacedAt.Store(new(time.Now()))
	}
	old := m.bundle
	m.bundle = bundle
	m.ring.Store(ring)
	logger := klog.FromContext(ctx)
	if !bytes.Equal(old.Serving.CertPEM, bundle.Serving.CertPEM) {
		logger.Info("Renewed the serving certificate", "file", bundle.ServingCertFile, "notAfter", bundle.Serving.Certificate.NotAfter)
		// Reload now: clients may no longer trust the previous issuer, and the file watcher can take seconds to react.
		if provider, ok := m.serving.CertKeyContentProvider.(interface{ Reload(context.Context) error }); ok && m.servingFile == "" {
			if err := provider.Reload(ctx); err != nil {
				return err
			}
		}
	}
	if !bytes.Equal(old.Admin.CertPEM, bundle.Admin.CertPEM) {
		logger.Info("Renewed the admin certificate", "kubeconfig", m.kubeconfig, "notAfter", bundle.Admin.Certificate.NotAfter)
	}
	return m.updateKubeconfig()
}
