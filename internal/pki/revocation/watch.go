// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/util/wait"
)

// progressPeriod is the interval between watch progress requests. They are repeated because etcd ignores them while the
// watch is catching up.
const progressPeriod = 50 * time.Millisecond

var (
	errWatchStalled = errors.New("the watch does not reach etcd's current revision")
	errRolledBack   = errors.New("etcd has an older revision than before")
)

func (f *follower) list(ctx context.Context) error {
	if f.BeforeRelist != nil && (f.wentBack || f.compacted) {
		ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
		defer cancel()
		if err := f.BeforeRelist(ctx, f.wentBack); err != nil {
			return err
		}
	}
	f.wentBack, f.compacted = false, false
	began := time.Now()
	revision, err := f.cache.load(ctx)
	if err != nil {
		return err
	}
	f.setStatus(func(s *status) { s.revision = revision })
	f.confirmed(began)
	return nil
}

// revisionRead is the result of a linearizable read of etcd's revision. Once the watch reaches that revision, the cache is
// known to be current.
type revisionRead struct {
	began, ended time.Time
	revision     int64
	err          error
}

// listAndWatch applies changes from etcd and checks that the cache is current, until the watch fails or must be restarted.
func (f *follower) listAndWatch(ctx context.Context) error {
	if f.currentStatus().revision == 0 {
		if err := f.list(ctx); err != nil {
			return err
		}
	}
	watcher, err := f.store.NewWatcher()
	if err != nil {
		return err
	}
	var wg sync.WaitGroup
	defer wg.Wait()
	defer watcher.Close()
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(ctx))
	defer cancel()

	// Calls to the watcher block while its etcd member is unresponsive. Run them in goroutines, so that the loop below can detect
	// the stall.
	reads, watchEnded, progressWanted := make(chan revisionRead), make(chan error, 1), make(chan struct{}, 1)
	wg.Go(func() { f.readRevisions(ctx, reads) })
	wg.Go(func() { watchEnded <- f.watch(ctx, watcher) })
	wg.Go(func() {
		for range progressWanted {
			_ = watcher.RequestProgress(ctx) // if this fails, the loop below returns errWatchStalled
		}
	})
	defer close(progressWanted)

	relist := time.NewTicker(logPeriod)
	defer relist.Stop()
	f.requestConfirmation()
	var pending []revisionRead
	for {
		s := f.currentStatus()
		pending = slices.DeleteFunc(pending, func(r revisionRead) bool {
			if r.revision <= s.revision {
				f.confirmed(r.began)
			}
			return r.revision <= s.revision
		})
		var (
			repeat  <-chan time.Time
			updated <-chan struct{} // without a pending read, an event need not wake this loop
		)
		if len(pending) > 0 {
			// Extend the timeout by the latency of the read, so that a slow etcd member is not treated as unresponsive.
			if r := pending[0]; time.Since(r.ended) > confirmPeriod+r.ended.Sub(r.began) {
				return errWatchStalled
			}
			select {
			case progressWanted <- struct{}{}:
			default:
			}
			repeat, updated = time.After(progressPeriod), s.updated
		}
		select {
		case r := <-reads:
			if errors.Is(r.err, errRolledBack) {
				f.wentBack = true
				return f.forceRelist(cancel, watchEnded, r.err)
			} else if r.err != nil {
				f.failed(r.err)
			} else {
				pending = append(pending, r)
			}
		case <-relist.C:
			if f.cache.needsReload() {
				return f.forceRelist(cancel, watchEnded, nil)
			}
		case err := <-watchEnded:
			return err
		case <-updated:
		case <-repeat:
		}
	}
}

// forceRelist forces a relist on the next attempt. It stops the watch first, so that the watch cannot set the revision
// again.
func (f *follower) forceRelist(cancel context.CancelFunc, watchEnded <-chan error, err error) error {
	cancel()
	<-watchEnded //nolint:errcheck // it is the result of the cancellation
	f.setStatus(func(s *status) { s.revision = 0 })
	return err
}

// readRevisions reads etcd's revision periodically and on request, until ctx is done. If a read takes longer than retryPeriod,
// the next read can start anyway. An unresponsive etcd member therefore delays only the reads that are sent to it.
func (f *follower) readRevisions(ctx context.Context, reads chan<- revisionRead) {
	var wg sync.WaitGroup
	defer wg.Wait()
	for {
		var periodic <-chan time.Time
		if !f.exclusive {
			periodic = time.After(wait.Jitter(confirmPeriod/2, 1))
		}
		select {
		case <-ctx.Done():
			return
		case <-f.checkRequested:
		case <-periodic:
		}
		done := make(chan struct{})
		wg.Go(func() {
			defer close(done)
			select {
			case reads <- f.readRevision(ctx):
			case <-ctx.Done():
			}
		})
		select {
		case <-done:
		case <-ctx.Done():
		case <-time.After(retryPeriod):
		}
	}
}

func (f *follower) readRevision(ctx context.Context) revisionRead {
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	known, r := f.currentStatus().revision, revisionRead{began: time.Now()}
	r.revision, r.err = f.store.revision(ctx)
	if r.err == nil && r.revision < known { // one response is not enough to suspend every grant
		r.revision, r.err = f.store.revision(ctx)
	}
	if r.err == nil && r.revision < known {
		r.err = errRolledBack
	}
	r.ended = time.Now()
	return r
}

func (f *follower) watch(ctx context.Context, watcher clientv3.Watcher) error {
	from := clientv3.WithRev(f.currentStatus().revision + 1)
	for response := range watcher.Watch(ctx, f.store.prefix, clientv3.WithPrefix(), clientv3.WithPrevKV(), from) {
		if response.CompactRevision != 0 {
			f.compacted = true
			f.setStatus(func(s *status) { s.revision = 0 })
			return nil
		}
		if err := response.Err(); err != nil {
			return err
		}
		var revision int64
		if response.IsProgressNotify() {
			revision = response.Header.Revision
		}
		for _, event := range response.Events {
			revision = event.Kv.ModRevision
			f.cache.apply(ctx, event)
		}
		f.setStatus(func(s *status) { s.revision = max(s.revision, revision) })
	}
	return errors.New("the watch has ended")
}
