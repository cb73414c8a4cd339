// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"context"
	"crypto/x509"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// revokedSuffix is the suffix of a marker file that exists while a revoked admin or serving key pair is being removed. Without
// the marker, a crash could leave the revoked key behind, and that key would get a new certificate.
const revokedSuffix = ".revoked"

// Revocations is the current set of revocations.
type Revocations interface {
	IsRevoked(certificate *x509.Certificate) bool
	// Changed returns a channel that is closed by the next change.
	Changed() <-chan struct{}
}

// ReplaceRevokedAdmin replaces the admin key, certificate and kubeconfig whenever the admin certificate is revoked,
// until ctx is done. It does the same for the generated serving certificate.
func (m *Manager) ReplaceRevokedAdmin(ctx context.Context, revocations Revocations) {
	for {
		changed := revocations.Changed()
		var retry <-chan time.Time
		if err := m.replaceRevoked(ctx, revocations); err != nil && ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "Failed to replace a revoked admin or serving certificate; will retry")
			m.Enqueue() // make Run rewrite the kubeconfig now, in case only the kubeconfig write failed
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

func (m *Manager) replaceRevoked(ctx context.Context, revocations Revocations) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	var revoked bool
	for leaf, certificate := range map[string]*x509.Certificate{"admin": m.bundle.Admin.Certificate, "serving": m.bundle.Serving.Certificate} {
		if !revocations.IsRevoked(certificate) {
			continue
		}
		revoked = true
		klog.FromContext(ctx).Error(nil, "A certificate of the server is revoked; replacing it and its key", "certificate", leaf, "kubeconfig", m.kubeconfig)
		if err := atomicfile.Write(filepath.Join(m.config.Dir, leaf+revokedSuffix), nil, datadir.FileMode); err != nil {
			return err
		}
	}
	if !revoked {
		return nil
	}
	return m.renewLocked(ctx)
}

// RenewAdminAfterRestore replaces the admin key, certificate and kubeconfig, unless they are from after the restore with that ID.
// After a failure, Run tries again.
func (m *Manager) RenewAdminAfterRestore(ctx context.Context, restoreID string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.config.RestoreID == restoreID {
		return nil
	}
	m.config.RestoreID = restoreID
	err := m.renewLocked(ctx)
	if err != nil {
		m.Enqueue()
	}
	return err
}

func (m *Manager) removeRevoked() error {
	for _, leaf := range []string{"admin", "serving"} {
		base := filepath.Join(m.config.Dir, leaf)
		if !datadir.Exists(base + revokedSuffix) {
			continue
		}
		for _, suffix := range []string{".crt", ".key", revokedSuffix} {
			if err := os.Remove(base + suffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
			if err := datadir.Sync(m.config.Dir); err != nil {
				return err
			}
		}
	}
	return nil
}
