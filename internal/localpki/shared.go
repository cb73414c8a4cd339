// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package localpki

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"fmt"
	"path"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/pinnace-io/pinnace/internal/keyring"
)

const etcdTimeout = 10 * time.Second

// sharedRings exchanges rings between replicas through external etcd. No API resource has these keys, so no RBAC rule
// can expose them, and they are encrypted with a key that only the data directories have.
type sharedRings struct {
	kv     clientv3.KV
	prefix string
	aead   cipher.AEAD
}

// newSharedRings shares rings with the replicas whose own CA has the same origin.
func newSharedRings(kv clientv3.KV, etcdPrefix string, own keyring.Ring) (*sharedRings, error) {
	block, err := aes.NewCipher(own.SharingKey)
	if err != nil {
		return nil, fmt.Errorf("sharingKey in %s: %w", keyring.StateName, err)
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	return &sharedRings{kv: kv, prefix: path.Join("/", etcdPrefix, "keyrings.pinnace.dev", own.Origin), aead: aead}, err
}

// get returns a ring and its etcd revision, which is 0 if there is none.
func (s *sharedRings) get(ctx context.Context, authority string) (keyring.Ring, int64, error) {
	ctx, cancel := context.WithTimeout(ctx, etcdTimeout)
	defer cancel()
	key := path.Join(s.prefix, authority)
	response, err := s.kv.Get(ctx, key)
	if err != nil {
		return keyring.Ring{}, 0, fmt.Errorf("reading %s from etcd: %w", key, err)
	}
	if len(response.Kvs) == 0 {
		return keyring.Ring{}, 0, nil
	}
	var ring keyring.Ring
	content, err := s.aead.Open(nil, nil, response.Kvs[0].Value, []byte(authority))
	if err == nil {
		ring, err = keyring.Unmarshal(content)
	}
	if err != nil {
		return keyring.Ring{}, 0, fmt.Errorf("%s in etcd is invalid: %w; delete it to share the CA again from a data directory", key, err)
	}
	return ring, response.Kvs[0].ModRevision, nil
}

// put returns keyring.ErrConflict unless the stored ring still has the given etcd revision.
func (s *sharedRings) put(ctx context.Context, authority string, ring keyring.Ring, revision int64) error {
	content, err := ring.Marshal()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, etcdTimeout)
	defer cancel()
	key, value := path.Join(s.prefix, authority), s.aead.Seal(nil, nil, content, []byte(authority))
	response, err := s.kv.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(key), "=", revision)).Then(clientv3.OpPut(key, string(value))).Commit()
	if err != nil {
		return fmt.Errorf("writing %s to etcd: %w", key, err)
	}
	if !response.Succeeded {
		return keyring.ErrConflict
	}
	return nil
}
