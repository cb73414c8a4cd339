// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/registry/generic"

	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
)

const (
	// maxAge is how long the cached revocations count as current after they were last confirmed against etcd. It is longer than an
	// etcd leader election, which takes 1 to 2 s by default.
	maxAge = keyring.MaxStaleness
	// confirmPeriod is the maximum interval between background checks that the cached revocations match etcd.
	confirmPeriod = time.Second
	// confirmTimeout is how long a request waits for the check that the cached revocations match etcd.
	confirmTimeout = 5 * time.Second
	// retryPeriod is the pause after a failure. logPeriod is the minimum interval between logged errors.
	retryPeriod = 250 * time.Millisecond
	logPeriod   = 30 * time.Second
)

// follower keeps a cache in sync with the objects of one resource in etcd, and tracks when it was last known to be current.
//
// An open watch does not prove that the cache is current, because a watch on a partitioned etcd member receives no events. Instead,
// the follower reads etcd's revision with a linearizable read, and waits for the watch to reach that revision. This check is called
// a confirmation.
type follower struct {
	cache followedCache
	// what names the objects in errors.
	what  string
	store store
	// exclusive is true if only this process writes to etcd. There are then no periodic confirmations.
	exclusive bool
	// checkRequested is signaled to request an immediate confirmation.
	checkRequested chan struct{}
	// BeforeRelist, if set, is called when etcd's history no longer continues that of the cache. The cache is not confirmed
	// until a call succeeds. wentBack is true if etcd had an older revision.
	BeforeRelist func(ctx context.Context, wentBack bool) error
	// Only the goroutine of follow and its watch use wentBack and compacted.
	wentBack, compacted bool

	statusMu sync.RWMutex
	status   status
}

// followedCache is what a follower maintains.
type followedCache interface {
	// load replaces the contents with those of the store, and returns the revision after which to apply events.
	load(ctx context.Context) (revision int64, _ error)
	apply(ctx context.Context, event *clientv3.Event)
	// needsReload is called periodically.
	needsReload() bool
}

type status struct {
	// revision is the etcd revision that the cache reflects, or 0 if a relist is needed.
	revision int64
	// confirmedAt is the start time of the last successful check against etcd. failedAt is the time at which the last check failed.
	confirmedAt, failedAt time.Time
	failure               error
	// The updated channel is closed when this status is replaced.
	updated chan struct{}
}

func newFollower(cache followedCache, what string, exclusive bool) *follower {
	return &follower{
		cache: cache, what: what, exclusive: exclusive, checkRequested: make(chan struct{}, 1), status: status{updated: make(chan struct{})},
	}
}

// Open sets the etcd client and the storage options of the resource. Call it before Run and before any request.
func (f *follower) Open(client Etcd, options generic.RESTOptions) {
	f.store = newStore(client, options)
}

func (f *follower) currentStatus() status {
	f.statusMu.RLock()
	defer f.statusMu.RUnlock()
	return f.status
}

func (f *follower) setStatus(change func(*status)) {
	f.statusMu.Lock()
	defer f.statusMu.Unlock()
	change(&f.status)
	close(f.status.updated)
	f.status.updated = make(chan struct{})
}

func (f *follower) confirmed(began time.Time) {
	f.setStatus(func(s *status) {
		if began.After(s.confirmedAt) {
			s.confirmedAt, s.failure = began, nil
		}
	})
}

func (f *follower) failed(err error) {
	f.setStatus(func(s *status) { s.failedAt, s.failure = time.Now(), err })
}

// tooOld reports whether t is more than maxAge ago. It also checks the wall clock, because the monotonic clock stops while
// the machine is suspended.
func tooOld(t time.Time) bool { return time.Since(t) > maxAge || time.Since(t.Round(0)) > maxAge }

func (s status) err(what string) error {
	cause := cmp.Or(s.failure, errors.New("no response from etcd"))
	if s.confirmedAt.IsZero() {
		return fmt.Errorf("the %s are not loaded yet: %w", what, cause)
	}
	return fmt.Errorf("the %s were last confirmed %s ago: %w", what, time.Since(s.confirmedAt).Round(time.Second), cause)
}

// sync waits until the cache has every object that was stored before the call. It tolerates brief etcd failures, such as a
// leader election, but fails fast once the last successful check is older than maxAge.
func (f *follower) sync(ctx context.Context) error {
	asked := time.Now()
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	f.requestConfirmation()
	for {
		s := f.currentStatus()
		if !s.confirmedAt.Before(asked) {
			return nil
		}
		if s.failedAt.After(asked) && tooOld(s.confirmedAt) {
			return s.err(f.what)
		}
		select {
		case <-s.updated:
		case <-ctx.Done():
			return s.err(f.what)
		}
	}
}

func (f *follower) requestConfirmation() {
	select {
	case f.checkRequested <- struct{}{}:
	default: // already requested
	}
}

// WaitLoaded waits until the initial list is loaded or ctx is done.
func (f *follower) WaitLoaded(ctx context.Context) {
	for s := f.currentStatus(); s.confirmedAt.IsZero(); s = f.currentStatus() {
		select {
		case <-s.updated:
		case <-ctx.Done():
			return
		}
	}
}

// follow keeps the cache up to date until ctx is done.
func (f *follower) follow(ctx context.Context) {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := f.listAndWatch(ctx); err != nil && ctx.Err() == nil {
			f.failed(err)
		}
	}, retryPeriod)
}
