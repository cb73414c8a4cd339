// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"cmp"
	"crypto/x509"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/signers"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	defaultPublishFor = 24 * time.Hour
	// defaultMaxDuration is the assumed lifetime of certificates whose signer is no longer configured.
	defaultMaxDuration = 365 * 24 * time.Hour
)

type rotation struct {
	Authority
	object *pkiv1alpha1.CertificateAuthority
	now    time.Time
	// clockLead is how far now may be ahead of the true time. No key changes its phase on that account.
	clockLead time.Duration
	// problem is what keeps a new key or a listener from working, or nil.
	problem error
	// propagation is how long other replicas may take to load a change.
	propagation time.Duration
	// fileKeyID is the key in this replica's files, if the CA has any.
	fileKeyID string
	// revocationDelay is how long other replicas may keep trusting a removed key.
	revocationDelay time.Duration
	// leakedKeyIDs lists the keys that have leaked. A CA that contains one of these keys must be replaced.
	leakedKeyIDs []string
	// adminExpiry is when the admin certificate expires, if this CA issued it. This field is needed because the admin certificate
	// has no IssuedCertificate.
	adminExpiry time.Time
	// lastRecordedExpiry returns until when an IssuedCertificate that the given CA signed is valid or can renew itself.
	lastRecordedExpiry func(*x509.Certificate) (time.Time, error)
}

// step returns the key ring after the next rotation step, and a description of that step. The description is empty if no step is
// due. The caller must first publish all of the CA's roots, unless mustReplace returns true.
func (r rotation) step() (next keyring.Ring, change string, err error) {
	active := r.Ring.Active()
	pending, staged := r.Ring.Pending()
	imported := pending.Source == keyring.Imported
	withPods, podsOutdated := r.outdatedPods()
	switch {
	case r.mustReplace():
		return r.discardLeaked()
	case podsOutdated:
		return r.Ring.With(withPods), "Stored until when the pod certificates of a CA key may be valid", nil
	case !r.Generated && staged && !imported:
		return r.without(pending), "Discarded the new key of a CA that the server did not generate", nil
	case !imported && (!r.Generated || r.expired()):
	case !staged && (r.requested() || !r.steadyNow().Before(automaticStart(active))):
		next, err = r.Ring.Staged(r.Name, r.now)
		return next, "Generated a new CA key", err
	case staged && (pending.PublishedAt.IsZero() || !ptr.Equal(pending.PublishFor, r.publishFor(pending))):
		pending.PublishedAt, pending.PublishFor = cmp.Or(pending.PublishedAt, r.now), r.publishFor(pending)
		return r.Ring.With(pending), "Scheduled the switch to the new CA key", nil
	case staged && !r.now.Before(r.dueTime(pending)):
		last, err := r.lastRecordedExpiry(active.Certificate())
		retireAt := latest(last, earliest(r.latestPossibleExpiry(), active.NotAfter()))
		return r.Ring.Switched(latest(retireAt, r.now.Add(r.propagation))), "Switched to the new CA key", err
	}
	for _, key := range r.Ring.Keys {
		if key.Phase == keyring.Retiring {
			if next, change, err = r.retire(key); change != "" || err != nil {
				return next, change, err
			}
		}
	}
	return r.Ring, "", nil
}

func (r rotation) retire(key keyring.Key) (next keyring.Ring, change string, err error) {
	if !key.Forced && slices.Contains(r.object.Spec.RetireKeyIDs, key.ID()) {
		// Delay the removal, so that every replica can first reissue its serving certificate with another key.
		key.Forced, key.RetireAt = true, r.now.Add(r.propagation)
		return r.Ring.With(key), "Retiring a CA key early on request", nil
	}
	if r.now.Before(r.dueTime(key)) {
		return r.Ring, "", nil
	}
	if !key.Forced {
		// Check the IssuedCertificates again: the old key may have signed a certificate while the new key was being activated.
		last, err := r.lastRecordedExpiry(key.Certificate())
		if err != nil || last.After(r.steadyNow()) {
			key.RetireAt = last
			return r.Ring.With(key), "Postponed retiring a CA key until its last certificate has expired and cannot renew itself", err
		}
	}
	return r.without(key), "Retired a CA key", nil
}

func (r rotation) without(key keyring.Key) keyring.Ring {
	next := r.Ring.Without(key.ID())
	next.RemovedAt = r.now
	return next
}

// canReplaceActive is false for a key that only the user can replace, because it is in the user's own files.
func (r rotation) canReplaceActive() bool {
	if r.Generated {
		return true
	}
	return !r.FromFiles() && r.Ring.Active().Source != ""
}

func (r rotation) mustReplace() bool {
	return slices.ContainsFunc(r.Ring.Keys, func(key keyring.Key) bool {
		return slices.Contains(r.leakedKeyIDs, key.ID()) && (key.Phase != keyring.Active || r.canReplaceActive())
	})
}

// discardLeaked keeps an Active key that another CA has certified if it can, because a new one needs that CA.
func (r rotation) discardLeaked() (next keyring.Ring, change string, err error) {
	next, change = r.Ring.Purged(r.leakedKeyIDs), "Discarded the leaked keys of a CA on request"
	replacesLeakedKey := r.canReplaceActive() && slices.Contains(r.leakedKeyIDs, r.Ring.Active().ID())
	if r.Generated || replacesLeakedKey {
		next, err = r.Ring.ReplacedWith(r.Name, r.keyType(), r.now)
		change = "Replaced all keys of a CA on request"
	}
	next.RemovedAt = r.now
	return next, change, err
}

