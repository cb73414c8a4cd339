// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package sleep provides a pause that ends with its context.
package sleep

import (
	"context"
	"time"
)

// For waits for the duration and returns true, or returns false as soon as ctx is done.
func For(ctx context.Context, duration time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(duration):
		return true
	}
}
