// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package localpki

import (
	"context"
	"crypto/x509"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/atomicfile"
	"github.com/pinnace-io/pinnace/internal/datadir"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// revokedMarker exists while the administrator's key and certificate are being removed. If a crash left only the key,
// it would be certified again.
const revokedMarker = "admin.revoked"

// Revocations is the current set of revocations.
type Revocations interface {
	// Lookup returns the revocation of a certificate, or nil.
	Lookup(certificate *x509.Certificate) *pkiv1alpha1.CertificateRevocation
	// Changed returns a channel that is closed by the next change.
	Changed() <-chan struct{}
}

// ReplaceRevokedAdmin gives the administrator a new key, certificate and kubeconfig whenever the certificate is revoked,
// until ctx is done.
func (m *Manager) ReplaceRevokedAdmin(ctx context.Context, revocations Revocations) {
	for {
		changed := revocations.Changed()
		var retry <-chan time.Time
		if err := m.replaceAdminIfRevoked(ctx, revocations); err != nil && ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "Failed to replace the revoked admin certificate; will retry")
			m.Enqueue() // in case only the kubeconfig is missing
			retry = time.After(renewRetry)
		}
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-retry:
		}
	}
}

func (m *Manager) replaceAdminIfRevoked(ctx context.Context, revocations Revocations) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if revocations.Lookup(m.bundle.Admin.Certificate) == nil {
		return nil
	}
	klog.FromContext(ctx).Error(nil, "The admin certificate is revoked; writing a new key and kubeconfig", "kubeconfig", m.kubeconfig)
	if err := atomicfile.Write(filepath.Join(m.config.Dir, revokedMarker), nil, datadir.FileMode); err != nil {
		return err
	}
	return m.renewLocked(ctx)
}

func (m *Manager) removeRevokedAdmin() error {
	if !datadir.Exists(filepath.Join(m.config.Dir, revokedMarker)) {
		return nil
	}
	for _, name := range []string{"admin.crt", "admin.key", revokedMarker} {
		if err := os.Remove(filepath.Join(m.config.Dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err := datadir.Sync(m.config.Dir); err != nil {
			return err
		}
	}
	return nil
}
