// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"context"
	"slices"
	"sync"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"
)

// Mirror keeps a Set in sync with the revocations in etcd.
type Mirror struct {
	*Set
	*follower
}

// NewMirror returns a Mirror with an empty Set. Pass exclusive=true only for embedded etcd, to which no other process writes.
func NewMirror(exclusive bool) *Mirror {
	m := &Mirror{Set: newSet()}
	m.follower = newFollower(m, "certificate revocations", exclusive)
	return m
}

func (m *Mirror) load(ctx context.Context) (int64, error) {
	var entries []*entry
	revision, err := m.store.list(ctx, m.store.prefix, true, func(kv *mvccpb.KeyValue) { entries = append(entries, m.store.entry(ctx, kv)) })
	if err != nil {
		return 0, err
	}
	var removed []string
	for _, e := range m.entries() {
		removed = append(removed, e.Name)
	}
	m.update(entries, removed)
	return revision, nil
}

func (m *Mirror) apply(ctx context.Context, event *clientv3.Event) {
	if event.Type == clientv3.EventTypeDelete {
		m.update(nil, []string{m.store.name(event.Kv)})
	} else {
		m.update([]*entry{m.store.entry(ctx, event.Kv)}, nil)
	}
}

// needsReload retries unreadable revocations, because a missing encryption key may have been added.
func (m *Mirror) needsReload() bool { return len(m.unreadable()) > 0 }

// Check returns an error if the set is not loaded, or may lack a revocation that was created more than maxAge ago.
func (m *Mirror) Check() error {
	s := m.currentStatus()
	mayBeStale := !m.exclusive && tooOld(s.confirmedAt)
	if s.confirmedAt.IsZero() || mayBeStale {
		return s.err(m.what)
	}
	return nil
}

// Confirm waits until the set has every revocation that was acknowledged before the call.
func (m *Mirror) Confirm(ctx context.Context) error {
	if m.exclusive && m.Check() == nil {
		// No wait is needed. Only this process creates revocations, and it adds each one to the Set before acknowledging it.
		return nil
	}
	return m.sync(ctx)
}

// Run keeps the set up to date until ctx is done.
func (m *Mirror) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { m.report(ctx) })
	m.follow(ctx)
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
