// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package sleep

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		start := time.Now()
		if completed := For(ctx, time.Second); !completed || time.Since(start) != time.Second {
			t.Errorf("got %t after %s, want true after 1s", completed, time.Since(start))
		}
		if completed := For(ctx, time.Hour); completed || time.Since(start) != time.Minute {
			t.Errorf("got %t after %s, want false after 1m", completed, time.Since(start))
		}
	})
}
