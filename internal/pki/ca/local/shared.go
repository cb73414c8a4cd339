// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"context"
	"crypto/hpke"
	"encoding/json"
	"fmt"
	"path"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

const etcdTimeout = 10 * time.Second

// sharedRings exchanges CA key rings between replicas through external etcd. No API resource maps to their etcd keys, so no RBAC
// rule can expose them. The rings are encrypted with a sharing key that is stored only in the data directories.
type sharedRings struct {
	kv             clientv3.KV
	origin, prefix string
	key            atomic.Pointer[sharingKey]
	// privateKey decrypts a new sharing key that another replica sends. It is kept only in memory, so it cannot leak with a copy
	// of the data directory.
	privateKey hpke.PrivateKey
}

// envelope is the format of a key ring in etcd. Until the sharing key is first replaced (while keyring.Ring.SharingEpoch is 0),
// the encrypted Ring is stored without the envelope.
type envelope struct {
	Epoch int    `json:"epoch"`
	Ring  []byte `json:"ring"`
	// Handover holds the current sharing key, encrypted once for each replica that was running when that key was created.
	Handover [][]byte `json:"handover,omitempty"`
}

type sharedRing struct {
	keyring.Ring
	// found is false if etcd has no ring, or if the ring is encrypted with an earlier sharing key, which may have leaked.
	found bool
	// etcdRevision is 0 if the etcd key does not exist.
	etcdRevision int64
	handover     [][]byte
}

// newSharedRings returns a sharedRings that is shared by all replicas with the same ownRing.Origin. ownRing is the key ring of
// the server's own CA.
func newSharedRings(kv clientv3.KV, etcdPrefix string, ownRing keyring.Ring) (_ *sharedRings, err error) {
	s := &sharedRings{kv: kv, origin: ownRing.Origin, prefix: path.Join("/", etcdPrefix, "keyrings.pinnace.dev", ownRing.Origin)}
	s.key.Store(&sharingKey{ownRing.SharingEpoch, ownRing.SharingKey})
	s.privateKey, err = handoverKEM().GenerateKey()
	return s, err
}

// useKeyOf switches to the sharing key in ownRing (the key ring of the server's own CA), unless a newer key is in use.
func (s *sharedRings) useKeyOf(ownRing keyring.Ring) {
	if ownRing.Origin == s.origin && ownRing.SharingEpoch >= s.key.Load().epoch {
		s.key.Store(&sharingKey{ownRing.SharingEpoch, ownRing.SharingKey})
	}
}

func (s *sharedRings) get(ctx context.Context, authority string) (sharedRing, error) {
	stored, revision, err := s.readEnvelope(ctx, authority)
	if err == nil && stored.Epoch > s.key.Load().epoch {
		err = s.receiveKey(ctx)
	}
	key := s.key.Load()
	if err != nil || revision == 0 || stored.Epoch < key.epoch {
		return sharedRing{etcdRevision: revision}, err
	}
	content, err := key.open(stored.Ring, authority)
	if err != nil && stored.Epoch > 0 {
		return sharedRing{}, errKeyMissed
	}
	remote := sharedRing{found: true, etcdRevision: revision, handover: stored.Handover}
	if err == nil {
		remote.Ring, err = keyring.Unmarshal(content)
	}
	if err != nil {
		return sharedRing{}, fmt.Errorf("%s in etcd is invalid: %w; delete it to share the CA again from a data directory", path.Join(s.prefix, authority), err)
	}
	return remote, nil
}

// put writes a key ring to etcd. It returns keyring.ErrConflict if the value in etcd no longer has previous.etcdRevision.
func (s *sharedRings) put(ctx context.Context, authority string, ring keyring.Ring, previous sharedRing) (err error) {
	key := s.key.Load()
	stored := envelope{Epoch: key.epoch, Handover: previous.handover}
	if ring.PreviousSharingKey != nil {
		if stored.Handover, err = s.handOver(ctx, ring); err != nil {
			return err
		}
		ring.PreviousSharingKey = nil
	}
	content, err := ring.Marshal()
	if err != nil {
		return err
	}
	if stored.Ring, err = key.seal(content, authority); err != nil {
		return err
	}
	value := stored.Ring
	if stored.Epoch > 0 {
		if value, err = json.Marshal(stored); err != nil {
			return err
		}
	}
	return s.write(ctx, authority, value, previous.etcdRevision)
}

func (s *sharedRings) readEnvelope(ctx context.Context, authority string) (stored envelope, revision int64, _ error) {
	value, revision, err := s.read(ctx, authority)
	if json.Unmarshal(value, &stored) != nil {
		stored = envelope{Ring: value}
	}
	return stored, revision, err
}

// read returns a value and its etcd revision, which is 0 if there is none.
func (s *sharedRings) read(ctx context.Context, name string) ([]byte, int64, error) {
	ctx, cancel := context.WithTimeout(ctx, etcdTimeout)
	defer cancel()
	key := path.Join(s.prefix, name)
	response, err := s.kv.Get(ctx, key)
	if err != nil {
		return nil, 0, fmt.Errorf("reading %s from etcd: %w", key, err)
	}
	if len(response.Kvs) == 0 {
		return nil, 0, nil
	}
	return response.Kvs[0].Value, response.Kvs[0].ModRevision, nil
}

// write stores a value in etcd. It returns keyring.ErrConflict if the existing value does not have the given revision.
func (s *sharedRings) write(ctx context.Context, name string, value []byte, revision int64) error {
	ctx, cancel := context.WithTimeout(ctx, etcdTimeout)
	defer cancel()
	key := path.Join(s.prefix, name)
	response, err := s.kv.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(key), "=", revision)).Then(clientv3.OpPut(key, string(value))).Commit()
	if err != nil {
		return fmt.Errorf("writing %s to etcd: %w", key, err)
	}
	if !response.Succeeded {
		return keyring.ErrConflict
	}
	return nil
}
