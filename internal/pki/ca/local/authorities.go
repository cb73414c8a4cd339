// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
)

// Authorities gives the signers access to the CAs in the data directory. It is not safe for concurrent use.
type Authorities struct {
	manager *Manager
	// The loaded map holds the key rings in use, including that of the server's own CA. The staged map holds the key rings for a
	// new signer configuration, which may still be rejected.
	loaded, staged map[string]keyring.Ring
}

// Authorities returns a new Authorities. Callers must not share the result, because it is not safe for concurrent use.
func (m *Manager) Authorities() *Authorities {
	return &Authorities{manager: m, staged: map[string]keyring.Ring{}}
}

// Own returns the key with which the server's own CA signs.
func (a *Authorities) Own() servercerts.KeyPair {
	a.manager.mu.Lock()
	defer a.manager.mu.Unlock()
	a.staged[keyring.OwnAuthority] = a.manager.Ring()
	return a.manager.bundle.CA
}

// Prepare completes an interrupted update of a CA's files, and copies the CA from etcd if only other replicas have it.
func (a *Authorities) Prepare(ctx context.Context, authority string) error {
	return a.manager.rings.prepare(ctx, authority)
}

// Ring loads the key ring of a CA whose files already exist.
func (a *Authorities) Ring(ctx context.Context, authority string) (keyring.Ring, error) {
	ring, err := a.manager.rings.load(ctx, authority)
	a.staged[authority] = ring
	return ring, err
}

// Find loads the key ring of a CA if this replica or etcd has one.
func (a *Authorities) Find(ctx context.Context, authority string) (_ keyring.Ring, found bool, _ error) {
	if err := a.Prepare(ctx, authority); err != nil || !a.manager.rings.dir(authority).HasKey() {
		return keyring.Ring{}, false, err
	}
	// Ring would share such a key with the other replicas, before the caller has checked that the loss was accepted.
	if ring, _, err := a.manager.rings.dir(authority).Load(ctx); err == nil && ring.Overwritten != "" {
		return ring, true, nil
	}
	ring, err := a.Ring(ctx, authority)
	return ring, err == nil, err
}

// Create stores the key ring of a CA that Find has not found. The next Find shares it, or prefers another replica's.
func (a *Authorities) Create(ctx context.Context, authority string, ring keyring.Ring) error {
	return a.manager.rings.dir(authority).Save(ctx, ring)
}

// Commit records the staged key rings of the named CAs and of the server's own CA as the ones in use.
func (a *Authorities) Commit(_ context.Context, authorities []string) {
	a.loaded = map[string]keyring.Ring{keyring.OwnAuthority: a.staged[keyring.OwnAuthority]}
	for _, authority := range authorities {
		a.loaded[authority] = a.staged[authority]
	}
}

// Sync reports whether any key ring in use is outdated and must be reloaded.
func (a *Authorities) Sync(ctx context.Context) (changed bool, _ error) {
	errs := []error{a.manager.syncOwn(ctx)}
	for authority, loaded := range a.loaded {
		if authority == keyring.OwnAuthority {
			changed = changed || a.manager.Ring().Revision != loaded.Revision
			continue
		}
		differs, err := a.manager.rings.needsSync(ctx, authority, loaded)
		changed, errs = changed || differs, append(errs, err)
	}
	return changed, errors.Join(errs...)
}

// Update stores a new revision of a key ring. For the server's own CA, it also reissues the certificates that depend on the CA.
func (a *Authorities) Update(ctx context.Context, authority string, ring keyring.Ring) error {
	if authority != keyring.OwnAuthority {
		return a.manager.rings.update(ctx, authority, ring)
	}
	a.manager.mu.Lock()
	err := a.manager.rings.update(ctx, authority, ring)
	a.manager.outdated.Store(true)
	a.manager.mu.Unlock()
	return errors.Join(err, a.manager.renew(ctx))
}

// AdminExpiry returns when the administrator's certificate expires.
func (a *Authorities) AdminExpiry() time.Time { return a.manager.Bundle().Admin.Certificate.NotAfter }

// Stored returns the names of the signers' CAs that have a key in the data directory. It is safe for concurrent use.
func (a *Authorities) Stored() (names []string, _ error) {
	entries, err := os.ReadDir(filepath.Join(a.manager.config.Dir, AuthoritiesDir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, entry := range entries {
		if a.manager.rings.dir(entry.Name()).HasKey() {
			names = append(names, entry.Name())
		}
	}
	return names, err
}
