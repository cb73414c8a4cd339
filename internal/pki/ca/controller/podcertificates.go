// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"context"
	"errors"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

// maxRecordAttempts allows for other pod signers and the Controller, which write after the same reload.
const maxRecordAttempts = 3

// PodLifetimes stores with each key how long its pod certificates can be valid. They have no records, and the
// configuration under which they were issued can change.
type PodLifetimes struct {
	Catalog *Catalog
	Store   Store
}

// Record must succeed before the Active key of a CA signs pod certificates with a lifetime. It only raises the stored
// value. The Controller lowers it.
func (p PodLifetimes) Record(ctx context.Context, name string, lifetime time.Duration) (err error) {
	for range maxRecordAttempts {
		authority, found := p.Catalog.Get(name)
		if !found {
			return keyring.ErrConflict
		}
		if err := authority.CheckSuspended(); err != nil {
			return err
		}
		key := authority.Ring.Active()
		neverRetires := authority.FromFiles() && key.Source != keyring.Files // the store has no copy of it
		if neverRetires || key.Pods.Lifetime >= lifetime {
			return nil
		}
		key.Pods.Lifetime = lifetime
		if err = p.Store.Update(ctx, name, authority.Ring.With(key)); !errors.Is(err, keyring.ErrConflict) {
			break
		}
	}
	return err
}

// podCertificates returns a key's Pods, with the lifetime lowered to what the key may still sign.
func (r rotation) podCertificates(key keyring.Key) keyring.PodCertificates {
	var allowed time.Duration
	for _, signer := range r.PodSigners {
		allowed = max(allowed, signer.MaxDuration)
	}
	pods := key.Pods
	if key.Phase == keyring.Retiring && pods == (keyring.PodCertificates{}) {
		pods.Lifetime = allowed // it may have signed under a release that stored no lifetime
	}
	if key.Phase != keyring.Active {
		allowed = 0
	}
	if pods.Lifetime <= allowed {
		return pods
	}
	last := earliest(r.now.Add(r.propagation).Add(pods.Lifetime), key.NotAfter())
	return keyring.PodCertificates{Lifetime: allowed, Until: latest(pods.Until, last.Truncate(time.Second))}
}

// outdatedPods returns a key that needs new Pods, with those.
func (r rotation) outdatedPods() (_ keyring.Key, found bool) {
	for _, key := range r.Ring.Keys {
		if pods := r.podCertificates(key); pods != key.Pods {
			key.Pods = pods
			return key, true
		}
	}
	return keyring.Key{}, false
}

// podCertificatesUntil returns when the last pod certificate of a Retiring key may expire, or nil if it has none.
func (r rotation) podCertificatesUntil(key keyring.Key) *metav1.Time {
	until := r.podCertificates(key).Until
	if key.Phase != keyring.Retiring || until.IsZero() {
		return nil
	}
	return &metav1.Time{Time: until}
}
