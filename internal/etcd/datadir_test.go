// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/bbolt"
	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/etcd/preflight"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestDataDirHeldByAnotherProcess(t *testing.T) {
	t.Parallel()
	dir := newDir(t)
	begin := time.Now().Truncate(time.Second) // the lock file has whole seconds
	first := startChild(t, "start", dir)
	first.awaitReady(t)

	second := startChild(t, "start", dir)
	if code := second.exitCode(t); code != 1 {
		t.Errorf("got exit status %d, want 1", code)
	}
	prefix := fmt.Sprintf("data directory %s is in use by process %d (%s) since ", dir, first.Process.Pid, os.Args[0])
	suffix := ": stop that process, or choose another data directory\n"
	if got := second.stderr.String(); !strings.HasPrefix(got, prefix) || !strings.HasSuffix(got, suffix) {
		t.Errorf("got %q, want %q…%q", got, prefix, suffix)
	}

	// Calling Start in this process must return an *InUseError with the same details that the second process printed.
	var err error
	synctest.Test(t, func(t *testing.T) { // the fake clock makes the duration independent of the machine's load
		called := time.Now()
		_, err = Start(t.Context(), EmbeddedConfig{DataDir: dir, LockTimeout: time.Second})
		if took := time.Since(called); took.Round(time.Second) != time.Second {
			t.Errorf("Start returned after %s, want the LockTimeout of 1s", took)
		}
	})
	var held *InUseError
	if !errors.As(err, &held) {
		t.Fatalf("got error %v, want an InUseError", err)
	}
	if held.Dir != dir || held.PID != first.Process.Pid || held.Command != os.Args[0] || held.Since.Before(begin) {
		t.Errorf("got %+v, want the directory and the first process's details", held)
	}

	// Start waits for the lock while the first process shuts down.
	time.AfterFunc(300*time.Millisecond, func() { _ = first.stdin.Close() })
	start(t, inDir(dir), func(c *EmbeddedConfig) { c.LockTimeout = require.Timeout })
	if code := first.exitCode(t); code != 0 {
		t.Errorf("the first process exited with %d: %s", code, first.stderr)
	}
}

func TestDataDirOfAKilledProcess(t *testing.T) {
	t.Parallel()
	dir := newDir(t)
	c := startChild(t, "start", dir)
	c.awaitReady(t)
	require.NoError(t, c.Process.Kill())
	c.exitCode(t)
	start(t, inDir(dir), func(c *EmbeddedConfig) { c.LockTimeout = time.Nanosecond })
}

func TestDataDirHeldByThisProcess(t *testing.T) {
	t.Parallel()
	e := start(t)
	_, err := Start(t.Context(), EmbeddedConfig{DataDir: e.config.DataDir, LockTimeout: time.Nanosecond})
	var held *InUseError
	if !errors.As(err, &held) || held.PID != os.Getpid() {
		t.Errorf("got error %v, want an InUseError with this process's PID", err)
	}
}

func TestDataDirHeldByPlainEtcd(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs /proc/locks")
	}
	t.Parallel()
	dir := newDir(t)
	closeBackend(t, start(t, inDir(dir)))
	// Simulate an etcd that runs outside Pinnace. It locks only its database file, not Pinnace's LOCK file.
	db, err := bbolt.Open(etcddatadir.ToBackendFileName(dir), datadir.FileMode, nil)
	require.NoError(t, err)
	defer db.Close()
	// Start must not remove the other etcd's temporary defragmentation file, because that would make the other etcd exit.
	copied := etcddatadir.ToBackendFileName(dir) + ".tmp.1"
	writeFile(t, copied, "x")
	defer func() {
		if _, err := os.Stat(copied); err != nil {
			t.Errorf("the other etcd's defragmentation file is gone: %v", err)
		}
	}()
	_, err = Start(t.Context(), EmbeddedConfig{DataDir: dir, LockTimeout: 100 * time.Millisecond})
	want := fmt.Sprintf("data directory %s is in use by process %d (%s): stop that process, or choose another data directory",
		dir, os.Getpid(), strings.Join(os.Args, " "))
	if err == nil || err.Error() != want {
		t.Errorf("error: %v, want %s", err, want)
	}
}

