// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"os"
	"runtime"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// dieWithParent makes the kernel kill a server if the benchmark exits without stopping it.
func dieWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }

// probeDisk returns the median time to write and fsync 4 KiB. It first flushes the servers' pending writes.
//
// The result fluctuates, by a factor of up to three on an idle machine, so callers take the median of several probes.
//
// An fsync on the CPU that handles the disk's interrupts can be a third faster or slower than on another CPU. probeDisk therefore
// probes from each CPU and returns the lowest result.
func probeDisk(dir string) (_ time.Duration, err error) {
	unix.Sync()
	file, err := os.CreateTemp(dir, "probe-")
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, file.Close(), os.Remove(file.Name())) }()
	// Preallocate the file, as a write-ahead log does.
	if _, err := file.Write(make([]byte, probes*probeSize)); err != nil {
		return 0, err
	}
	if err := file.Sync(); err != nil {
		return 0, err
	}
	var usable unix.CPUSet
	if err := unix.SchedGetaffinity(0, &usable); err != nil {
		return 0, err
	}
	fastest := time.Duration(0)
	for cpu := range len(usable) * 64 {
		if !usable.IsSet(cpu) {
			continue
		}
		took, err := probeFrom(cpu, usable, file)
		if err != nil {
			return 0, err
		}
		if fastest == 0 || took < fastest {
			fastest = took
		}
	}
	return fastest.Round(time.Microsecond), nil
}

const (
	probes    = 200
	probeSize = 4 << 10
)

// probeFrom returns the median fsync time while the thread is pinned to one CPU. It then restores the given CPU set.
func probeFrom(cpu int, usable unix.CPUSet, file *os.File) (_ time.Duration, err error) {
	// Unlock the thread afterwards, because Go terminates a locked thread when its goroutine exits. The kernel would then kill
	// any server that was started from this thread (see dieWithParent).
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	var only unix.CPUSet
	only.Set(cpu)
	if err := unix.SchedSetaffinity(0, &only); err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, unix.SchedSetaffinity(0, &usable)) }()
	took := make([]time.Duration, probes)
	for i := range took {
		began := time.Now()
		if _, err := file.WriteAt(make([]byte, probeSize), int64(i*probeSize)); err != nil {
			return 0, err
		}
		if err := file.Sync(); err != nil {
			return 0, err
		}
		took[i] = time.Since(began)
	}
	slices.Sort(took)
	return took[probes/2], nil
}
