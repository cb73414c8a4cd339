// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"bytes"
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"math/big"
	"net/http"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/certs"
	cacontroller "github.com/pinnace-io/pinnace/internal/pki/ca/controller"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// periodsPerLifetime is how often a CRL is signed within its lifetime if no revocation changes.
	periodsPerLifetime = 24
	// maxConfirmAttempts limits the retries in CRLs.confirm, so that continuous revocations cannot delay a CRL indefinitely.
	maxConfirmAttempts = 3
)

var errNotCurrent = errors.New("this replica signs no CRL")

// CRLs signs a CRL for each CA key on demand. Nothing is stored, so a CRL has no size limit and needs no leader.
type CRLs struct {
	Catalog *cacontroller.Catalog
	Mirror  *Mirror
	Clock   clock.PassiveClock
	// Lifetime is how long a client may use a CRL.
	Lifetime time.Duration

	// keys maps a CA certificate to its *keyCRL.
	keys sync.Map
}

// keyCRL has a lock of its own, so that a slow device delays no other key.
type keyCRL struct {
	mu sync.Mutex
	// latest needs a check once the changed channel is closed, which happens whenever the revocations change.
	latest  signedCRL
	changed <-chan struct{}
	// number is the last CRL number. It keeps numbers increasing if the clock stands still or goes back.
	number int64
}

type signedCRL struct {
	der []byte
	// period is the start of the period in which the CRL was signed.
	period time.Time
	// version is the same on each replica for the same key, period and entries, although the CRL number differs.
	version string
	// serials are the entries, and nextUpdate is when the CRL expires.
	serials    sets.Set[string]
	nextUpdate time.Time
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

// get returns a key's CRL, which lists every revocation that was acknowledged before the call.
func (c *CRLs) get(ctx context.Context, key keyring.Key) (signedCRL, error) {
	confirmedAt, err := c.confirm(ctx)
	if err != nil {
		return signedCRL{}, err
	}
	cacheKey := string(key.Certificate().Raw)
	stored, _ := c.keys.LoadOrStore(cacheKey, &keyCRL{})
	state := stored.(*keyCRL)
	state.mu.Lock()
	defer state.mu.Unlock()
	changed, now := c.Mirror.Changed(), c.Clock.Now()
	period := now.Truncate(c.Lifetime / periodsPerLifetime)
	if changed == state.changed && state.latest.period.Equal(period) {
		return state.latest, nil
	}
	// RFC 5280 requires an entry to appear on a CRL after its certificate has expired. Clients fetch one per lifetime.
	cutoff := period.Add(-c.Lifetime)
	entries := crlEntries(slices.DeleteFunc(c.Mirror.entries(), func(e *entry) bool {
		return e.unreadable == nil && e.Status.NotAfter.Time.Before(cutoff) && e.CreationTimestamp.Time.Before(cutoff)
	}), key.Certificate().RawSubject)
	content := fmt.Appendln([]byte(cacheKey), period.Unix(), c.Lifetime)
	serials := sets.New[string]()
	for _, e := range entries {
		content = fmt.Appendln(content, e.SerialNumber, e.ReasonCode)
		serials.Insert(e.SerialNumber.String())
	}
	version := certs.Hash(content)
	if version != state.latest.version {
		// Derive the CRL number from the time, so that it also increases across replicas and after a backup is restored.
		state.number = max(state.number+1, confirmedAt.UnixMicro())
		nextUpdate := now.Add(c.Lifetime)
		der, err := key.SignCRL(entries, state.number, now, nextUpdate)
		if errors.Is(err, certs.ErrKeyUnavailable) && now.Before(state.latest.nextUpdate) && state.latest.serials.IsSuperset(serials) {
			return state.latest, nil // it still lists every revocation
		} else if err != nil {
			return signedCRL{}, err
		}
		state.latest = signedCRL{der: der, period: period, version: version, serials: serials, nextUpdate: nextUpdate}
	}
	state.changed = changed
	return state.latest, nil
}

// serveCRL responds with 304 if the client already has this version.
func serveCRL(w http.ResponseWriter, r *http.Request, contentType, version string, body []byte) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("ETag", `W/"`+version+`"`)
	r.Header.Del("Range") // replicas sign different bytes
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(body))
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
