// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// cpuTime returns the total user and system time of the processes. It equals utime plus stime in proc_pid_stat(5), but has
// nanosecond resolution.
func cpuTime(processes []int) (sum time.Duration, err error) {
	// The clock ID is encoded from the PID as in clock_getcpuclockid(3).
	const schedClock = 2
	for _, id := range processes {
		var used unix.Timespec
		if err := unix.ClockGettime(int32(^id<<3|schedClock), &used); err != nil {
			return 0, fmt.Errorf("CPU time of process %d: %w", id, err)
		}
		sum += time.Duration(used.Nano())
	}
	return sum, nil
}

func machineTime() (time.Duration, error) {
	stat, err := os.ReadFile("/proc/stat")
	if err != nil {
		return 0, err
	}
	return parseMachineStat(stat)
}

// parseMachineStat sums the busy time in the first line of /proc/stat, whose fields are user, nice, system, idle, iowait, irq,
// softirq and steal. Guest time is already included in user and nice.
func parseMachineStat(stat []byte) (time.Duration, error) {
	line, _, _ := bytes.Cut(stat, []byte("\n"))
	f := bytes.Fields(line)
	if len(f) < 9 || string(f[0]) != "cpu" {
		return 0, fmt.Errorf("unexpected line in /proc/stat: %q", line)
	}
	return sumTicks(f[1], f[2], f[3], f[6], f[7], f[8])
}

// tick is the unit of CPU time in /proc on all architectures that Go supports.
const tick = time.Second / 100

func sumTicks(fields ...[]byte) (sum time.Duration, err error) {
	for _, field := range fields {
		ticks, err := strconv.ParseInt(string(field), 10, 64)
		if err != nil {
			return 0, err
		}
		sum += time.Duration(ticks) * tick
	}
	return sum, nil
}

// anonymousMemory returns the anonymous memory of processes, in bytes. File-backed pages, such as the executable and etcd's
// mapped database, are excluded because the kernel can reclaim them at any time.
func anonymousMemory(processes []int) (float64, error) {
	return sumKilobytes(processes, "smaps_rollup", "Pss_Anon")
}

func sumKilobytes(processes []int, file, key string) (sum float64, err error) {
	for _, id := range processes {
		content, err := os.ReadFile(processFile(id, file))
		if err != nil {
			return 0, err
		}
		bytes, err := parseKilobytes(string(content), key)
		if err != nil {
			return 0, fmt.Errorf("process %d, %s: %w", id, file, err)
		}
		sum += bytes
	}
	return sum, nil
}

func parseKilobytes(content, key string) (float64, error) {
	for line := range strings.Lines(content) {
		if value, found := strings.CutPrefix(line, key+":"); found {
			n, err := strconv.ParseFloat(strings.TrimSpace(strings.TrimSuffix(strings.TrimSpace(value), "kB")), 64)
			return n * 1024, err
		}
	}
	return 0, fmt.Errorf("field %s not found", key)
}

func processFile(id int, name string) string { return filepath.Join("/proc", strconv.Itoa(id), name) }

// heap holds the cumulative allocations of a Go process.
type heap struct{ bytes, objects float64 }

func (h heap) minus(other heap) heap { return heap{h.bytes - other.bytes, h.objects - other.objects} }

const (
	allocatedBytes   = "go_memstats_alloc_bytes_total"
	allocatedObjects = "go_memstats_mallocs_total"
)

func parseHeap(metrics []byte) (h heap, err error) {
	if h.bytes, err = parseMetric(metrics, allocatedBytes); err != nil {
		return h, err
	}
	h.objects, err = parseMetric(metrics, allocatedObjects)
	return h, err
}

func parseMetric(metrics []byte, name string) (float64, error) {
	_, after, found := bytes.Cut(metrics, []byte("\n"+name+" "))
	if !found {
		return 0, fmt.Errorf("metric %s not found", name)
	}
	value, _, _ := bytes.Cut(after, []byte("\n"))
	return strconv.ParseFloat(string(value), 64)
}
