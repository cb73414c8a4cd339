// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package keyring

import (
	"bytes"
	"crypto/rand"
	"crypto/x509/pkix"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pinnace-io/pinnace/internal/pki/certgen"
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
	return suffix == "" || err == nil && number < 0
}

// IsGenerated reports whether the server generated the Active key, as opposed to a user supplying it. Earlier releases did not
// record this, so it is inferred from the certificate, which must look exactly like a generated one. A matching name is not
// enough.
func (r Ring) IsGenerated(authority string) bool {
	certificate := r.Active().Certificate()
	const extensions = 3 // key usage, basic constraints and subject key identifier
	return len(r.Active().Chain) == 1 && bytes.Equal(certificate.RawSubject, certificate.RawIssuer) &&
		IsGeneratedName(certificate.Subject, authority) &&
		certificate.NotAfter.Sub(certificate.NotBefore) == certgen.RootLifetime+certgen.Backdate &&
		certificate.KeyUsage == certgen.RootKeyUsage && certificate.IsCA && len(certificate.SubjectKeyId) > 0 && len(certificate.Extensions) == extensions
}

// Replaced returns the next revision of the ring, in which a new Active key replaces all existing keys. The result shares no
// secret with r.
func (r Ring) Replaced(authority string, now time.Time) (Ring, error) {
	next, err := r.Staged(authority, now)
	if err != nil {
		return Ring{}, err
	}
	key := next.Keys[len(next.Keys)-1]
	key.Phase = Active
	next.Keys, next.Former, next.Replacement = []Key{key}, slices.Clone(r.Former), key.ID()
	for _, old := range r.Keys {
		next.Former = append(next.Former, old.ID())
	}
	next.SharingEpoch, next.SharingKey = r.SharingEpoch+1, make([]byte, len(r.SharingKey))
	_, err = rand.Read(next.SharingKey)
	return next, err
}

// Staged returns the next revision of the ring, with a new Pending key that has the type and constraints of the Active key.
func (r Ring) Staged(authority string, now time.Time) (Ring, error) {
	current := r.Active().Certificate()
	signer, err := certgen.KeyTypeOf(current.PublicKey).Generate()
	if err != nil {
		return Ring{}, fmt.Errorf("generating a CA key: %w", err)
	}
	name := fmt.Sprintf("%s-ca-%d", authority, len(r.Former)+len(r.Keys)+1)
	ca, err := certgen.NewRoot(certgen.DefaultRoot(name, now, current.MaxPathLen), signer)
	if err != nil {
		return Ring{}, fmt.Errorf("creating a CA certificate: %w", err)
	}
	return r.With(Key{CA: ca, Phase: Pending}), nil
}
