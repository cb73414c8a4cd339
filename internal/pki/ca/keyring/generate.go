// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package keyring

import (
	"crypto/rand"
	"crypto/x509/pkix"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
)

// IsGeneratedName reports whether name is the subject of a generated CA. That subject is "CN=<authority>-ca" for the first key
// and "CN=<authority>-ca-<number>" for later keys. Each key has its own subject, because some clients choose the issuer by name
// alone.
func IsGeneratedName(name pkix.Name, authority string) bool {
	suffix, found := strings.CutPrefix(name.CommonName, authority+"-ca")
	if !found || len(name.Names) != 1 {
		return false
	}
	number, err := strconv.Atoi(suffix) // the suffix starts with a hyphen, so it parses as a negative number
	return suffix == "" || (err == nil && number < 0)
}

// IsGenerated reports whether the server generated the Active key, as opposed to a user supplying it. A user can put a CA in
// the data directory or the Secret, which leaves no Source. So the certificate must also look exactly like a generated one.
func (r Ring) IsGenerated(authority string) bool {
	certificate := r.Active().Certificate()
	const extensions = 3 // key usage, basic constraints and subject key identifier
	return r.Active().Source == "" && !r.Active().IsIntermediate() &&
		IsGeneratedName(certificate.Subject, authority) &&
		certificate.NotAfter.Sub(certificate.NotBefore) == certs.RootLifetime+certs.Backdate &&
		certificate.KeyUsage == certs.RootKeyUsage && certificate.IsCA && len(certificate.SubjectKeyId) > 0 && len(certificate.Extensions) == extensions
}

// NextName returns the common name for the CA's next key.
func (r Ring) NextName(authority string) string {
	return fmt.Sprintf("%s-ca-%d", authority, len(r.Former)+len(r.Keys)+1)
}

// Replaced returns the next revision of the ring, in which a new root replaces all existing keys. The result shares no
// secret with r.
func (r Ring) Replaced(authority string, now time.Time) (Ring, error) {
	return r.ReplacedWith(authority, certs.KeyTypeOf(r.Active().Certificate().PublicKey), now)
}

// ReplacedWith is like Replaced, for a new key of any type.
func (r Ring) ReplacedWith(authority string, keyType certs.KeyType, now time.Time) (Ring, error) {
	key, err := r.newRoot(authority, keyType, now)
	if err != nil {
		return Ring{}, err
	}
	key.Phase = Active
	next := r.keepingOnly([]Key{key})
	next.Replacement, next.Request = key.ID(), nil
	return next, nil
}

// Purged returns the next revision of the ring without the leaked keys, and with a new SharingKey. The Active key stays.
func (r Ring) Purged(leaked []string) Ring {
	next := r.keepingOnly(slices.DeleteFunc(slices.Clone(r.Keys), func(key Key) bool {
		return key.Phase != Active && slices.Contains(leaked, key.ID())
	}))
	if r.Request != nil && (certs.CA{Signer: r.Request.Signer}).External() == nil {
		next.Request = nil
	}
	return next
}

func (r Ring) keepingOnly(keys []Key) Ring {
	next := r.With()
	next.Keys, next.Former = keys, slices.Clone(r.Former)
	for _, old := range r.Keys {
		if !next.Has(old.ID()) {
			next.Former = append(next.Former, old.ID())
		}
	}
	next.SharingEpoch, next.SharingKey = r.SharingEpoch+1, make([]byte, len(r.SharingKey))
	_, _ = rand.Read(next.SharingKey) // never fails
	return next
}

// Staged returns the next revision of the ring, with a new Pending key that has the type and constraints of the Active key.
func (r Ring) Staged(authority string, now time.Time) (Ring, error) {
	key, err := r.newRoot(authority, certs.KeyTypeOf(r.Active().Certificate().PublicKey), now)
	if err != nil {
		return Ring{}, err
	}
	return r.With(key), nil
}

func (r Ring) newRoot(authority string, keyType certs.KeyType, now time.Time) (Key, error) {
	signer, err := keyType.Generate()
	if err != nil {
		return Key{}, fmt.Errorf("generating a CA key: %w", err)
	}
	ca, err := certs.NewRoot(certs.DefaultRoot(r.NextName(authority), now, r.Active().Certificate().MaxPathLen), signer)
	if err != nil {
		return Key{}, fmt.Errorf("creating a CA certificate: %w", err)
	}
	return Key{CA: ca, Phase: Pending}, nil
}
