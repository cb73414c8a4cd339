// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package keyring holds the keys of a CA during a rotation, and stores them in a directory.
//
// A key passes through the phases Pending, Active and Retiring, and is trusted in all three. Each step of a rotation
// returns a new Ring that is stored atomically, so a process can be killed at any time.
package keyring

import (
	"crypto"
	"crypto/hkdf"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/certgen"
)

// MaxStaleness is how long a replica may keep trusting the keys of the server's own CA before it must check them against etcd.
const MaxStaleness = 10 * time.Second

// ReplacementAnnotation holds the Ring.Replacement of the server's own CA. It is on that CertificateAuthority,
// and on each enrollment token, webhook configuration or CRD that was created or confirmed since that replacement.
const ReplacementAnnotation = "pki.pinnace.dev/replacement"

// ErrConflict means that the stored ring has changed since the caller loaded it.
var ErrConflict = errors.New("the CA was changed by another replica")

// Phase is the role of a key. The values are those of the CertificateAuthority API.
type Phase string

// The phases of a key, in order.
const (
	Pending  Phase = "Pending"
	Active   Phase = "Active"
	Retiring Phase = "Retiring"
)

// Key is one generation of a CA, and its state in the rotation.
type Key struct {
	certgen.CA `json:"-"`

	Phase Phase `json:"phase"`
	// PublishedAt is the time by which the root certificate of a Pending key had been added to every trust bundle.
	PublishedAt time.Time `json:"publishedAt,omitzero"`
	// PublishFor is the delay between PublishedAt and the time when the key starts signing. It is nil in an automatic rotation.
	PublishFor *time.Duration `json:"publishFor,omitempty"`
	// RetireAt is when a Retiring key is removed. Unless Forced is set, the removal is postponed while an
	// IssuedCertificate signed by the key is still valid.
	RetireAt time.Time `json:"retireAt,omitzero"`
	Forced   bool      `json:"forced,omitempty"`
}

// Ring is the state of one CA. Its methods never modify it.
type Ring struct {
	// Revision increases with every change.
	Revision int64 `json:"revision"`
	// Origin identifies the CA's first key. Replicas that started from the same CA use it to find each other's updates.
	Origin string `json:"origin"`
	// SharingKey encrypts the rings that replicas exchange through etcd. It is initially derived from the CA's first key. The
	// Replaced method sets a random SharingKey and increments SharingEpoch. PreviousSharingKey is kept only until the new key has
	// been sent to the other replicas.
	SharingKey         []byte `json:"sharingKey"`
	SharingEpoch       int    `json:"sharingEpoch,omitempty"`
	PreviousSharingKey []byte `json:"previousSharingKey,omitempty"`
	// Replacement is the ID of the key that the Replaced method last generated. Nobody can know it beforehand.
	Replacement string `json:"replacement,omitempty"`
	// Former holds the IDs of removed keys. RemovedAt is when a key was last removed.
	Former    []string  `json:"former,omitempty"`
	RemovedAt time.Time `json:"removedAt,omitzero"`
	// Keys are ordered by age. Exactly one is Active, and at most one is Pending.
	Keys []Key `json:"-"`
}

// New returns the ring of a CA that has never been rotated.
func New(chain []*x509.Certificate, signer crypto.Signer) (Ring, error) {
	encoded, err := certgen.MarshalKey(signer, certgen.PKCS8)
	if err != nil {
		return Ring{}, err
	}
	sharingKey, err := hkdf.Key(sha256.New, encoded.Bytes, nil, "pinnace keyring sharing", 32)
	origin := sha256.Sum256(chain[0].RawSubjectPublicKeyInfo)
	return Ring{
		Origin: hex.EncodeToString(origin[:16]), SharingKey: sharingKey,
		Keys: []Key{{CA: certgen.CA{Chain: chain, Signer: signer}, Phase: Active}},
	}, err
}

// Active returns the key that currently signs certificates.
func (r Ring) Active() Key {
	key, _ := r.find(Active)
	return key
}

// Pending returns the key that will sign next, if there is one.
func (r Ring) Pending() (Key, bool) { return r.find(Pending) }

func (r Ring) find(phase Phase) (Key, bool) {
	for _, key := range r.Keys {
		if key.Phase == phase {
			return key, true
		}
	}
	return Key{}, false
}

// Roots returns the certificates that clients must trust.
func (r Ring) Roots() []*x509.Certificate {
	roots := make([]*x509.Certificate, len(r.Keys))
	for i, key := range r.Keys {
		roots[i] = key.Root()
	}
	return roots
}

// Has reports whether the ring contains any of the given key IDs.
func (r Ring) Has(ids ...string) bool {
	return slices.ContainsFunc(r.Keys, func(key Key) bool { return slices.Contains(ids, key.ID()) })
}

// HasOrHad reports whether a key is or was in the ring.
func (r Ring) HasOrHad(id string) bool { return slices.Contains(r.Former, id) || r.Has(id) }

// Supersedes reports whether r is a later revision of the same CA.
func (r Ring) Supersedes(other Ring) bool {
	return r.Revision > other.Revision && r.HasOrHad(other.Active().ID())
}

// With returns the next revision of the ring. Each given key replaces the key with the same ID, or is added if there is none.
func (r Ring) With(keys ...Key) Ring {
	r.Revision++
	r.Keys = slices.Clone(r.Keys)
	for _, key := range keys {
		if i := slices.IndexFunc(r.Keys, func(other Key) bool { return other.ID() == key.ID() }); i >= 0 {
			r.Keys[i] = key
		} else {
			r.Keys = append(r.Keys, key)
		}
	}
	return r
}

// Switched returns the next revision of the ring, in which the Pending key is Active and the previous Active key is Retiring.
func (r Ring) Switched(retireAt time.Time) Ring {
	previous := r.Active()
	previous.Phase, previous.RetireAt = Retiring, retireAt
	next, _ := r.Pending()
	next.Phase, next.PublishedAt, next.PublishFor = Active, time.Time{}, nil
	return r.With(previous, next)
}

// Without returns the next revision of the ring, with the given key removed. The key must be Pending or Retiring.
func (r Ring) Without(id string) Ring {
	r.Revision++
	r.Keys = slices.DeleteFunc(slices.Clone(r.Keys), func(key Key) bool { return key.ID() == id })
	r.Former = append(slices.Clone(r.Former), id)
	return r
}
