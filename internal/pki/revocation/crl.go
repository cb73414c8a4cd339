// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"sync"
	"time"

	"k8s.io/utils/clock"

	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// crlRefresh is how long a signed CRL is cached if no revocation changes.
	crlRefresh = time.Hour
	// maxConfirmAttempts limits the retries in CRLs.confirm, so that continuous revocations cannot delay a CRL indefinitely.
	maxConfirmAttempts = 3
)

var errNotCurrent = errors.New("this replica signs no CRL")

// CRLs signs a CRL for each CA key on demand. Nothing is stored, so a CRL has no size limit and needs no leader.
type CRLs struct {
	Catalog *cacontroller.Catalog
	Mirror  *Mirror
	Clock   clock.PassiveClock

	mu sync.Mutex
	// cached holds the signed CRLs, keyed by CA certificate. They become invalid when the changed channel is closed, which
	// happens whenever the revocations change.
	cached  map[string]signedCRL
	changed <-chan struct{}
	// lastNumber is the last CRL number. It keeps numbers increasing if the clock stands still or goes back.
	lastNumber int64
}

type signedCRL struct {
	der      []byte
	signedAt time.Time
}

// confirm returns a time at which the cached revocations were known to match etcd. CRL numbers are derived from that time. This
// ensures that a CRL includes the revocations of every lower-numbered CRL, even one from another replica.
func (c *CRLs) confirm(ctx context.Context) (time.Time, error) {
	for attempt := 1; ; attempt++ {
		changed, now := c.Mirror.Changed(), c.Clock.Now()
		if err := c.Mirror.Confirm(ctx); err != nil {
			return now, fmt.Errorf("%w: %w", errNotCurrent, err)
		}
		if changed == c.Mirror.Changed() || attempt == maxConfirmAttempts {
			return now, nil
		}
	}
}

// get returns a key's CRL in DER form. The CRL lists every revocation that was acknowledged before the call.
func (c *CRLs) get(ctx context.Context, key keyring.Key) ([]byte, error) {
	confirmedAt, err := c.confirm(ctx)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if changed := c.Mirror.Changed(); changed != c.changed {
		c.cached, c.changed = map[string]signedCRL{}, changed
	}
	now, cacheKey := c.Clock.Now(), string(key.Certificate().Raw)
	if crl, ok := c.cached[cacheKey]; ok && now.Sub(crl.signedAt).Abs() < crlRefresh {
		return crl.der, nil
	}
	// Derive the CRL number from the time, so that it also increases across replicas and after a backup is restored.
	c.lastNumber = max(c.lastNumber+1, confirmedAt.UnixMicro())
	der, err := key.SignCRL(crlEntries(c.Mirror.entries(), key.Certificate().RawSubject), c.lastNumber, now)
	if err == nil {
		c.cached[cacheKey] = signedCRL{der: der, signedAt: now}
	}
	return der, err
}

func crlEntries(revocations []*entry, issuer []byte) []x509.RevocationListEntry {
	// A serial number can have several revocations. Prefer one with the reason keyCompromise, and otherwise the oldest.
	slices.SortFunc(revocations, func(a, b *entry) int {
		return cmp.Or(cmp.Compare(a.Status.SerialNumber, b.Status.SerialNumber), a.CreationTimestamp.Compare(b.CreationTimestamp.Time))
	})
	var entries []x509.RevocationListEntry
	for _, e := range revocations {
		serial, ok := new(big.Int).SetString(e.Status.SerialNumber, 16)
		switch last := len(entries) - 1; {
		case !ok || !e.covers(issuer):
		case last < 0 || entries[last].SerialNumber.Cmp(serial) != 0:
			entries = append(entries, x509.RevocationListEntry{SerialNumber: serial, RevocationTime: e.CreationTimestamp.Time, ReasonCode: reasonCode(e.Spec.Reason)})
		case e.compromised():
			entries[last].ReasonCode = reasonCode(e.Spec.Reason)
		}
	}
	return entries
}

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
