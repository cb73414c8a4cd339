// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestFlock(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "lock")
		holder, err := os.Create(path)
		require.NoError(t, err)
		waiter, err := os.Open(path)
		require.NoError(t, err)
		defer waiter.Close()
		require.NoError(t, Flock(t.Context(), holder, 0, nil))

		onSlowCalls := 0
		if err := Flock(t.Context(), waiter, time.Minute, func() { onSlowCalls++ }); !errors.Is(err, ErrLocked) || onSlowCalls != 1 {
			t.Errorf("got %v after %d onSlow calls, want ErrLocked after 1", err, onSlowCalls)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		if err := Flock(ctx, waiter, time.Minute, nil); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want the context's error", err)
		}
		time.AfterFunc(time.Second/2, func() { _ = holder.Close() })
		require.NoError(t, Flock(t.Context(), waiter, time.Minute, func() { t.Error("onSlow was called for a wait of less than a second") }))
	})
}
