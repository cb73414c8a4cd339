// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package steadyclock provides the time for decisions that cannot be undone, such as deleting what has expired.
//
// A system clock that is far ahead makes everything look expired, and after a restart that looks the same as a long
// outage. So this clock advances only while a server runs, until the system clock has disagreed for a week.
package steadyclock

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/printable"
	"github.com/pinnace-io/pinnace/internal/sleep"
)

const (
	savePeriod  = 10 * time.Minute
	etcdTimeout = 30 * time.Second
	// tolerance is the largest step of the system clock that is accepted at once. It covers savePeriod and a restart.
	tolerance = 15 * time.Minute
	// maxDoubt is how long an administrator has to correct the system clock.
	maxDoubt = 7 * 24 * time.Hour
)

// Clock is never ahead of the system clock. It is safe for concurrent use.
type Clock struct {
	system clock.PassiveClock
	kv     clientv3.KV
	key    string

	mu   sync.Mutex
	last reading
	// readAt is the monotonic time of last.
	readAt time.Time
}

// reading is the value of the etcd key.
type reading struct {
	Time time.Time `json:"time"`
	// Doubt is the running time for which the system clock has disagreed with Time.
	Doubt time.Duration `json:"doubt,omitempty"`
	// Lead is the least by which the system clock has been ahead during Doubt. A later jump needs its own week.
	Lead time.Duration `json:"lead,omitempty"`
}

// Open continues from the time that a server has last stored at an etcd key. The caller must start Run.
func Open(ctx context.Context, system clock.PassiveClock, kv clientv3.KV, key string) (*Clock, error) {
	ctx, cancel := context.WithTimeout(ctx, etcdTimeout)
	defer cancel()
	stored, err := kv.Get(ctx, key)
	if err != nil {
		return nil, fmt.Errorf("reading the time of the last run from etcd: %w", err)
	}
	c := &Clock{system: system, kv: kv, key: key, readAt: time.Now()}
	if len(stored.Kvs) > 0 {
		_ = json.Unmarshal(stored.Kvs[0].Value, &c.last) // without a time, the system clock applies
	}
	c.save(ctx)
	if system.Since(c.Now()) > tolerance {
		klog.FromContext(ctx).Info("The system clock is ahead of the last run; what has expired since then is deleted up to a week later",
			"lastRun", printable.Time(c.Now()))
	}
	return c, nil
}

// Now implements clock.PassiveClock.
func (c *Clock) Now() time.Time {
	steady, system := c.read().Time, c.system.Now()
	if system.Before(steady) {
		return system
	}
	return steady
}

// Since implements clock.PassiveClock.
func (c *Clock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

func (c *Clock) read() reading {
	c.mu.Lock()
	defer c.mu.Unlock()
	isFirst, elapsed := c.last.Time.IsZero(), time.Since(c.readAt)
	c.readAt = c.readAt.Add(elapsed)
	steady := c.last.Time.Add(elapsed)
	system := c.system.Now().Round(0) // compare wall times
	switch lead := system.Sub(steady); {
	case isFirst || lead.Abs() <= tolerance:
		c.last = reading{Time: system}
	case c.last.Lead == 0:
		c.last = reading{Time: steady, Lead: lead}
	case c.last.Doubt+elapsed < maxDoubt:
		c.last = reading{Time: steady, Lead: min(c.last.Lead, lead), Doubt: c.last.Doubt + elapsed}
	default:
		c.last = reading{Time: steady.Add(min(c.last.Lead, lead))}
	}
	return c.last
}

// Run stores the time periodically, until ctx is done.
func (c *Clock) Run(ctx context.Context) {
	for sleep.For(ctx, savePeriod) {
		c.save(ctx)
	}
}

// save tolerates a failure, because an older stored time only delays deletions.
func (c *Clock) save(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, etcdTimeout)
	defer cancel()
	content, err := json.Marshal(c.read())
	if err == nil {
		_, err = c.kv.Put(ctx, c.key, string(content))
	}
	if err != nil {
		klog.FromContext(ctx).V(2).Info("Failed to store the time in etcd", "err", err)
	}
}