func TestLockWaitIsCanceled(t *testing.T) {
	t.Parallel()
	e := start(t)
	_, err := Start(expiredContext(t), EmbeddedConfig{DataDir: e.config.DataDir})
	if want := fmt.Sprintf("waiting for %s: context deadline exceeded", filepath.Join(e.config.DataDir, "LOCK")); err == nil || err.Error() != want {
		t.Errorf("error: %v, want %s", err, want)
	}
}

func TestLockDir(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(newDir(t), "data")
	lock, err := LockDir(t.Context(), dir)
	require.NoError(t, err)
	if info, err := os.Stat(dir); err != nil || info.Mode().Perm() != datadir.DirMode {
		t.Errorf("got directory info %v and error %v, want mode 0700", info, err)
	}
	_, err = LockDir(expiredContext(t), dir)
	wantError(t, err, "waiting for %s: context deadline exceeded", filepath.Join(dir, datadir.LockName))
	require.NoError(t, lock.Release())
	require.NoError(t, lock.Release())
	lock, err = LockDir(t.Context(), dir)
	require.NoError(t, err)
	require.NoError(t, lock.Release())

	// A symlink in place of the lock file is not followed.
	other := filepath.Join(newDir(t), "other")
	writeFile(t, other, "content")
	require.NoError(t, os.Remove(filepath.Join(dir, datadir.LockName)))
	require.NoError(t, os.Symlink(other, filepath.Join(dir, datadir.LockName)))
	_, err = LockDir(t.Context(), dir)
	wantError(t, err, "data directory %s cannot be written: LOCK: too many levels of symbolic links", dir)
	if content, err := os.ReadFile(other); err != nil || string(content) != "content" {
		t.Errorf("the symlink's target contains %q (error %v), want it unchanged", content, err)
	}
	_, err = LockDir(t.Context(), other)
	wantError(t, err, "data directory %s cannot be created: not a directory", other)
}

func TestDataDirErrors(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		prepare func(t *testing.T, dir string)
		want    string // %[1]s is the directory
	}{
		"a file": {
			func(t *testing.T, dir string) { writeFile(t, dir, "") },
			"data directory %[1]s cannot be created: not a directory",
		},
		"below a file": {
			func(t *testing.T, dir string) { writeFile(t, filepath.Dir(dir), "") },
			"data directory %[1]s cannot be created: not a directory",
		},
		"a dangling link": {
			func(t *testing.T, dir string) {
				require.NoError(t, os.MkdirAll(filepath.Dir(dir), 0o700))
				require.NoError(t, os.Symlink("nowhere", dir))
			},
			"data directory %[1]s cannot be created: file exists",
		},
		"the lock is a directory": {
			func(t *testing.T, dir string) { require.NoError(t, os.MkdirAll(filepath.Join(dir, "LOCK"), 0o700)) },
			"data directory %[1]s cannot be written: LOCK: is a directory",
		},
		"the member directory is a file": {
			func(t *testing.T, dir string) { writeFile(t, filepath.Join(dir, "member"), "") },
			"data directory %[1]s cannot be read: %[1]s/member/snap/db: not a directory",
		},
		"the database is a directory": {
			func(t *testing.T, dir string) {
				require.NoError(t, os.MkdirAll(etcddatadir.ToBackendFileName(dir), 0o700))
			},
			"data directory %[1]s is damaged: %[1]s/member/snap/db is a directory",
		},
		"the log is a file": {
			func(t *testing.T, dir string) { writeFile(t, etcddatadir.ToWALDir(dir), "") },
			"data directory %[1]s cannot be read: %[1]s/member/wal: not a directory",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := filepath.Join(t.TempDir(), "a", "b")
			tt.prepare(t, dir)
			e, err := Start(t.Context(), EmbeddedConfig{DataDir: dir})
			if err == nil {
				closeBackend(t, e)
				t.Fatal("Start succeeded, want an error")
			}
			if want := fmt.Sprintf(tt.want, dir); err.Error() != want {
				t.Errorf("error:\n%v\nwant:\n%s", err, want)
			}
		})
	}
}

