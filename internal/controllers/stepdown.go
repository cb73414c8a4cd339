// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"net/http"
	"time"

	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/sleep"
)

const (
	// storageGrace is how long a leader's storage checks may fail before it steps down.
	storageGrace = 5 * time.Second
	// stepDownPause is how long a former leader waits before it rejoins the election. It exceeds the other replicas' polling
	// interval, so that they can take over. If none does, this replica leads again, which is useful because it can sign pod
	// certificates without etcd.
	stepDownPause = 3 * retryPeriod
)

// leadWhileHealthy calls runAsLeader, and cancels it if the storage checks keep failing. It returns true in that case.
func (c *candidate) leadWhileHealthy(ctx context.Context) (steppedDown bool) {
	ctx, cancel := context.WithCancel(ctx)
	outage := make(chan bool)
	go func() {
		found := c.waitForStorageOutage(ctx)
		cancel()
		outage <- found
	}()
	c.runAsLeader(ctx)
	cancel()
	return <-outage
}

// waitForStorageOutage returns true once the storage checks have failed for storageGrace, or false when ctx is done.
func (c *candidate) waitForStorageOutage(ctx context.Context) bool {
	for lastHealthy := time.Now(); ; {
		if !sleep.For(ctx, retryPeriod) {
			return false
		}
		if err := c.checkStorage(ctx); err == nil {
			lastHealthy = time.Now()
		} else if ctx.Err() == nil && time.Since(lastHealthy) >= storageGrace {
			klog.FromContext(ctx).Error(err, "Cannot reach etcd; offering the leader Lease to the other replicas", "lease", c.name)
			return true
		}
	}
}

func (c *candidate) checkStorage(ctx context.Context) error {
	for _, check := range c.storageChecks {
		if err := check.Check(new(http.Request).WithContext(ctx)); err != nil {
			return err
		}
	}
	return nil
}
