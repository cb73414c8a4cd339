// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"time"

	"golang.org/x/time/rate"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/lru"
)

const (
	// After renewalBurst renewals, a series gets one per renewalPeriod. The shortest lifetime is twice that period.
	renewalBurst  = 100
	renewalPeriod = 5 * time.Minute
	// maxLimitedSeries bounds the memory for the limits.
	maxLimitedSeries = 4096
)

// renewalLimits keeps one machine from filling the database and the CRL. It holds a *rate.Limiter for each recent origin.
type renewalLimits struct{ byOrigin *lru.Cache }

func newRenewalLimits() renewalLimits { return renewalLimits{lru.New(maxLimitedSeries)} }

func (l renewalLimits) check(origin string, now time.Time) error {
	if limiter, found := l.byOrigin.Get(origin); found && limiter.(*rate.Limiter).TokensAt(now) < 1 {
		// Set no Retry-After, for which clients would wait silently.
		return apierrors.NewTooManyRequests("the certificate has renewed itself too often; try again in "+renewalPeriod.String(), 0)
	}
	return nil
}

// count is separate from check, so that refused requests and dry runs are free.
func (l renewalLimits) count(origin string, now time.Time) {
	limiter, found := l.byOrigin.Get(origin)
	if !found {
		limiter = rate.NewLimiter(rate.Every(renewalPeriod), renewalBurst)
		l.byOrigin.Add(origin, limiter)
	}
	limiter.(*rate.Limiter).ReserveN(now, 1)
}
