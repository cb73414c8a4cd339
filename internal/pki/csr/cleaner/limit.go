// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cleaner

import (
	"cmp"
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/pki/csr"
)

const (
	countPeriod = 5 * time.Second
	// minWorkers and maxWorkers bound the number of concurrent deletes while the CSR limit is exceeded. maxWorkers is higher than
	// the default --max-mutating-requests-inflight of 200. This keeps the number of CSRs below twice the limit, even if a client
	// floods the server.
	minWorkers     = 8
	maxWorkers     = 256
	informerPeriod = 10 * time.Millisecond
	// fetchGrace is how long a requestor may need to fetch the result of its CSR.
	fetchGrace  = time.Minute
	reasonLimit = "limit"
	// A CSR counts as one extra CSR toward the limit for every bytesPerWeight bytes of its size. Size matters because the limit
	// protects memory, and one CSR can take 1.5 MB.
	bytesPerWeight = 10 << 10
)

func (c *Controller) enforceLimit(ctx context.Context) {
	// Wait for a complete cache. Otherwise pending CSRs could be evicted instead of finished CSRs that are not cached yet.
	if !cache.WaitForCacheSync(ctx.Done(), c.config.Informer.HasSynced) {
		return
	}
	ticker := time.NewTicker(countPeriod)
	defer ticker.Stop()
	for {
		for excess := c.count(); excess > 0 && ctx.Err() == nil; excess = c.count() {
			klog.FromContext(ctx).Error(nil, "CertificateSigningRequest limit exceeded; deleting the oldest before their retention expires", "excess", excess, "limit", c.config.Limit)
			// Delete an extra 5% of the limit, so that the next few new CSRs do not trigger another eviction.
			if err := c.evict(ctx, excess+c.config.Limit/20, min(maxWorkers, minWorkers+maxWorkers*excess/c.config.Limit)); err != nil {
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

func weight(request *certificatesv1.CertificateSigningRequest) int {
	return 1 + csr.SizeOf(request)/bytesPerWeight
}

// count stores the total weight of all CSRs in lastCount, and returns the amount by which that total exceeds the limit.
func (c *Controller) count() int {
	number := 0
	for _, csr := range c.requests() {
		number += weight(csr)
	}
	c.lastCount.Store(int64(number))
	return number - c.config.Limit
}

// requests returns the cached CSRs that are not terminating. The cleaner cannot remove a CSR that is waiting for a finalizer, so
// counting such a CSR would cause other CSRs to be evicted.
func (c *Controller) requests() []*certificatesv1.CertificateSigningRequest {
	cached := c.config.Informer.GetStore().List()
	requests := make([]*certificatesv1.CertificateSigningRequest, 0, len(cached))
	for _, object := range cached {
		if csr, ok := object.(*certificatesv1.CertificateSigningRequest); ok && notTerminating(csr) {
			requests = append(requests, csr)
		}
	}
	return requests
}

// pause returns how long to wait after a delete. With few CSRs, the pause is as long as the delete took. It shrinks to zero as
// the number of CSRs approaches the limit.
func (c *Controller) pause(took time.Duration) time.Duration {
	return time.Duration(float64(took) * max(0, 1-float64(c.lastCount.Load())/float64(c.config.Limit)))
}

// evict concurrently deletes CSRs, in eviction order, until their total weight reaches targetWeight. It stops at the first error.
func (c *Controller) evict(ctx context.Context, targetWeight, workers int) error {
	victims := selectVictims(c.requests(), targetWeight, time.Now())
	gone, changed := make([]bool, len(victims)), make([]bool, len(victims))
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(workers)
	for i, csr := range victims {
		if groupCtx.Err() != nil {
			break
		}
		group.Go(func() error {
			err := c.remove(groupCtx, csr, reasonLimit)
			gone[i] = err == nil || apierrors.IsNotFound(err)
			changed[i] = apierrors.IsConflict(err)
			if gone[i] || changed[i] {
				return nil // the next eviction pass reconsiders a CSR that has changed
			}
			return err
		})
	}
	err := group.Wait()
	for i, csr := range victims {
		if gone[i] || changed[i] {
			c.awaitObserved(ctx, csr, gone[i])
		}
	}
	return err
}

// selectVictims chooses CSRs to evict until their total weight reaches targetWeight. CSRs for which recentlyIssuedLate is true
// are chosen last.
func selectVictims(requests []*certificatesv1.CertificateSigningRequest, targetWeight int, now time.Time) (victims []*certificatesv1.CertificateSigningRequest) {
	var late []*certificatesv1.CertificateSigningRequest
	for _, csr := range evictionOrder(requests, now) {
		switch {
		case targetWeight <= 0:
			return victims
		case recentlyIssuedLate(csr, now):
			late = append(late, csr)
		default:
			victims, targetWeight = append(victims, csr), targetWeight-weight(csr)
		}
	}
	for _, csr := range late {
		if targetWeight <= 0 {
			break
		}
		victims, targetWeight = append(victims, csr), targetWeight-weight(csr)
	}
	return victims
}

// recentlyIssuedLate reports whether a CSR's certificate was issued long after approval, and so recently that the requestor may
// not have fetched it yet. Call it only for eviction candidates, because it may parse the certificate.
func recentlyIssuedLate(request *certificatesv1.CertificateSigningRequest, now time.Time) bool {
	state, since := csr.StateOf(request)
	if state != csr.Issued {
		return false
	}
	notBefore, _, ok := csr.ValidityOf(request)
	return ok && notBefore.After(since.Add(usualBackdate)) && now.Sub(estimateIssuance(notBefore, since, now)) < fetchGrace
}

// awaitObserved waits until the informer cache shows that a CSR was deleted or, after a conflict, that it has changed. Without
// this wait, the next eviction pass would count a deleted CSR and evict too many, or retry the conflicting delete in a busy loop.
func (c *Controller) awaitObserved(ctx context.Context, csr *certificatesv1.CertificateSigningRequest, gone bool) {
	_ = wait.PollUntilContextCancel(ctx, informerPeriod, true, func(context.Context) (bool, error) { // fails only at shutdown
		object, _, _ := c.config.Informer.GetStore().GetByKey(csr.Name) // an informer's store never fails
		found, ok := object.(*certificatesv1.CertificateSigningRequest)
		return !ok || found.UID != csr.UID || !notTerminating(found) || (!gone && found.ResourceVersion != csr.ResourceVersion), nil
	})
}

// evictionOrder returns the CSRs in the order in which to evict them. First come the CSRs that finished more than fetchGrace ago,
// oldest first. Next come the oldest CSRs of whichever user has the most CSRs. A client that floods the server therefore loses
// its own CSRs first.
func evictionOrder(requests []*certificatesv1.CertificateSigningRequest, now time.Time) []*certificatesv1.CertificateSigningRequest {
	type candidate struct {
		request *certificatesv1.CertificateSigningRequest
		awaited bool
		since   time.Time
		// userWeight is the total weight of this CSR and the same user's newer CSRs. It excludes CSRs that finished more than
		// fetchGrace ago.
		userWeight int
	}
	candidates := make([]candidate, 0, len(requests))
	for _, request := range requests {
		state, since := csr.StateOf(request)
		awaited := state == csr.Pending || state == csr.Unissued || now.Sub(since) < fetchGrace
		candidates = append(candidates, candidate{request: request, since: since, awaited: awaited})
	}
	slices.SortFunc(candidates, func(a, b candidate) int { return b.since.Compare(a.since) })
	weightByUser := map[string]int{}
	for i := range candidates {
		if c := &candidates[i]; c.awaited {
			weightByUser[c.request.Spec.Username] += weight(c.request)
			c.userWeight = weightByUser[c.request.Spec.Username]
		}
	}
	slices.SortStableFunc(candidates, func(a, b candidate) int {
		switch {
		case a.awaited != b.awaited && b.awaited:
			return -1
		case a.awaited != b.awaited:
			return 1
		}
		return cmp.Or(cmp.Compare(b.userWeight, a.userWeight), a.since.Compare(b.since))
	})
	sorted := make([]*certificatesv1.CertificateSigningRequest, 0, len(candidates))
	for _, c := range candidates {
		sorted = append(sorted, c.request)
	}
	return sorted
}
