// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// writeLimitedLauncher writes a script that runs the program with a memory limit and no swap. With cgroup v1 it creates a
// child of this process's cgroup, which remove deletes. With v2, systemd manages the cgroup.
func writeLimitedLauncher(script string, limitMiB int) (remove func() error, err error) {
	write := func(prefix string) error {
		return os.WriteFile(script, fmt.Appendf(nil, "#!/bin/sh -e\nunset GOMEMLIMIT\n%s %s \"$@\"\n", prefix, program), 0o700)
	}
	cgroups, err := os.ReadFile("/proc/self/cgroup")
	if err != nil {
		return nil, err
	}
	_, own, v1 := strings.Cut(string(cgroups), ":memory:")
	if !v1 {
		return func() error { return nil }, write(fmt.Sprintf("exec systemd-run --user --scope -p MemoryMax=%dM -p MemorySwapMax=0", limitMiB))
	}
	own, _, _ = strings.Cut(own, "\n")
	dir, err := os.MkdirTemp(filepath.Join("/sys/fs/cgroup/memory", own), "pinnace-bench-")
	if err != nil {
		return nil, fmt.Errorf("creating a cgroup: %w", err)
	}
	remove = func() error { return os.Remove(dir) }
	if err := errors.Join(
		os.WriteFile(filepath.Join(dir, "memory.limit_in_bytes"), fmt.Appendf(nil, "%dM", limitMiB), 0o600),
		os.WriteFile(filepath.Join(dir, "memory.swappiness"), []byte("0"), 0o600),
		write(fmt.Sprintf("echo $$ >%q\nexec", filepath.Join(dir, "cgroup.procs"))),
	); err != nil {
		return nil, errors.Join(err, remove())
	}
	return remove, nil
}
