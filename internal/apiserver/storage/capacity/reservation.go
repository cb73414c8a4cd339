// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"context"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/pinnace-io/pinnace/internal/memory"
)

// These limits are percentages of the Go memory limit. maxStoredPercent leaves enough to update any object while memory is full.
const (
	maxBodyPercent   = 50
	maxStoredPercent = 35
)

// unreservedBytes is the estimated memory that a request may use without reserving it.
const unreservedBytes = 256 << 10

func percentOfLimit(percent int64) int64 { return memory.Limit() / 100 * percent }

// reservation is the memory of one request for its items. Their number is known only once the request has been admitted for its
// bytes, so they have budgets of their own: requests that hold a part of one budget and wait for more of it would deadlock.
type reservation struct {
	guard   *Guard
	budgets []*semaphore.Weighted
	// own is true for a request of the server itself, which waits but is not refused.
	own bool
	// admitted is the memory that the request has reserved for its bytes.
	admitted int64
	// relocates is true for a JSON patch that can move a stored list to a field with larger entries.
	relocates bool

	// mu guards the remaining fields, because a handler can outlive its request.
	mu sync.Mutex
	// body is the estimate for the body. covered is the total that has been granted.
	body, covered int64
	release       func()
	ended         bool
}

// setBody reserves the memory for the request's body.
func (r *reservation) setBody(ctx context.Context, cost int64) error {
	if allowed := percentOfLimit(maxBodyPercent); cost > allowed && !r.own {
		return neverFits("this body", cost, allowed)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.body = cost
	return r.cover(ctx, cost, r.own)
}

func (r *reservation) bodyCost() int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.body
}

// addStored reserves the memory for the stored object that the request reads or changes. A small request that helps to
// delete the object is not refused, because an earlier release or a higher limit can have stored an object of any cost.
func (r *reservation) addStored(ctx context.Context, cost int64, helpsDeletion bool) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.relocates {
		cost *= 2
	}
	return r.cover(ctx, r.body+cost, r.own || (helpsDeletion && r.body <= unreservedBytes))
}

// cover waits until the request has total bytes. The caller holds r.mu.
func (r *reservation) cover(ctx context.Context, total int64, mustRun bool) error {
	need := total - r.admitted
	if r.ended || total <= r.covered || need <= unreservedBytes {
		return nil
	}
	r.releaseAll()
	release, err := acquire(ctx, need, r.budgets...)
	if err != nil {
		return err
	}
	r.release = release
	if shareOf(need) > userRequestsShare && !r.own {
		if err := r.exceedBudget(ctx, need, mustRun); err != nil {
			r.releaseAll()
			return err
		}
	}
	r.covered = total
	return nil
}

// exceedBudget admits a request that needs more than a user's whole budget. Only one of them runs at a time, in memory that is
// free. That memory is not set aside, because the request's own write would then be refused.
func (r *reservation) exceedBudget(ctx context.Context, need int64, mustRun bool) error {
	releaseTurn, err := acquire(ctx, need, r.guard.oversized)
	if err != nil {
		return err
	}
	releaseBudgets := r.release
	r.release = func() {
		releaseTurn()
		releaseBudgets()
	}
	if mustRun {
		return nil
	}
	if err := r.guard.memory.admit(ctx, need, maintenance); err != nil {
		return err
	}
	r.guard.memory.release(need, 0)
	return nil
}

func (r *reservation) releaseAll() {
	if r.release != nil {
		r.release()
	}
	r.release, r.covered = nil, 0
}

func (r *reservation) end() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.releaseAll()
	r.ended = true
}
