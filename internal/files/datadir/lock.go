// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"
)

// LockName is the name of the lock file in a data directory. The file is never removed, because after a removal, two processes
// could each lock a different file with this name.
const LockName = "LOCK"

// Lock is this process's lock on a data directory.
type Lock struct {
	file    *os.File
	release sync.Once
}

// Acquire locks an existing directory. It returns an *InUseError if the lock is still held after timeout.
func Acquire(ctx context.Context, dir string, timeout time.Duration) (*Lock, error) {
	path := filepath.Join(dir, LockName)
	// Use O_NOFOLLOW, because the file is truncated later and a symlink could point to another file.
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|syscall.O_NOFOLLOW, FileMode)
	if err != nil {
		return nil, fmt.Errorf("data directory %s cannot be written: %s: %w", dir, LockName, StripPath(err))
	}
	err = Flock(ctx, file, timeout, nil)
	if errors.Is(err, ErrLocked) {
		err = lockHolder(dir, file)
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	lock := &Lock{file: file}
	_ = lock.recordHolder(time.Now()) // diagnostic only; a full disk must not prevent locking
	return lock, nil
}

func (l *Lock) recordHolder(now time.Time) error {
	if err := l.file.Truncate(0); err != nil {
		return err
	}
	_, err := l.file.WriteAt(fmt.Appendf(nil, "pid: %d\nsince: %s\ncommand: %s\n",
		os.Getpid(), now.UTC().Format(time.RFC3339), strings.Join(os.Args, " ")), 0)
	return err
}

// Release releases the lock and empties its file. It is safe to call more than once.
func (l *Lock) Release() (err error) {
	l.release.Do(func() { err = errors.Join(l.file.Truncate(0), l.file.Close()) })
	return err
}
