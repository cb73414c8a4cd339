// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"math"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"
	"k8s.io/utils/clock"
)

// RunWithRestarts runs the named controllers until ctx is done and all have returned. A controller that fails is restarted with
// backoff, so its failure does not stop the API server or the other controllers.
func RunWithRestarts(ctx context.Context, controllers map[string]func(context.Context) error) {
	var wg sync.WaitGroup
	defer wg.Wait()
	for name, run := range controllers {
		wg.Go(func() {
			logger := klog.FromContext(ctx).WithValues("controller", name)
			backoff := wait.Backoff{Duration: time.Second, Factor: 2, Cap: time.Minute, Steps: math.MaxInt32}
			delay := backoff.DelayWithReset(clock.RealClock{}, 10*time.Minute)
			// The error can be ignored, because it only means that ctx is done.
			_ = delay.Until(klog.NewContext(ctx, logger), true, true, func(ctx context.Context) (bool, error) {
				err := run(ctx)
				if err != nil && ctx.Err() == nil {
					logger.Error(err, "Controller failed; restarting it")
				}
				return err == nil, nil
			})
		})
	}
	<-ctx.Done()
}
