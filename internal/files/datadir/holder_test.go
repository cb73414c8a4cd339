// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestParseLocks(t *testing.T) {
	t.Parallel()
	const locks = `1: POSIX  ADVISORY  READ 1 fe:00:42 128 128
2: OFDLCK ADVISORY  WRITE -1 fe:00:42 0 EOF
3: FLOCK  ADVISORY  WRITE 4711 fe:00:42 0 EOF
3: -> FLOCK  ADVISORY  WRITE 4712 fe:00:42 0 EOF
4: FLOCK  ADVISORY  WRITE 0 fe:00:43 0 EOF
5: FLOCK
6: FLOCK  ADVISORY  WRITE 4713 fd:01:44 0 EOF
`
	for file, want := range map[string]int{
		"fe:00:42": 4711,
		"fe:00:43": 0, // a process of another PID namespace
		"fe:00:44": 0, // another device
		"fe:00:4":  0,
	} {
		if got := parseLocks([]byte(locks), file); got != want {
			t.Errorf("%s: %d, want %d", file, got, want)
		}
	}
}

func TestUnknownHolder(t *testing.T) {
	t.Parallel()
	if pid := flockHolder(filepath.Join(t.TempDir(), "missing")); pid != 0 {
		t.Errorf("flockHolder = %d, want 0", pid)
	}
	for _, pid := range []int{0, -1, 1 << 30} {
		if got := commandLine(pid); got != "" {
			t.Errorf("commandLine(%d) = %q, want an empty string", pid, got)
		}
	}
}

func TestLockHolderWithStaleFile(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs /proc/locks")
	}
	t.Parallel()
	dir := t.TempDir()
	lock, err := Acquire(t.Context(), dir, time.Second)
	require.NoError(t, err)
	// The lock file names a process that has exited, while /proc/locks names this one.
	require.NoError(t, os.WriteFile(filepath.Join(dir, LockName), []byte("pid: 1073741824\nsince: 2026-01-02T03:04:05Z\ncommand: gone\n"), FileMode))
	if got := lockHolder(dir, lock.file); got.PID != os.Getpid() || got.Command != strings.Join(os.Args, " ") || !got.Since.IsZero() {
		t.Errorf("holder = %+v, want this process", got)
	}
	require.NoError(t, lock.Release())
	// Without an entry in /proc/locks, the holder is read from the lock file.
	file, err := os.Open(filepath.Join(dir, LockName))
	require.NoError(t, err)
	defer file.Close()
	require.NoError(t, os.WriteFile(file.Name(), []byte("pid: 1073741824\nsince: 2026-01-02T03:04:05Z\ncommand: far away\n"), FileMode))
	got := lockHolder(dir, file)
	if got.PID != 1<<30 || got.Command != "far away" || got.Since.Year() != 2026 {
		t.Errorf("holder = %+v, want the process that the lock file names", got)
	}
}
