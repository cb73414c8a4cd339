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
	slowLockThreshold = time.Second
)

// ErrLocked means that another process still held a lock when the timeout expired.
var ErrLocked = errors.New("locked by another process")

// Flock takes an exclusive flock(2) on the file. The lock is released when the file is closed or the process exits, so a crash
// leaves no stale lock. Flock returns ErrLocked if the timeout expires. If ctx is done first, the error wraps the context's
// cause. If onSlow is not nil, it is called once when the wait exceeds a second.
//
// etcd's fileutil package cannot be used instead. On Linux it takes open file description (OFD) locks, which do not conflict with
// the flocks that released versions of Pinnace hold.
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
