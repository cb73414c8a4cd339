// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"sync"
	"time"

	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

// AuthoritiesDir is the subdirectory of Config.Dir that holds the generated CAs of signers.
const AuthoritiesDir = "authorities"

// ringStore stores rings in the data directory and, with external etcd, synchronizes them with the other replicas. The
// higher revision wins, so restoring etcd or one data directory from an older backup does not undo a rotation.
type ringStore struct {
	root string
	// shared is nil with embedded etcd.
	shared *sharedRings

	// mu serializes the methods, and guards the maps.
	mu sync.Mutex
	// generating holds the names of the CAs whose key is being generated because ringStore.prepare found no existing key.
	generating map[string]bool
	// unrelated holds the names of the CAs for which etcd has a different key, so that the mismatch is logged once.
	unrelated map[string]bool
}

func newRingStore(root string) *ringStore {
	return &ringStore{root: root, generating: map[string]bool{}, unrelated: map[string]bool{}}
}

func (s *ringStore) dir(authority string) keyring.Dir {
	if authority == keyring.OwnAuthority {
		return keyring.Dir(s.root)
	}
	return keyring.Dir(filepath.Join(s.root, AuthoritiesDir, authority))
}

// prepare brings a CA's directory up to date. Call it before internal/pki/servercerts reads or generates the CA in that directory.
func (s *ringStore) prepare(ctx context.Context, authority string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	dir := s.dir(authority)
	if _, _, err := dir.Load(ctx); err != nil || dir.HasKey() {
		return err
	}
	// If etcd has the CA, copy it from there. Otherwise a replica that lost its key would generate a new CA instead of using the
	// one that the other replicas have.
	if s.shared != nil {
		remote, err := s.shared.get(ctx, authority)
		if err != nil {
			return err
		}
		if remote.found {
			klog.FromContext(ctx).Info("Loading a CA from the replicas that share this etcd", "authority", authority)
			return dir.Save(ctx, remote.Ring)
		}
	}
	s.generating[authority] = true
	return nil
}

// load returns the current key ring of an existing CA. It may update the CA's files.
func (s *ringStore) load(ctx context.Context, authority string) (keyring.Ring, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	dir := s.dir(authority)
	ring, found, err := dir.Load(ctx)
	if err == nil && !found {
		err = fmt.Errorf("%s %w", dir, keyring.ErrUnusableFiles)
	}
	if err != nil {
		return keyring.Ring{}, err
	}
	if s.generating[authority] {
		if err := dir.SaveState(ring); err != nil {
			return keyring.Ring{}, err
		}
	}
	if s.shared != nil {
		if ring, err = s.exchange(ctx, authority, ring); err != nil {
			return keyring.Ring{}, err
		}
		if ring.PreviousSharingKey != nil {
			// The new sharing key is now in etcd and must not be sent again. Set RemovedAt to the current time, because the other
			// replicas could not learn of the removed keys until now.
			ring.PreviousSharingKey, ring.RemovedAt = nil, time.Now()
			if err := dir.Save(ctx, ring); err != nil {
				return keyring.Ring{}, err
			}
		}
	}
	delete(s.generating, authority)
	return ring, nil
}

// exchange compares the local key ring with the one in etcd, overwrites the older with the newer, and returns the newer.
func (s *ringStore) exchange(ctx context.Context, authority string, local keyring.Ring) (keyring.Ring, error) {
	if authority == keyring.OwnAuthority {
		s.shared.useKeyOf(local)
	}
	for {
		remote, err := s.shared.get(ctx, authority)
		if err != nil {
			return keyring.Ring{}, err
		}
		switch {
		case !remote.found, local.Supersedes(remote.Ring):
			if err := s.shared.put(ctx, authority, local, remote); !errors.Is(err, keyring.ErrConflict) {
				return local, err
			}
			continue
		case remote.Supersedes(local):
			return remote.Ring, s.dir(authority).Save(ctx, remote.Ring)
		case s.generating[authority]: // the new local key has signed nothing, so use the key from etcd instead
			return remote.Ring, s.dir(authority).Save(ctx, remote.Ring)
		case remote.Active().ID() == local.Active().ID():
		case !s.unrelated[authority]:
			s.unrelated[authority] = true
			klog.FromContext(ctx).Error(nil, "etcd has a different key for this CA. To use that one, move the directory away and restart. "+
				"To use this one, for example because the other has leaked, stop all replicas, copy the directory to each, and delete the etcd key",
				"authority", authority, "directory", s.dir(authority), "etcdKey", path.Join(s.shared.prefix, authority))
		}
		return local, nil
	}
}

// update stores a new revision of a key ring. It writes to etcd first, so that the server can load the ring from etcd after a
// crash. A ring with a new sharing key is an exception, because a restarted server could not decrypt it. Such a ring is written
// only to the data directory, and ringStore.load later copies it to etcd.
func (s *ringStore) update(ctx context.Context, authority string, next keyring.Ring) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	follows := func(stored keyring.Ring) bool { return stored.Revision == next.Revision-1 && next.Supersedes(stored) }
	local, found, err := s.dir(authority).Load(ctx)
	if err != nil {
		return err
	}
	if !found || !follows(local) {
		return fmt.Errorf("the files in %s have changed since they were loaded; restart the server if you changed them", s.dir(authority))
	}
	if s.shared != nil {
		remote, err := s.shared.get(ctx, authority)
		if err != nil {
			return err
		}
		if remote.found && !follows(remote.Ring) {
			return keyring.ErrConflict
		}
		if authority == keyring.OwnAuthority && next.SharingEpoch > local.SharingEpoch {
			next.PreviousSharingKey = local.SharingKey
		} else if err := s.shared.put(ctx, authority, next, remote); err != nil {
			return err
		}
	}
	return s.dir(authority).Save(ctx, next)
}

// needsSync reports whether another replica has changed a ring, or etcd has lost it.
func (s *ringStore) needsSync(ctx context.Context, authority string, loaded keyring.Ring) (bool, error) {
	if s.shared == nil {
		return false, nil
	}
	remote, err := s.shared.get(ctx, authority)
	return err == nil && remote.differsFrom(loaded), err
}

func (r sharedRing) differsFrom(loaded keyring.Ring) bool {
	return !r.found || r.Supersedes(loaded) || loaded.Supersedes(r.Ring)
}
