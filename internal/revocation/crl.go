// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"cmp"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/authorities"
	"github.com/pinnace-io/pinnace/internal/certid"
	"github.com/pinnace-io/pinnace/internal/keyring"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// crlLifetime is how long a client may use a CRL, and crlRefresh how long the server reuses one that is still correct.
	crlLifetime, crlRefresh = 24 * time.Hour, time.Hour
	// crlBackdate allows for clock skew.
	crlBackdate = 5 * time.Minute
)

var (
	errNotSynced   = errors.New("the certificate revocations are not loaded yet")
	errNoCRLSigner = errors.New("the CA certificate lacks the cRLSign key usage")
)

// CRLs signs a CRL for each CA key on demand. Nothing is stored, so a CRL has no size limit and needs no leader.
type CRLs struct {
	Catalog *authorities.Catalog
	Set     *Set
	Clock   clock.PassiveClock

	mu sync.Mutex
	// cached holds CRLs by CA certificate. They are valid until changed is closed.
	cached  map[string]signedCRL
	changed <-chan struct{}
	// lastNumber keeps numbers rising if the clock does not.
	lastNumber int64
}

type signedCRL struct {
	der      []byte
	signedAt time.Time
}

// get returns a key's CRL in DER form.
func (c *CRLs) get(key keyring.Key) ([]byte, error) {
	select {
	case <-c.Set.Synced():
	default:
		return nil, errNotSynced
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if changed := c.Set.Changed(); changed != c.changed {
		c.cached, c.changed = map[string]signedCRL{}, changed
	}
	now, cacheKey := c.Clock.Now(), string(key.Certificate().Raw)
	if crl, ok := c.cached[cacheKey]; ok && now.Sub(crl.signedAt).Abs() < crlRefresh {
		return crl.der, nil
	}
	// A number that follows the clock also rises across replicas, and after an older backup is restored.
	c.lastNumber = max(c.lastNumber+1, now.UnixMicro())
	der, err := signCRL(key, c.Set.All(), c.lastNumber, now)
	if err == nil {
		c.cached[cacheKey] = signedCRL{der: der, signedAt: now}
	}
	return der, err
}

func signCRL(key keyring.Key, revocations []*pkiv1alpha1.CertificateRevocation, number int64, now time.Time) ([]byte, error) {
	// crypto/x509 requires these two extensions, which RFC 5280 clients can do without.
	issuer := *key.Certificate()
	if issuer.KeyUsage == 0 {
		issuer.KeyUsage = x509.KeyUsageCRLSign
	}
	if len(issuer.SubjectKeyId) == 0 {
		var err error
		if issuer.SubjectKeyId, err = certid.SubjectKeyID(issuer.PublicKey); err != nil {
			return nil, err
		}
	}
	if issuer.KeyUsage&x509.KeyUsageCRLSign == 0 {
		return nil, errNoCRLSigner
	}

	var entries []x509.RevocationListEntry
	for _, revocation := range revocations {
		if serial, ok := new(big.Int).SetString(revocation.Status.SerialNumber, 16); ok && hasIssuer(revocation.Status, issuer.RawSubject) {
			entries = append(entries, x509.RevocationListEntry{
				SerialNumber: serial, RevocationTime: revocation.CreationTimestamp.Time, ReasonCode: reasonCode(revocation.Spec.Reason),
			})
		}
	}
	// A serial number can be revoked twice, with and without its certificate. The first revocation counts.
	slices.SortFunc(entries, func(a, b x509.RevocationListEntry) int {
		return cmp.Or(a.SerialNumber.Cmp(b.SerialNumber), a.RevocationTime.Compare(b.RevocationTime))
	})
	entries = slices.CompactFunc(entries, func(a, b x509.RevocationListEntry) bool { return a.SerialNumber.Cmp(b.SerialNumber) == 0 })

	template := &x509.RevocationList{
		Number: big.NewInt(number), ThisUpdate: now.Add(-crlBackdate), NextUpdate: now.Add(crlLifetime), RevokedCertificateEntries: entries,
	}
	der, err := x509.CreateRevocationList(rand.Reader, template, &issuer, key.Signer)
	if err != nil {
		return nil, fmt.Errorf("signing the CRL: %w", err)
	}
	return der, nil
}

// reasonCode returns the CRLReason of RFC 5280, section 5.3.1.
func reasonCode(reason pkiv1alpha1.RevocationReason) int {
	switch reason {
	case pkiv1alpha1.ReasonKeyCompromise:
		return 1
	case pkiv1alpha1.ReasonAffiliationChanged:
		return 3
	case pkiv1alpha1.ReasonSuperseded:
		return 4
	case pkiv1alpha1.ReasonCessationOfOperation:
		return 5
	case pkiv1alpha1.ReasonPrivilegeWithdrawn:
		return 9
	}
	return 0
}
