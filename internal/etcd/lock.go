// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

// InUseError reports that another process holds a data directory.
type InUseError struct {
	// Dir is the data directory.
	Dir string
	// PID is the lock holder's process ID. It is 0 if unknown, for example if the holder is in another PID namespace.
	PID int
	// Command is the holder's command line, or "" if unknown.
	Command string
	// Since is when the lock was taken, or zero if unknown.
	Since time.Time
}

// Error implements error.
func (e *InUseError) Error() string { return (*datadir.InUseError)(e).Error() }

// exportError converts a datadir.InUseError to the type that callers outside this module can match.
func exportError(err error) error {
	if inUse, ok := errors.AsType[*datadir.InUseError](err); ok {
		return (*InUseError)(inUse)
	}
	return err
}

// DirLock is this process's lock on a data directory.
type DirLock struct{ lock *datadir.Lock }

// Release releases the lock. It is safe to call more than once.
func (l *DirLock) Release() error { return l.lock.Release() }

// LockDir creates a server's data directory if needed and locks it. It rejects a directory that other users can modify,
// and returns an *InUseError if another process holds the lock for longer than DefaultLockTimeout. [Start] locks etcd's
// own subdirectory separately.
func LockDir(ctx context.Context, dir string) (*DirLock, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, fmt.Errorf("data directory %s: %w", dir, err)
	}
	if err := datadir.PrepareShared(klog.FromContext(ctx), dir); err != nil {
		return nil, err
	}
	lock, err := lockDir(ctx, dir, DefaultLockTimeout)
	if err != nil {
		return nil, err
	}
	return &DirLock{lock}, nil
}

func lockDir(ctx context.Context, dir string, timeout time.Duration) (*datadir.Lock, error) {
	lock, err := datadir.Acquire(ctx, dir, timeout)
	return lock, exportError(err)
}
