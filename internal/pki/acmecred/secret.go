// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acmecred

import (
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/sha256"
	"errors"

	"k8s.io/apimachinery/pkg/types"
)

// KeySize is the size of the keys and the secret. Some clients fail with a secret of any other size.
const KeySize = 32

// Derive returns a key for one purpose from a secret that the replicas share.
func Derive(shared []byte, purpose string) ([]byte, error) {
	if len(shared) == 0 {
		return nil, errors.New("the CA has no key to share")
	}
	return hkdf.Key(sha256.New, shared, nil, "pki.pinnace.dev/acme/"+purpose, KeySize)
}

// ServerKey returns the server's private key for the credentials of a CA.
func ServerKey(sharingKey []byte) (*ecdh.PrivateKey, error) {
	seed, err := Derive(sharingKey, "server-key")
	if err != nil {
		return nil, err
	}
	return ecdh.X25519().NewPrivateKey(seed)
}

// Secret returns a credential's MAC key, from the private key of one side and the public key of the other. It depends on
// the UID, so that a credential that is created again has another secret.
func Secret(private *ecdh.PrivateKey, otherPublic []byte, uid types.UID) ([]byte, error) {
	public, err := ecdh.X25519().NewPublicKey(otherPublic)
	if err != nil {
		return nil, err
	}
	shared, err := private.ECDH(public)
	if err != nil {
		return nil, err
	}
	return Derive(shared, "credential/"+string(uid))
}
