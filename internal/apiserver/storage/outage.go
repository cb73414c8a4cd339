// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"context"
	"net/http"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"k8s.io/apiserver/pkg/server/healthz"

	"github.com/pinnace-io/pinnace/internal/sleep"
)

const (
	// probeInterval is how long a request may be pending before it triggers an etcd health check.
	probeInterval = 2 * time.Second
	// retryInterval is the pause between repeated health checks. The backend caches a check's result for the same duration.
	retryInterval = time.Second
	// electionGrace is how long health checks may fail before etcd counts as down. An election takes 1 to 2 s by default.
	electionGrace = 4 * time.Second
)

// outageDetector distinguishes an etcd outage from a leader election. All requests share one detector, so only the
// first requests during an outage wait for electionGrace.
type outageDetector struct {
	checks []healthz.HealthChecker

	mu sync.Mutex
	// firstFailure and lastFailure are the start and end of the current series of failed checks. A successful check resets
	// lastFailure.
	firstFailure, lastFailure time.Time
}

// waitForOutage returns true once etcd is down, or false when ctx is done.
func (d *outageDetector) waitForOutage(ctx context.Context) bool {
	for !d.probe(ctx) {
		if !sleep.For(ctx, retryInterval) {
			return false
		}
	}
	return ctx.Err() == nil
}

// confirmOutage is like waitForOutage, but also returns false as soon as a check succeeds.
func (d *outageDetector) confirmOutage(ctx context.Context) bool {
	for !d.probe(ctx) {
		d.mu.Lock()
		recovered := d.lastFailure.IsZero()
		d.mu.Unlock()
		if recovered {
			return false
		}
		if !sleep.For(ctx, retryInterval) {
			return false
		}
	}
	return true
}

// probe reports whether etcd refuses connections, or has failed all checks for electionGrace.
func (d *outageDetector) probe(ctx context.Context) bool {
	started := time.Now()
	var err error
	for _, check := range d.checks {
		if err = check.Check(new(http.Request).WithContext(ctx)); err != nil {
			break
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if err == nil {
		d.lastFailure = time.Time{}
		return false
	}
	// Start a new series of failures after a long gap. Checks run only while requests are pending, so etcd may have recovered in
	// between.
	if started.Sub(d.lastFailure) > electionGrace {
		d.firstFailure = started
	}
	d.lastFailure = time.Now()
	return status.Code(err) == codes.Unavailable || d.lastFailure.Sub(d.firstFailure) >= electionGrace
}
