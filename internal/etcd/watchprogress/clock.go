// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package watchprogress

import (
	"time"

	"k8s.io/utils/clock"
)

const (
	// upstreamPeriod is progressRequestPeriod in k8s.io/apiserver/pkg/storage/cacher/progress. No other timer of the
	// watch cache has this duration.
	upstreamPeriod = 100 * time.Millisecond
	// shortPeriod replaces upstreamPeriod. The cache sends progress requests only while a read is waiting.
	shortPeriod = 2 * time.Millisecond
)

type progressClock struct{ clock.RealClock }

var _ clock.WithTicker = progressClock{}

func (c progressClock) NewTimer(d time.Duration) clock.Timer {
	if d != upstreamPeriod {
		return c.RealClock.NewTimer(d)
	}
	return progressTimer{c.RealClock.NewTimer(shortPeriod)}
}

type progressTimer struct{ clock.Timer }

func (t progressTimer) Reset(d time.Duration) bool { return t.Timer.Reset(min(d, shortPeriod)) }
