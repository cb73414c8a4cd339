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

func (m *Mirror) list(ctx context.Context) error {
	began := time.Now()
	entries, revision, err := m.store.list(ctx)
	if err != nil {
		return err
	}
	var removed []string
	for _, e := range m.entries() {
		removed = append(removed, e.Name)
	}
	m.update(entries, removed)
	m.setStatus(func(s *status) { s.revision = revision })
	m.confirmed(began)
	return nil
}

// revisionRead is the result of a linearizable read of etcd's revision. Once the watch reaches that revision, the Set is
// known to be current.
type revisionRead struct {
	began, ended time.Time
	revision     int64
	err          error
}

// listAndWatch applies changes from etcd and checks that the Set is current, until the watch fails or must be restarted.
func (m *Mirror) listAndWatch(ctx context.Context) error {
	if m.currentStatus().revision == 0 {
		if err := m.list(ctx); err != nil {
			return err
		}
	}
	watcher, err := m.store.NewWatcher()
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
	wg.Go(func() { m.readRevisions(ctx, reads) })
	wg.Go(func() { watchEnded <- m.watch(ctx, watcher) })
	wg.Go(func() {
		for range progressWanted {
			_ = watcher.RequestProgress(ctx) // if this fails, the loop below returns errWatchStalled
		}
	})
	defer close(progressWanted)

	relist := time.NewTicker(logPeriod)
	defer relist.Stop()
	m.requestConfirmation()
	var pending []revisionRead
	for {
		s := m.currentStatus()
		pending = slices.DeleteFunc(pending, func(r revisionRead) bool {
			if r.revision <= s.revision {
				m.confirmed(r.began)
			}
			return r.revision <= s.revision
		})
		var repeat <-chan time.Time
		if len(pending) > 0 {
			// Extend the timeout by the latency of the read, so that a slow etcd member is not treated as unresponsive.
			if r := pending[0]; time.Since(r.ended) > confirmPeriod+r.ended.Sub(r.began) {
				return errWatchStalled
			}
			select {
			case progressWanted <- struct{}{}:
			default:
			}
			repeat = time.After(progressPeriod)
		}
		select {
		case r := <-reads:
			if errors.Is(r.err, errRolledBack) {
				return m.forceRelist(cancel, watchEnded, r.err)
			} else if r.err != nil {
				m.failed(r.err)
			} else {
				pending = append(pending, r)
			}
		case <-relist.C:
			// Relist to retry unreadable revocations, because a missing encryption key may have been added.
			if len(m.unreadable()) > 0 {
				return m.forceRelist(cancel, watchEnded, nil)
			}
		case err := <-watchEnded:
			return err
		case <-s.updated:
		case <-repeat:
		}
	}
}

// forceRelist forces a relist on the next attempt. It stops the watch first, so that the watch cannot set the revision
// again.
func (m *Mirror) forceRelist(cancel context.CancelFunc, watchEnded <-chan error, err error) error {
	cancel()
	<-watchEnded //nolint:errcheck // it is the result of the cancellation
	m.setStatus(func(s *status) { s.revision = 0 })
	return err
}

// readRevisions reads etcd's revision periodically and on request, until ctx is done. If a read takes longer than retryPeriod,
// the next read can start anyway. An unresponsive etcd member therefore delays only the reads that are sent to it.
func (m *Mirror) readRevisions(ctx context.Context, reads chan<- revisionRead) {
	var wg sync.WaitGroup
	defer wg.Wait()
	for {
		var periodic <-chan time.Time
		if !m.exclusive {
			periodic = time.After(wait.Jitter(confirmPeriod/2, 1))
		}
		select {
		case <-ctx.Done():
			return
		case <-m.checkRequested:
		case <-periodic:
		}
		done := make(chan struct{})
		wg.Go(func() {
			defer close(done)
			select {
			case reads <- m.readRevision(ctx):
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

func (m *Mirror) readRevision(ctx context.Context) revisionRead {
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	known, r := m.currentStatus().revision, revisionRead{began: time.Now()}
	if r.revision, r.err = m.store.revision(ctx); r.err == nil && r.revision < known {
		r.err = errRolledBack
	}
	r.ended = time.Now()
	return r
}

func (m *Mirror) watch(ctx context.Context, watcher clientv3.Watcher) error {
	for response := range watcher.Watch(ctx, m.store.prefix, clientv3.WithPrefix(), clientv3.WithRev(m.currentStatus().revision+1)) {
		if response.CompactRevision != 0 {
			m.setStatus(func(s *status) { s.revision = 0 })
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
			if revision = event.Kv.ModRevision; event.Type == clientv3.EventTypeDelete {
				m.update(nil, []string{m.store.name(event.Kv)})
			} else {
				m.update([]*entry{m.store.entry(ctx, event.Kv)}, nil)
			}
		}
		m.setStatus(func(s *status) { s.revision = max(s.revision, revision) })
	}
	return errors.New("the watch has ended")
}
