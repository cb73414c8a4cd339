// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package watchprogress

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apiserver/pkg/storage/cacher"
	"k8s.io/apiserver/pkg/storage/cacher/progress"
	"k8s.io/utils/clock"
)

// This test fails if an upgrade of k8s.io/apiserver changes the timer that progressClock recognizes.
func TestProgressRequestPeriod(t *testing.T) {
	for want, timers := range map[time.Duration]progress.TickerFactory{
		upstreamPeriod: clock.RealClock{},
		shortPeriod:    Accelerate(cacher.Config{}).Clock,
	} {
		synctest.Test(t, func(t *testing.T) {
			requests := make(chan time.Time, 1)
			requester := progress.NewConditionalProgressRequester(func(context.Context) error {
				requests <- time.Now()
				return nil
			}, timers, nil)
			requester.Add()
			go requester.Run(t.Context().Done())
			first, second := <-requests, <-requests
			if got := second.Sub(first); got != want {
				t.Errorf("%T: progress is requested every %s, want %s", timers, got, want)
			}
		})
	}
}
