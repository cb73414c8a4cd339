// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/klog/v2"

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
	retryPeriod, logPeriod = 250 * time.Millisecond, 30 * time.Second
)

// Mirror keeps a Set in sync with the revocations in etcd, and tracks when the Set was last known to be current.
//
// An open watch does not prove that the Set is current, because a watch on a partitioned etcd member receives no events. Instead,
// the Mirror reads etcd's revision with a linearizable read, and waits for the watch to reach that revision. This check is called
// a confirmation.
type Mirror struct {
	*Set
	store store
	// exclusive is true if only this process writes to etcd. In that case, the Set is always current after its initial load.
	exclusive bool
	// checkRequested is signaled to request an immediate check that the Set matches etcd.
	checkRequested chan struct{}

	statusMu sync.RWMutex
	status   status
}

type status struct {
	// revision is the etcd revision that the set reflects, or 0 if a relist is needed.
	revision int64
	// confirmedAt is the start time of the last successful check against etcd. failedAt is the time at which the last check failed.
	confirmedAt, failedAt time.Time
	failure               error
	// The updated channel is closed when this status is replaced.
	updated chan struct{}
}

// NewMirror returns a Mirror with an empty Set. Pass exclusive=true only for embedded etcd, to which no other process writes.
func NewMirror(exclusive bool) *Mirror {
	return &Mirror{Set: newSet(), exclusive: exclusive, checkRequested: make(chan struct{}, 1), status: status{updated: make(chan struct{})}}
}

// Open sets the etcd client and the storage options of the revocations' registry. Call it before Run and before any
// request.
func (m *Mirror) Open(client Etcd, options generic.RESTOptions) { m.store = newStore(client, options) }

func (m *Mirror) currentStatus() status {
	m.statusMu.RLock()
	defer m.statusMu.RUnlock()
	return m.status
}

func (m *Mirror) setStatus(change func(*status)) {
	m.statusMu.Lock()
	defer m.statusMu.Unlock()
	change(&m.status)
	close(m.status.updated)
	m.status.updated = make(chan struct{})
}

func (m *Mirror) confirmed(began time.Time) {
	m.setStatus(func(s *status) {
		if began.After(s.confirmedAt) {
			s.confirmedAt, s.failure = began, nil
		}
	})
}

func (m *Mirror) failed(err error) {
	m.setStatus(func(s *status) { s.failedAt, s.failure = time.Now(), err })
}

// tooOld reports whether t is more than maxAge ago. It also checks the wall clock, because the monotonic clock stops while
// the machine is suspended.
func tooOld(t time.Time) bool { return time.Since(t) > maxAge || time.Since(t.Round(0)) > maxAge }

// Check returns an error if the set is not loaded, or may lack a revocation that was created more than maxAge ago.
func (m *Mirror) Check() error {
	if s := m.currentStatus(); s.confirmedAt.IsZero() || !m.exclusive && tooOld(s.confirmedAt) {
		return s.err()
	}
	return nil
}

func (s status) err() error {
	cause := cmp.Or(s.failure, errors.New("no response from etcd"))
	if s.confirmedAt.IsZero() {
		return fmt.Errorf("the certificate revocations are not loaded yet: %w", cause)
	}
	return fmt.Errorf("the certificate revocations were last confirmed %s ago: %w", time.Since(s.confirmedAt).Round(time.Second), cause)
}

// Confirm waits until the set has every revocation that was acknowledged before the call.
func (m *Mirror) Confirm(ctx context.Context) error {
	if m.exclusive && m.Check() == nil {
		// No wait is needed. Only this process creates revocations, and it adds each one to the Set before acknowledging it.
		return nil
	}
	return m.sync(ctx)
}

// sync waits until the set has every revocation that was stored before the call. It tolerates brief etcd failures, such as a
// leader election, but fails fast once the last successful check is older than maxAge.
func (m *Mirror) sync(ctx context.Context) error {
	asked := time.Now()
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	m.requestConfirmation()
	for {
		s := m.currentStatus()
		if !s.confirmedAt.Before(asked) {
			return nil
		}
		if s.failedAt.After(asked) && tooOld(s.confirmedAt) {
			return s.err()
		}
		select {
		case <-s.updated:
		case <-ctx.Done():
			return s.err()
		}
	}
}

func (m *Mirror) requestConfirmation() {
	select {
	case m.checkRequested <- struct{}{}:
	default: // already requested
	}
}

// WaitLoaded waits until the initial list of revocations is loaded or ctx is done.
func (m *Mirror) WaitLoaded(ctx context.Context) {
	for s := m.currentStatus(); s.confirmedAt.IsZero(); s = m.currentStatus() {
		select {
		case <-s.updated:
		case <-ctx.Done():
			return
		}
	}
}

// Run keeps the set up to date until ctx is done.
func (m *Mirror) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { m.report(ctx) })
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := m.listAndWatch(ctx); err != nil && ctx.Err() == nil {
			m.failed(err)
		}
	}, retryPeriod)
}

func (m *Mirror) report(ctx context.Context) {
	defer exportMetrics(m)()
	m.WaitLoaded(ctx)
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := m.Check(); err != nil {
			klog.FromContext(ctx).Error(err, "Certificate revocations may be outdated; refusing what depends on them")
		}
		if unreadable := m.unreadable(); len(unreadable) > 0 {
			klog.FromContext(ctx).Error(unreadable[0].unreadable, "A CertificateRevocation is unreadable; its serial number stays revoked. Revoke the certificate again to repair it",
				"name", unreadable[0].Name, "count", len(unreadable))
		}
	}, logPeriod)
}

func (m *Mirror) unreadable() []*entry {
	return slices.DeleteFunc(m.entries(), func(e *entry) bool { return e.unreadable == nil })
}
