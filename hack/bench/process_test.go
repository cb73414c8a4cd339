// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"runtime"
	"testing"
	"time"
)

func TestParseMachineStat(t *testing.T) {
	t.Parallel()
	// The result must exclude the idle, iowait and guest fields.
	if got, err := parseMachineStat([]byte("cpu  100 20 30 9000 800 4 5 6 50 7\ncpu0 1 2 3 4 5 6 7 8 9 10\n")); err != nil || got != 1650*time.Millisecond {
		t.Errorf("%v, %v, want 1.65 s", got, err)
	}
	if got, err := parseMachineStat([]byte("intr 1 2 3 4 5 6 7 8 9\n")); err == nil {
		t.Errorf("got %v for a line that is not cpu, want an error", got)
	}
}

func TestParseKilobytes(t *testing.T) {
	t.Parallel()
	const rollup = "00400000-7fff00000000 ---p 00000000 00:00 0 [rollup]\nRss:               16 kB\nPss:               12 kB\nPss_Dirty:          8 kB\n"
	if got, err := parseKilobytes(rollup, "Pss"); err != nil || got != 12*1024 {
		t.Errorf("%v, %v, want 12 KiB", got, err)
	}
	if got, err := parseKilobytes(rollup, "VmHWM"); err == nil {
		t.Errorf("got %v for a missing field, want an error", got)
	}
}

func TestParseHeap(t *testing.T) {
	t.Parallel()
	const metrics = `# HELP go_memstats_alloc_bytes_total Total number of bytes allocated, even if freed.
# TYPE go_memstats_alloc_bytes_total counter
go_memstats_alloc_bytes_total 1.5e+06
go_memstats_mallocs_total 42
`
	if got, err := parseHeap([]byte(metrics)); err != nil || got != (heap{bytes: 1.5e6, objects: 42}) {
		t.Errorf("got %v, %v; want 1.5e6 bytes and 42 objects", got, err)
	}
	if got, err := parseHeap([]byte("\ngo_memstats_mallocs_total 42\n")); err == nil {
		t.Errorf("got %v with one metric missing, want an error", got)
	}
}

func skipUnlessLinux(t *testing.T) {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("needs /proc")
	}
}

func TestOwnProcess(t *testing.T) {
	t.Parallel()
	skipUnlessLinux(t)
	self := []int{os.Getpid()}
	before, err := cpuTime(self)
	if err != nil {
		t.Fatal(err)
	}
	if after, err := cpuTime(self); err != nil || after <= before {
		t.Errorf("got CPU time %v, %v; want more than %v", after, err, before)
	}
	if got, err := cpuTime([]int{os.Getpid(), 1 << 22}); err == nil {
		t.Errorf("got CPU time %v for a nonexistent process, want an error", got)
	}
	held, err := anonymousMemory(self)
	if err != nil {
		t.Fatal(err)
	}
	most, err := sumKilobytes(self, "status", "VmHWM")
	if err != nil {
		t.Fatal(err)
	}
	if held < 1<<20 || most < held/2 {
		t.Errorf("implausible memory: %v anonymous bytes, %v peak resident bytes", held, most)
	}
	if all, err := machineTime(); err != nil || all < before {
		t.Errorf("got machine CPU time %v, %v; want at least this process's %v", all, err, before)
	}
}
