// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pages

import (
	"bufio"
	"bytes"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// resident returns how many bytes of a mapped file are in this process's resident set.
func resident(t *testing.T, path string) (sum int) {
	t.Helper()
	smaps, err := os.ReadFile("/proc/self/smaps")
	require.NoError(t, err)
	lines, current := bufio.NewScanner(bytes.NewReader(smaps)), false
	for lines.Scan() {
		fields := strings.Fields(lines.Text())
		if !strings.HasSuffix(fields[0], ":") {
			current = fields[len(fields)-1] == path
		} else if current && fields[0] == "Rss:" {
			kilobytes, err := strconv.Atoi(fields[1])
			require.NoError(t, err)
			sum += kilobytes << 10
		}
	}
	return sum
}

func TestLeaveShared(t *testing.T) {
	path := filepath.Join(t.TempDir(), "db")
	content := bytes.Repeat([]byte("0123456789abcdef"), 1<<16)
	require.NoError(t, os.WriteFile(path, content, 0o600))
	file, err := os.Open(path)
	require.NoError(t, err)
	defer func() { _ = file.Close() }()
	mapped, err := unix.Mmap(int(file.Fd()), 0, len(content), unix.PROT_READ, unix.MAP_SHARED)
	require.NoError(t, err)
	defer func() { _ = unix.Munmap(mapped) }()

	read := func() {
		t.Helper()
		if !bytes.Equal(mapped, content) {
			t.Error("the mapped content differs from what was written to the file")
		}
		if got := resident(t, path); got != len(content) {
			t.Errorf("%d bytes are resident after all %d were read", got, len(content))
		}
	}
	read()
	require.NoError(t, LeaveShared(path))
	if got := resident(t, path); got != 0 {
		t.Errorf("%d bytes are still resident, want the pages to be dropped", got)
	}
	read()
}

// The test binary must keep running after its own pages are dropped.
func TestLeaveProgram(t *testing.T) {
	program, err := os.Executable()
	require.NoError(t, err)
	before := resident(t, program)
	require.NoError(t, LeaveProgram())
	if after := resident(t, program); after >= before {
		t.Errorf("%d bytes of the program are resident, want fewer than %d", after, before)
	}
}
