// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
)

const (
	syncPeriod = time.Second
	// syncTimeout limits one etcd read. It leaves time to retry within keyring.MaxStaleness if an etcd member stops responding.
	syncTimeout = 2 * time.Second
)

// Ring returns the keys of the server's own CA.
func (m *Manager) Ring() keyring.Ring { return *m.ring.Load() }

// Replacement returns the Replacement of the server's own CA. A request that arrived before loadedAt may have been
// authenticated by a discarded key.
func (m *Manager) Replacement() (id string, loadedAt time.Time) {
	id = m.Ring().Replacement // read first, because it is written last
	return id, ptr.Deref(m.replacedAt.Load(), time.Time{})
}

// ensure updates the CA and then the certificates that the CA issues. The caller holds mu.
func (m *Manager) ensure(ctx context.Context) (*servercerts.Bundle, *keyring.Ring, error) {
	if err := m.rings.prepare(ctx, keyring.OwnAuthority); err != nil {
		return nil, nil, err
	}
	if err := m.removeRevoked(); err != nil {
		return nil, nil, err
	}
	ring, found, err := m.rings.dir(keyring.OwnAuthority).Load(ctx)
	if err != nil {
		return nil, nil, err
	}
	if !found {
		// Ensure generates the CA, or reports what is wrong with its files.
		if _, err := servercerts.Ensure(ctx, m.config); err != nil {
			return nil, nil, err
		}
		if ring, _, err = m.rings.dir(keyring.OwnAuthority).Load(ctx); err != nil {
			return nil, nil, err
		}
	}
	if m.etcd != nil && m.rings.shared == nil {
		if m.rings.shared, err = newSharedRings(m.etcd, m.etcdPrefix, ring); err != nil {
			return nil, nil, err
		}
		_ = m.rings.shared.register(ctx) // start even if etcd is out of space; syncWithReplicas retries the registration
	}
	if ring, err = m.loadUnexpired(ctx); err != nil {
		return nil, nil, err
	}
	bundle, err := servercerts.Ensure(ctx, m.config)
	return bundle, &ring, err
}

// loadUnexpired loads the server's own CA. If it is a generated CA that expired while no server was running, it is
// replaced immediately: all its certificates have expired too, so no overlap period is needed.
func (m *Manager) loadUnexpired(ctx context.Context) (keyring.Ring, error) {
	for {
		now := m.config.Clock.Now()
		ring, err := m.rings.load(ctx, keyring.OwnAuthority)
		if err != nil || !ring.IsGenerated(keyring.OwnAuthority) || now.Before(ring.Active().NotAfter()) {
			return ring, err
		}
		var next keyring.Ring
		if _, staged := ring.Pending(); staged {
			next, err = ring.Switched(now), m.archive(ctx, ring.Active())
		} else {
			next, err = ring.Staged(keyring.OwnAuthority, now)
		}
		if err == nil {
			err = m.rings.update(ctx, keyring.OwnAuthority, next)
		}
		if err != nil && !errors.Is(err, keyring.ErrConflict) {
			return keyring.Ring{}, fmt.Errorf("replacing the expired CA: %w", err)
		}
	}
}

// archive saves a copy of an expired key, in case it only appears expired because the clock is wrong.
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
func (m *Manager) syncOwn(ctx context.Context) (err error) {
	if m.etcd != nil {
		began := time.Now()
		readCtx, cancel := context.WithTimeout(ctx, syncTimeout)
		defer cancel()
		remote, err := m.rings.shared.get(readCtx, keyring.OwnAuthority)
		if err != nil {
			return err
		}
		defer func() {
			if !remote.Supersedes(m.Ring()) {
				m.confirmedAt.Store(&began)
			}
		}()
		if remote.differsFrom(m.Ring()) {
			m.outdated.Store(true)
		}
	}
	if m.outdated.Load() {
		if err = m.renew(ctx); err != nil {
			m.Enqueue() // Run logs the error
		}
	}
	return err
}

// syncWithReplicas polls etcd for changes to the server's own CA until ctx is done.
func (m *Manager) syncWithReplicas(ctx context.Context) {
	var logged bool
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		// The health checks report an unavailable etcd, and renew logs other failures.
		switch err := m.syncOwn(ctx); {
		case errors.Is(err, errKeyMissed):
			m.confirmedAt.Store(&time.Time{})
			if !logged {
				klog.FromContext(ctx).Error(err, "Rejecting all client certificates")
			}
			logged = true
		case err == nil:
			ctx, cancel := context.WithTimeout(ctx, syncTimeout)
			defer cancel()
			_ = m.rings.shared.register(ctx) // the next poll retries a failed registration
		}
	}, syncPeriod)
}

// KeysConfirmedAt returns when this replica last verified that it trusts no key that another replica has removed from the
// server's own CA. If that time is older than keyring.MaxStaleness, the replica must not authenticate clients with that CA.
func (m *Manager) KeysConfirmedAt() time.Time {
	if m.etcd == nil {
		return time.Now()
	}
	return *m.confirmedAt.Load()
}
