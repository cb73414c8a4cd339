// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"context"
	"crypto/tls"
	"errors"
	"slices"
	"time"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
)

// fullReadPeriod is the longest time between two passes that read everything. They notice what the check does not cover.
const fullReadPeriod = 24 * time.Hour

// idleState is what Watch knows after a pass that has left nothing to do.
type idleState struct {
	*renewalCheck
	// until is the time of the next pass.
	until time.Time
}

func (r *watcher) idleAfter(state renewalState, result Result) *idleState {
	if !state.unchanged || r.nextFullRead.IsZero() {
		r.nextFullRead = time.Now().Add(between(fullReadPeriod*9/10, fullReadPeriod)).Round(0)
	}
	return &idleState{state.check, slices.MinFunc([]time.Time{r.nextRenewal(result), r.nextFullRead}, time.Time.Compare)}
}

// isIdle reports whether there is still nothing to do. After an error, the check can be repeated.
func (r *watcher) isIdle(ctx context.Context, idle *idleState) (bool, error) {
	if idle == nil || idle.tag == "" || !time.Now().Before(idle.until) || idle.files != r.fingerprint() {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	tag, err := idle.checker.Tag(ctx, idle.query, idle.tag)
	// A whole pass uses the server's newer roots, or explains the problem.
	if errors.Is(err, caclient.ErrNoCheck) || errors.As(err, new(*tls.CertificateVerificationError)) {
		return false, nil
	}
	return err != nil || tag == idle.tag, err
}
