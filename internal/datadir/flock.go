// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"
)

const (
	lockRetryInterval = 20 * time.Millisecond
	// slowLockThreshold is how long Flock waits before it calls onSlow.
	slowLockThreshold = time.Second
)

// ErrLocked means that another process still held a lock when the timeout expired.
var ErrLocked = errors.New("locked by another process")

// Flock takes an exclusive flock(2) on file. Closing the file or exiting releases it, so a crash leaves no stale lock.
// It returns ErrLocked after timeout, and an error that wraps the context's cause if ctx is done first. If onSlow is
// not nil, it is called once when the wait exceeds a second.
//
// etcd's fileutil is not a substitute: on Linux it takes OFD locks, which do not conflict with the flocks held by
// released versions of Pinnace.
func Flock(ctx context.Context, file *os.File, timeout time.Duration, onSlow func()) error {
	for start := time.Now(); ; {
		err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		switch waited := time.Since(start); {
		case err == nil:
			return nil
		case !errors.Is(err, syscall.EWOULDBLOCK) && !errors.Is(err, syscall.EINTR):
			return fmt.Errorf("%s cannot be locked: %w", file.Name(), err)
		case waited >= timeout:
			return ErrLocked
		case waited >= slowLockThreshold && onSlow != nil:
			onSlow()
			onSlow = nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s: %w", file.Name(), context.Cause(ctx))
		case <-time.After(lockRetryInterval):
		}
	}
}
