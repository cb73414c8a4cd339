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
	// since is the wall-clock time of the pass, and until that of the next one.
	since, until time.Time
}

func (r *watcher) idleAfter(state renewalState, result Result) *idleState {
	if !state.unchanged || r.nextFullRead.IsZero() || time.Until(r.nextFullRead) > fullReadPeriod {
		r.nextFullRead = time.Now().Add(between(fullReadPeriod*9/10, fullReadPeriod)).Round(0)
	}
	until := slices.MinFunc([]time.Time{r.nextRenewal(result), r.nextFullRead}, time.Time.Compare)
	return &idleState{renewalCheck: state.check, since: time.Now().Round(0), until: until}
}

// covers reports whether no pass is needed at a time. A clock that was set back can have made the certificate due.
func (s *idleState) covers(now time.Time) bool { return !now.Before(s.since) && now.Before(s.until) }

// isIdle reports whether there is still nothing to do. After an error, the check can be repeated.
func (r *watcher) isIdle(ctx context.Context, idle *idleState) (bool, error) {
	if idle == nil || idle.tag == "" || !idle.covers(time.Now()) || idle.files != r.fingerprint() {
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