// TestDataDirOfAnotherUser runs etcd as an unprivileged user, which requires root.
func TestDataDirOfAnotherUser(t *testing.T) {
	t.Parallel()
	if os.Geteuid() != 0 {
		testDataDirUnprivileged(t)
		return
	}
	const nobody = 65534
	asNobody := func(c *exec.Cmd) {
		c.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
		// Copy the test binary, because the user "nobody" may be unable to access the build directory.
		copied := filepath.Join(publicDir(t), "etcd.test")
		binary, err := os.ReadFile(os.Args[0])
		require.NoError(t, err)
		require.WriteProgram(t, copied, binary)
		require.NoError(t, os.Chmod(copied, 0o755))
		c.Path, c.Dir = copied, "/"
	}
	for name, tt := range map[string]struct {
		prepare func(t *testing.T, dir string)
		want    string
	}{
		"cannot be created": {
			func(*testing.T, string) {},
			"data directory %s cannot be created: permission denied\n",
		},
		"owned by another user": {
			func(t *testing.T, dir string) { require.NoError(t, os.Mkdir(dir, 0o777)) },
			"data directory %s belongs to user 0, but this process runs as user 65534: run it as that user, or change the owner\n",
		},
	} {
		dir := filepath.Join(publicDir(t), "etcd")
		tt.prepare(t, dir)
		c := startChild(t, "start", dir, asNobody)
		if code := c.exitCode(t); code != 1 {
			t.Errorf("%s: got exit status %d, want 1", name, code)
		}
		if got, want := c.stderr.String(), fmt.Sprintf(tt.want, dir); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
	dir := newDir(t)
	require.NoError(t, os.Mkdir(dir, 0o700))
	require.NoError(t, os.Chown(dir, nobody, nobody))
	_, err := Start(t.Context(), EmbeddedConfig{DataDir: dir})
	if want := fmt.Sprintf("data directory %s belongs to user 65534, but this process runs as user 0: run it as that user, or change the owner", dir); err == nil || err.Error() != want {
		t.Errorf("error: %v, want %s", err, want)
	}
	// A symlink that another user owns must be rejected, because that user could point it at any directory.
	link := dir + ".link"
	require.NoError(t, os.Symlink(t.TempDir(), link))
	lock, err := LockDir(t.Context(), link)
	require.NoError(t, err)
	require.NoError(t, lock.Release())
	require.NoError(t, os.Lchown(link, nobody, nobody))
	want := fmt.Sprintf("data directory %s is a symlink owned by user 65534, but this process runs as user 0: recreate the symlink as the process's user or as root", link)
	_, startErr := Start(t.Context(), EmbeddedConfig{DataDir: link})
	_, lockErr := LockDir(t.Context(), link)
	for _, err := range []error{startErr, lockErr} {
		if err == nil || err.Error() != want {
			t.Errorf("error: %v, want %s", err, want)
		}
	}
}

func testDataDirUnprivileged(t *testing.T) {
	parent := t.TempDir()
	require.NoError(t, os.Chmod(parent, 0o500))
	dir := filepath.Join(parent, "etcd")
	_, err := Start(t.Context(), EmbeddedConfig{DataDir: dir})
	if want := fmt.Sprintf("data directory %s cannot be created: permission denied", dir); err == nil || err.Error() != want {
		t.Errorf("error: %v, want %s", err, want)
	}
}

// publicDir returns a temporary directory that other users can access. The parent of t.TempDir is private.
func publicDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "pinnace-etcd-") //nolint:usetesting // other users must be able to traverse its parent
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, os.RemoveAll(dir)) })
	require.NoError(t, os.Chmod(dir, 0o755))
	return dir
}

func TestDataDirPermissionsAreRestricted(t *testing.T) {
	t.Parallel()
	ctx, log := captureLogs(t, 0)
	dir := newDir(t)
	require.NoError(t, os.Mkdir(dir, 0o700))
	require.NoError(t, os.Chmod(dir, 0o775))
	e, err := Start(ctx, EmbeddedConfig{DataDir: dir})
	require.NoError(t, err)
	closeBackend(t, e)
	info, err := os.Stat(dir)
	require.NoError(t, err)
	if info.Mode().Perm() != 0o700 {
		t.Errorf("got mode %v, want 0700", info.Mode())
	}
	if want := `"Restricted data directory permissions to its owner" logger="etcd" dataDir="` + dir + `" oldMode="0775" mode="0700"`; !strings.Contains(log.String(), want) {
		t.Errorf("want the line %s in the log:\n%s", want, log)
	}
}

