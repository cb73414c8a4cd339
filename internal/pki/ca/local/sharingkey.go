// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package local

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/hpke"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

const (
	// replicasName is the etcd key that lists the public keys of replicas. No authority can have this name.
	replicasName = "_replicas"
	// maxReplicas is the maximum length of the replica list, which gains an entry at each startup. A running replica
	// whose entry is evicted registers again.
	maxReplicas = 64
	// handoverLabel is the AEAD additional data for a sharing key, so that it cannot be mistaken for an encrypted ring.
	handoverLabel = "_handover"
)

// errKeyMissed means that the CA was replaced while this replica was stopped. The new keys cannot be sent to it safely,
// because anyone with a leaked copy of its data directory could decrypt them too.
var errKeyMissed = errors.New(`the server's CA was replaced by "pinnace ca replace", and this replica does not have the new keys; ` +
	"copy ca.crt, ca.key and rotation.json in pki/ from a replica that does, and restart this one")

type sharingKey struct {
	epoch  int
	secret []byte
}

func (k sharingKey) aead() (cipher.AEAD, error) {
	block, err := aes.NewCipher(k.secret)
	if err != nil {
		return nil, fmt.Errorf("sharingKey in %s: %w", keyring.StateName, err)
	}
	return cipher.NewGCMWithRandomNonce(block)
}

func (k sharingKey) seal(content []byte, label string) ([]byte, error) {
	aead, err := k.aead()
	if err != nil {
		return nil, err
	}
	return aead.Seal(nil, nil, content, []byte(label)), nil
}

func (k sharingKey) open(sealed []byte, label string) ([]byte, error) {
	aead, err := k.aead()
	if err != nil {
		return nil, err
	}
	return aead.Open(nil, nil, sealed, []byte(label))
}

func handoverKEM() hpke.KEM { return hpke.DHKEM(ecdh.P256()) }

func (s *sharedRings) replicas(ctx context.Context) (publicKeys [][]byte, revision int64, _ error) {
	value, revision, err := s.read(ctx, replicasName)
	_ = json.Unmarshal(value, &publicKeys) // register replaces an invalid list
	return publicKeys, revision, err
}

// register adds this process's public key to the replica list in etcd, so that it receives the next sharing key.
func (s *sharedRings) register(ctx context.Context) error {
	for own := s.privateKey.PublicKey().Bytes(); ; {
		keys, revision, err := s.replicas(ctx)
		if err != nil || slices.ContainsFunc(keys, func(key []byte) bool { return bytes.Equal(key, own) }) {
			return err
		}
		value, err := json.Marshal(append(keys[max(0, len(keys)+1-maxReplicas):], own))
		if err != nil {
			return err
		}
		if err := s.write(ctx, replicasName, value, revision); !errors.Is(err, keyring.ErrConflict) {
			return err
		}
	}
}

// handOver returns one encrypted copy of the new sharing key for each registered replica. Each copy has two layers. The inner
// layer uses the replica's public key, and protects against a leaked data directory. The outer layer uses the previous sharing
// key, and protects against an attacker who has access only to etcd.
func (s *sharedRings) handOver(ctx context.Context, ownRing keyring.Ring) (handover [][]byte, _ error) {
	keys, _, err := s.replicas(ctx)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		public, err := handoverKEM().NewPublicKey(key)
		if err != nil {
			continue // skip an invalid public key, which no replica can have registered
		}
		sealed, err := hpke.Seal(public, hpke.HKDFSHA256(), hpke.AES256GCM(), nil, ownRing.SharingKey)
		if err == nil {
			sealed, err = sharingKey{secret: ownRing.PreviousSharingKey}.seal(sealed, handoverLabel)
		}
		if err != nil {
			return nil, err
		}
		handover = append(handover, sealed)
	}
	return handover, nil
}

// receiveKey switches to a new sharing key that another replica has stored in etcd, next to the server's own CA.
func (s *sharedRings) receiveKey(ctx context.Context) error {
	stored, _, err := s.readEnvelope(ctx, keyring.OwnAuthority)
	previous := s.key.Load()
	if err != nil || stored.Epoch <= previous.epoch {
		return err
	}
	for _, sealed := range stored.Handover {
		if sealed, err = previous.open(sealed, handoverLabel); err != nil {
			continue
		}
		if secret, err := hpke.Open(s.privateKey, hpke.HKDFSHA256(), hpke.AES256GCM(), nil, sealed); err == nil {
			s.key.CompareAndSwap(previous, &sharingKey{stored.Epoch, secret})
			return nil
		}
	}
	return errKeyMissed
}
