// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certificatecleaning

import (
	"cmp"
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/cert"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/pkg/controllers/certificaterequests"
)

const (
	// countPeriod is how often requests are counted.
	countPeriod = 5 * time.Second
	// fewest and most are how many requests are deleted at the same time beyond the limit. Others can't write more than 200 at a time
	// (--max-mutating-requests-inflight), so that no flood gets beyond twice the limit.
	fewest, most = 8, 256
	// informerPeriod is how often to look whether the informer knows what has happened.
	informerPeriod = 10 * time.Millisecond
	// fetching is how long somebody may need to fetch what has become of his request.
	fetching = time.Minute
	// limited is why requests are removed before their time.
	limited = "limit"
	// usual is the size of a request up to which it counts as one, in bytes. It may have up to 1.5 MB, and the limit is there for the memory.
	usual = 10 << 10
)

// keepLimit counts requests, and removes those beyond the limit before their time, until ctx ends.
func (c *Controller) keepLimit(ctx context.Context) {
	// A partial cache would evict pending CSRs while finished ones are still unknown.
	if !cache.WaitForCacheSync(ctx.Done(), c.config.Informer.HasSynced) {
		return
	}
	ticker := time.NewTicker(countPeriod)
	defer ticker.Stop()
	for {
		for excess := c.count(); excess > 0 && ctx.Err() == nil; excess = c.count() {
			klog.FromContext(ctx).Error(nil, "CertificateSigningRequest limit exceeded; deleting the oldest before their retention expires", "excess", excess, "limit", c.config.Limit)
			// A twentieth more, so that not every new request needs a round of its own.
			if err := c.removeFirst(ctx, excess+c.config.Limit/20, min(most, fewest+most*excess/c.config.Limit)); err != nil {
				if ctx.Err() == nil {
					klog.FromContext(ctx).Error(err, "Failed to delete excess CertificateSigningRequests; retrying", "after", countPeriod)
				}
				break
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
}

// weigh returns how many requests one counts as.
func weigh(csr *certificatesv1.CertificateSigningRequest) int { return 1 + csr.Size()/usual }

// count counts the requests, and returns how many are too many.
func (c *Controller) count() int {
	number := 0
	for _, csr := range c.requests() {
		number += weigh(csr)
	}
	c.number.Store(int64(number))
	return number - c.config.Limit
}

// requests returns those that can be removed. One that waits for a finalizer can't, and must not have others removed in its place.
func (c *Controller) requests() []*certificatesv1.CertificateSigningRequest {
	var requests []*certificatesv1.CertificateSigningRequest
	for _, object := range c.config.Informer.GetStore().List() {
		if csr, ok := object.(*certificatesv1.CertificateSigningRequest); ok && present(csr) {
			requests = append(requests, csr)
		}
	}
	return requests
}

// rest returns how long to rest after a deletion: as long as it took, and the less the nearer the limit is.
func (c *Controller) rest(took time.Duration) time.Duration {
	return time.Duration(float64(took) * max(0, 1-float64(c.number.Load())/float64(c.config.Limit)))
}

// removeFirst removes requests that count as number, in the order in which they can be spared, some at the same time. It ends with the first that
// can't be removed.
func (c *Controller) removeFirst(ctx context.Context, number, workers int) error {
	spared := first(c.requests(), number, time.Now())
	gone, changed := make([]bool, len(spared)), make([]bool, len(spared))
	removing, together := errgroup.WithContext(ctx)
	removing.SetLimit(workers)
	for i, csr := range spared {
		if together.Err() != nil {
			break
		}
		removing.Go(func() error {
			err := c.remove(together, csr, limited)
			gone[i] = err == nil || apierrors.IsNotFound(err)
			changed[i] = apierrors.IsConflict(err)
			if gone[i] || changed[i] {
				return nil // what has changed since will be looked at again
			}
			return err
		})
	}
	err := removing.Wait()
	for i, csr := range spared {
		if gone[i] || changed[i] {
			c.awaitObserved(ctx, csr, gone[i])
		}
	}
	return err
}

// first returns the requests that can be spared most, which count as number or a little more.
func first(requests []*certificatesv1.CertificateSigningRequest, number int, now time.Time) (spared []*certificatesv1.CertificateSigningRequest) {
	var late []*certificatesv1.CertificateSigningRequest
	for _, csr := range sparable(requests, now) {
		switch {
		case number <= 0:
			return spared
		case justCame(csr, now):
			late = append(late, csr)
		default:
			spared, number = append(spared, csr), number-weigh(csr)
		}
	}
	for _, csr := range late {
		if number <= 0 {
			break
		}
		spared, number = append(spared, csr), number-weigh(csr)
	}
	return spared
}

// justCame tells whether a request has got a certificate long after its approval, which somebody may still have to fetch. That's asked of those only
// that would go: to parse all certificates would take a second.
func justCame(csr *certificatesv1.CertificateSigningRequest, now time.Time) bool {
	state, since := certificaterequests.StateOf(csr)
	if state != certificaterequests.Issued {
		return false
	}
	chain, err := cert.ParseCertsPEM(csr.Status.Certificate)
	return err == nil && chain[0].NotBefore.After(since.Add(prompt)) && now.Sub(came(chain[0], since, now)) < fetching
}

// awaitObserved waits until the cache reflects that a CSR is gone or, after a conflict, that it has changed. Counting a
// deleted CSR again would evict another in its place, and retrying a conflict would spin.
func (c *Controller) awaitObserved(ctx context.Context, csr *certificatesv1.CertificateSigningRequest, gone bool) {
	for ctx.Err() == nil {
		object, _, _ := c.config.Informer.GetStore().GetByKey(csr.Name) // a store of an informer has no errors
		found, ok := object.(*certificatesv1.CertificateSigningRequest)
		if !ok || found.UID != csr.UID || !present(found) || !gone && found.ResourceVersion != csr.ResourceVersion {
			return
		}
		select {
		case <-ctx.Done():
		case <-time.After(informerPeriod):
		}
	}
}

// sparable sorts requests: first those that came to an end a while ago, the oldest before others. Then those that somebody waits for, of whoever has
// the most: one who floods the server pushes out his own requests, and not those of others.
func sparable(requests []*certificatesv1.CertificateSigningRequest, now time.Time) []*certificatesv1.CertificateSigningRequest {
	type candidate struct {
		csr   *certificatesv1.CertificateSigningRequest
		waits bool
		since time.Time
		// newer is what this request and those count as that wait, and that the requestor has made after it.
		newer int
	}
	candidates := make([]candidate, 0, len(requests))
	for _, csr := range requests {
		state, since := certificaterequests.StateOf(csr)
		waits := state == certificaterequests.Pending || state == certificaterequests.Unissued || now.Sub(since) < fetching
		candidates = append(candidates, candidate{csr: csr, since: since, waits: waits})
	}
	slices.SortFunc(candidates, func(a, b candidate) int { return b.since.Compare(a.since) })
	made := map[string]int{}
	for i := range candidates {
		if c := &candidates[i]; c.waits {
			made[c.csr.Spec.Username] += weigh(c.csr)
			c.newer = made[c.csr.Spec.Username]
		}
	}
	slices.SortStableFunc(candidates, func(a, b candidate) int {
		switch {
		case a.waits != b.waits && b.waits:
			return -1
		case a.waits != b.waits:
			return 1
		}
		return cmp.Or(cmp.Compare(b.newer, a.newer), a.since.Compare(b.since))
	})
	sorted := make([]*certificatesv1.CertificateSigningRequest, 0, len(candidates))
	for _, c := range candidates {
		sorted = append(sorted, c.csr)
	}
	return sorted
}
