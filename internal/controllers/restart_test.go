// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/klog/v2/ktesting"
)

func TestRunWithRestarts(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		_, ctx := ktesting.NewTestContext(t)
		ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
		defer cancel()
		type runs struct{ Failing, Finished, Blocking int }
		var got runs
		RunWithRestarts(ctx, map[string]func(context.Context) error{
			"failing":  func(context.Context) error { got.Failing++; return errors.New("failed") },
			"finished": func(context.Context) error { got.Finished++; return nil },
			"blocking": func(ctx context.Context) error {
				<-ctx.Done()
				time.Sleep(time.Second)
				got.Blocking++
				return ctx.Err()
			},
		})
		// The failing controller starts after 0, 1, 3, 7 and 15 seconds.
		if diff := cmp.Diff(runs{Failing: 5, Finished: 1, Blocking: 1}, got); diff != "" {
			t.Errorf("runs (-want +got):\n%s", diff)
		}
	})
}