// The server's data directory may be accessible to other users, but must not be world-writable.
func TestLockDirChecksPermissions(t *testing.T) {
	t.Parallel()
	type directory struct {
		mode, wantMode os.FileMode
		shared         bool
		owner, group   int
		want           string
	}
	tests := map[string]directory{
		"empty and world-writable":        {mode: 0o777, wantMode: 0o700},
		"writable by the process's group": {mode: 0o775, wantMode: 0o775, shared: true},
		"world-readable":                  {mode: 0o755, wantMode: 0o755, shared: true},
		"world-writable":                  {mode: 0o777 | os.ModeSticky, wantMode: 0o777, shared: true, want: "data directory DIR is world-writable (mode 0777): use a dedicated directory such as DIR/pinnace, or run chmod 700 on it"},
		"private and not empty":           {mode: 0o700, wantMode: 0o700, shared: true},
	}
	if os.Geteuid() == 0 { // chown requires root
		tests["owned by another user"] = directory{
			mode: 0o700, wantMode: 0o700, owner: 65534,
			want: "data directory DIR belongs to user 65534, but this process runs as user 0: run it as that user, or change the owner",
		}
		tests["writable by another group"] = directory{
			mode: 0o770, wantMode: 0o770, group: 65534, shared: true,
			want: "data directory DIR is writable by group 65534, which this process is not a member of (mode 0770): use a dedicated directory such as DIR/pinnace, or run chmod 700 on it",
		}
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := newDir(t)
			require.NoError(t, os.Mkdir(dir, 0o700))
			if tt.shared {
				writeFile(t, filepath.Join(dir, "other"), "content")
			}
			require.NoError(t, os.Chmod(dir, tt.mode))
			if tt.owner != 0 || tt.group != 0 {
				require.NoError(t, os.Chown(dir, tt.owner, max(tt.owner, tt.group)))
			}
			lock, err := LockDir(t.Context(), dir)
			if tt.want != "" {
				wantError(t, err, "%s", strings.ReplaceAll(tt.want, "DIR", dir))
			} else {
				require.NoError(t, err)
				require.NoError(t, lock.Release())
			}
			if info, err := os.Stat(dir); err != nil || info.Mode().Perm() != tt.wantMode {
				t.Errorf("got mode %v, error %v, want mode %s", info.Mode(), err, tt.wantMode)
			}
		})
	}
}

func TestInUseErrorMessage(t *testing.T) {
	t.Parallel()
	since := time.Date(2026, 1, 2, 3, 4, 5, 0, time.FixedZone("", 3600))
	for want, err := range map[string]*InUseError{
		"data directory /d is in use by another process: stop that process, or choose another data directory":                             {Dir: "/d"},
		"data directory /d is in use by process 7: stop that process, or choose another data directory":                                   {Dir: "/d", PID: 7},
		"data directory /d is in use by process 7 (etcd) since 2026-01-02T02:04:05Z: stop that process, or choose another data directory": {Dir: "/d", PID: 7, Command: "etcd", Since: since},
	} {
		if got := err.Error(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestFreeSpaceCheck(t *testing.T) {
	t.Parallel()
	dir := newDir(t)
	freeSpace := func(free uint64, err error) func(string) (uint64, error) {
		return func(string) (uint64, error) { return free, err }
	}
	inspect := func(free func(string) (uint64, error)) error {
		return (&preflight.Checker{Logger: klog.Background(), Dir: dir, LockTimeout: time.Second, FreeBytes: free}).Run()
	}
	wantError(t, inspect(freeSpace(100<<20, nil)), "data directory %s: only 100 MiB are free on its file system, etcd needs 138 MiB", dir)
	wantError(t, inspect(freeSpace(0, errors.New("no idea"))), "data directory %s: checking free disk space: no idea", dir)
	require.NoError(t, inspect(freeSpace(1<<30, nil)))
	closeBackend(t, start(t, inDir(dir)))
	require.NoError(t, inspect(freeSpace(100<<20, nil)))
	wantError(t, inspect(freeSpace(15<<20, nil)), "data directory %s: only 15 MiB are free on its file system, etcd needs 16 MiB", dir)
	if free, err := datadir.FreeBytes(dir); err != nil || free == 0 {
		t.Errorf("FreeBytes returned %d and error %v, want a positive size", free, err)
	}
	if _, err := datadir.FreeBytes(filepath.Join(dir, "missing")); err == nil {
		t.Error("FreeBytes succeeded on a missing path")
	}
}