// keyType returns the type for a key that the server generates.
func (a Authority) keyType() certs.KeyType {
	if a.Config.KeyAlgorithm == "" {
		return certs.KeyTypeOf(a.Ring.Active().Certificate().PublicKey)
	}
	algorithms := map[signers.KeyAlgorithm]x509.PublicKeyAlgorithm{
		signers.RSA: x509.RSA, signers.ECDSA: x509.ECDSA, signers.Ed25519: x509.Ed25519,
	}
	return certs.KeyType{Algorithm: algorithms[a.Config.KeyAlgorithm], Bits: a.Config.KeySize}
}

// removalEffectiveAt returns when the last replica stops trusting a removed key, or the zero time if that has passed.
func (r rotation) removalEffectiveAt() time.Time {
	// Use the absolute difference, so that setting the clock back does not extend the wait.
	if r.now.Sub(r.Ring.RemovedAt).Abs() >= r.revocationDelay {
		return time.Time{}
	}
	return r.Ring.RemovedAt.Add(r.revocationDelay)
}

func (r rotation) requested() bool { return r.object.Spec.RotateKeyID == r.Ring.Active().ID() }

// expired reports whether the Active key has expired and nobody has requested a rotation. Such a CA is not rotated automatically:
// the key may only appear expired because the clock is wrong, and rotating an expired key discards it within seconds.
func (r rotation) expired() bool { return !r.requested() && !r.now.Before(r.Ring.Active().NotAfter()) }

// publishFor returns how long the Pending key must be published before it starts signing. The value is stored with the key, so
// that it survives if the CertificateAuthority object is deleted or restored.
func (r rotation) publishFor(pending keyring.Key) *time.Duration {
	if !r.requested() || pending.Source == keyring.Imported {
		return pending.PublishFor
	}
	return new(ptr.Deref(r.object.Spec.PublishFor, metav1.Duration{Duration: defaultPublishFor}).Duration)
}

// automaticStart returns when an automatic rotation begins: when a fifth of the key's lifetime remains.
func automaticStart(key keyring.Key) time.Time {
	certificate := key.Certificate()
	return certificate.NotAfter.Add(-certificate.NotAfter.Sub(certificate.NotBefore) / 5)
}

// switchTime returns when a published Pending key starts signing. By default, that is halfway to the Active key's expiry. The
// first half gives clients time to load the new root. The second half gives the old key's certificates time to expire.
func (r rotation) switchTime(pending keyring.Key) time.Time {
	remaining := r.Ring.Active().NotAfter().Sub(pending.PublishedAt)
	wait := ptr.Deref(pending.PublishFor, remaining/2)
	return latest(pending.PublishedAt.Add(max(min(wait, remaining), r.propagation)), notBefore(pending.Chain))
}

// latestPossibleExpiry returns the latest time at which a certificate can expire if the Active key signs it now. It does not rely
// on IssuedCertificate records, because they may have been deleted, or lost in a restore that the server cannot detect.
func (r rotation) latestPossibleExpiry() time.Time {
	last, signers := r.adminExpiry, slices.Concat(r.Signers, r.PodSigners)
	if len(signers) == 0 {
		signers = []Signer{{MaxDuration: defaultMaxDuration}}
	}
	for _, signer := range signers {
		last = latest(last, r.now.Add(r.propagation).Add(signer.MaxDuration))
	}
	return last
}

func (r rotation) nextPhaseTime(key keyring.Key) time.Time {
	rotatesItself := r.Generated && !r.expired()
	willSign := rotatesItself || key.Source == keyring.Imported
	if willSign && key.Phase == keyring.Pending && !key.PublishedAt.IsZero() {
		return r.switchTime(key)
	}
	if key.Phase == keyring.Retiring && !key.Forced {
		return latest(key.RetireAt, key.Pods.Until)
	}
	return key.RetireAt
}

func (r rotation) steadyNow() time.Time { return r.now.Add(-r.clockLead) }

// dueTime returns the reading of the system clock at which a key takes its next step.
func (r rotation) dueTime(key keyring.Key) time.Time {
	planned := r.nextPhaseTime(key)
	publishedBeforeJump := key.Phase == keyring.Pending && !planned.IsZero() && key.PublishedAt.Before(r.steadyNow())
	switch {
	case key.Phase == keyring.Retiring && !key.Forced:
		return planned.Add(r.clockLead)
	case publishedBeforeJump: // clients have not had that time to load the root, but an expired key cannot wait for them
		return latest(planned, earliest(planned.Add(r.clockLead), r.Ring.Active().NotAfter()))
	}
	return planned
}

// notBefore returns when the whole chain is valid. A generated root is valid at once, even if the clock has gone back.
func notBefore(chain []*x509.Certificate) (t time.Time) {
	for i := 0; i < len(chain) && len(chain) > 1; i++ {
		t = latest(t, chain[i].NotBefore)
	}
	return t
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func earliest(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}
