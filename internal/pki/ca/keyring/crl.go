// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package keyring

import (
	"crypto/rand"
	"crypto/x509"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/certs"
)

// crlBackdate allows for clock skew.
const crlBackdate = 5 * time.Minute

// ErrNoCRLSign means that a key may not sign CRLs.
var ErrNoCRLSign = errors.New("the CA certificate lacks the cRLSign key usage")

// SignCRL returns a CRL in DER form, which clients may use from now until nextUpdate.
func (k Key) SignCRL(entries []x509.RevocationListEntry, number int64, now, nextUpdate time.Time) ([]byte, error) {
	// crypto/x509 requires the issuer to have a key usage and a subject key ID, although RFC 5280 clients do not. Set them on a
	// copy of the certificate if they are missing.
	issuer := *k.Certificate()
	if issuer.KeyUsage == 0 {
		issuer.KeyUsage = x509.KeyUsageCRLSign
	}
	if len(issuer.SubjectKeyId) == 0 {
		var err error
		if issuer.SubjectKeyId, err = certs.SubjectKeyID(issuer.PublicKey); err != nil {
			return nil, err
		}
	}
	if issuer.KeyUsage&x509.KeyUsageCRLSign == 0 {
		return nil, ErrNoCRLSign
	}

	template := &x509.RevocationList{
		Number: big.NewInt(number), ThisUpdate: now.Add(-crlBackdate), NextUpdate: nextUpdate,
		RevokedCertificateEntries: slices.Clone(entries),
	}
	// A revocation time must not be later than the CRL's thisUpdate time, so advance thisUpdate to the latest revocation time.
	// Cap revocation times at now first, because clients reject a CRL whose thisUpdate is in the future.
	for i := range entries {
		revoked := &template.RevokedCertificateEntries[i].RevocationTime
		if revoked.After(now) {
			*revoked = now
		}
		if revoked.After(template.ThisUpdate) {
			template.ThisUpdate = *revoked
		}
	}
	der, err := x509.CreateRevocationList(rand.Reader, template, &issuer, k.Signer)
	if err != nil {
		return nil, fmt.Errorf("signing the CRL: %w", err)
	}
	return der, nil
}
