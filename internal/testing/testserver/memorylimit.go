// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// StartWithMemoryLimit is like StartProcess, but runs LimitedBinary.
func StartWithMemoryLimit(t *testing.T, limitMiB int, dataDir string, args ...string) *Process {
	t.Helper()
	return StartBinary(t, LimitedBinary(t, limitMiB), dataDir, args...)
}

// LimitedBinary returns a program that runs pinnace in a cgroup with a memory limit. If no cgroup can be created, it sets
// GOMEMLIMIT to 85% of the limit, as the server does in a cgroup. Run it once. The test fails if its anonymous memory exceeds the
// limit.
func LimitedBinary(t *testing.T, limitMiB int) string {
	t.Helper()
	SkipUnlessLinux(t, "/proc")
	setup := fmt.Sprintf("export GOMEMLIMIT=%dMiB", limitMiB*85/100)
	if cgroup := newCgroup(t, limitMiB); cgroup != "" {
		setup = fmt.Sprintf("unset GOMEMLIMIT\necho $$ >%q", filepath.Join(cgroup, "cgroup.procs"))
	}
	script := filepath.Join(t.TempDir(), "pinnace")
	content := fmt.Appendf(nil, "#!/bin/sh -e\nunset GOGC\n%s\necho $$ >%q\nexec %q \"$@\"\n", setup, script+".pid", Binary(t))
	require.WriteProgram(t, script, content)
	peak := make(chan int, 1)
	go func() {
		var peakKiB int
		for ; t.Context().Err() == nil; time.Sleep(20 * time.Millisecond) {
			pid, _ := os.ReadFile(script + ".pid")
			if len(pid) == 0 {
				continue // the process has not started
			}
			status, _ := os.ReadFile(filepath.Join("/proc", strings.TrimSpace(string(pid)), "status"))
			_, anonymous, _ := strings.Cut(string(status), "RssAnon:")
			var kib int
			if _, err := fmt.Sscan(anonymous, &kib); err != nil {
				break // the process has exited
			}
			peakKiB = max(peakKiB, kib)
		}
		peak <- peakKiB >> 10
	}()
	t.Cleanup(func() {
		got := <-peak
		t.Logf("peak anonymous memory: %d MiB", got)
		if got > limitMiB {
			t.Errorf("the server exceeded its limit of %d MiB", limitMiB)
		}
	})
	return script
}

// newCgroup creates a child of this process's cgroup and returns its path, or "" if it cannot. It requires cgroup v1, because in
// v2 a cgroup that contains processes cannot have children with limits.
func newCgroup(t *testing.T, limitMiB int) string {
	t.Helper()
	cgroups, _ := os.ReadFile("/proc/self/cgroup")
	_, own, v1 := strings.Cut(string(cgroups), ":memory:")
	own, _, _ = strings.Cut(own, "\n")
	dir := filepath.Join("/sys/fs/cgroup/memory", own, UniqueName(fmt.Sprintf("pinnace-test-%d", os.Getpid())))
	if !v1 || os.Mkdir(dir, 0o700) != nil {
		return ""
	}
	t.Cleanup(func() { // retry the removal, because the killed server stays in the cgroup briefly
		for deadline := time.Now().Add(Timeout); os.Remove(dir) != nil && time.Now().Before(deadline); {
			time.Sleep(10 * time.Millisecond)
		}
	})
	for name, value := range map[string]int{"memory.limit_in_bytes": limitMiB << 20, "memory.swappiness": 0} {
		if os.WriteFile(filepath.Join(dir, name), fmt.Append(nil, value), 0o600) != nil {
			return ""
		}
	}
	return dir
}
