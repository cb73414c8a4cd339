// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package localpki

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/atomicfile"
	"github.com/pinnace-io/pinnace/internal/datadir"
	"github.com/pinnace-io/pinnace/internal/keyring"
	"github.com/pinnace-io/pinnace/internal/userfile"
	"github.com/pinnace-io/pinnace/pkg/apis/signers"
	"github.com/pinnace-io/pinnace/pkg/pki"
)

// syncPeriod is how often a replica with external etcd looks for CA changes.
const syncPeriod = 2 * time.Second

// Ring returns the keys of the server's own CA.
func (m *Manager) Ring() keyring.Ring { return *m.ring.Load() }

// ensure brings the CA up to date, and then the certificates that it issues. The caller holds mu.
func (m *Manager) ensure(ctx context.Context) (*pki.Bundle, error) {
	if err := m.rings.prepare(ctx, signers.OwnAuthority); err != nil {
		return nil, err
	}
	if err := m.removeRevokedAdmin(); err != nil {
		return nil, err
	}
	ring, found, err := m.rings.dir(signers.OwnAuthority).Load(ctx)
	if err != nil {
		return nil, err
	}
	if !found {
		// This generates the CA, or explains what is wrong with its files.
		if _, err := pki.EnsureContext(ctx, m.config); err != nil {
			return nil, err
		}
		if ring, _, err = m.rings.dir(signers.OwnAuthority).Load(ctx); err != nil {
			return nil, err
		}
	}
	if m.etcd != nil && m.rings.shared == nil {
		if m.rings.shared, err = newSharedRings(m.etcd, m.etcdPrefix, ring); err != nil {
			return nil, err
		}
	}
	if ring, err = m.loadUnexpired(ctx); err != nil {
		return nil, err
	}
	bundle, err := pki.EnsureContext(ctx, m.config)
	if err == nil {
		m.ring.Store(&ring)
	}
	return bundle, err
}

// loadUnexpired replaces a generated CA that expired while no server could rotate it. Its certificates have all expired
// too, so an overlap would help no one.
func (m *Manager) loadUnexpired(ctx context.Context) (keyring.Ring, error) {
	for {
		now := m.config.Clock.Now()
		ring, err := m.rings.load(ctx, signers.OwnAuthority)
		if err != nil || !ring.IsGenerated(signers.OwnAuthority) || now.Before(ring.Active().NotAfter()) {
			return ring, err
		}
		var next keyring.Ring
		if _, staged := ring.Pending(); staged {
			next, err = ring.Switched(now), m.archive(ctx, ring.Active())
		} else {
			next, err = ring.Staged(signers.OwnAuthority, now)
		}
		if err == nil {
			err = m.rings.update(ctx, signers.OwnAuthority, next)
		}
		if err != nil && !errors.Is(err, keyring.ErrConflict) {
			return keyring.Ring{}, fmt.Errorf("replacing the expired CA: %w", err)
		}
	}
}

// archive keeps an expired key, because the cause may be a wrong clock.
func (m *Manager) archive(ctx context.Context, key keyring.Key) error {
	private, err := key.PrivateKeyPEM()
	if err != nil {
		return err
	}
	file := filepath.Join(m.config.Dir, "expired-ca-"+key.ID()+".pem")
	klog.FromContext(ctx).Error(nil, "Replacing the server's expired CA; clients need the new ca.crt and new certificates", "expired", key.NotAfter(), "copy", file)
	return atomicfile.Write(file, append(userfile.EncodeCertificates(key.Chain...), private...), datadir.FileMode)
}

// syncOwn loads a change that another replica has made to the server's own CA.
func (m *Manager) syncOwn(ctx context.Context) error {
	behind, err := m.rings.isBehind(ctx, signers.OwnAuthority, m.Ring())
	if behind {
		if err = m.renew(ctx); err != nil {
			m.Enqueue() // Run logs the error
		}
	}
	return err
}
