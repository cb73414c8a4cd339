// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package pages

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// LeaveProgram drops the executable's clean pages from the resident set. They stay in the page cache while memory allows, and are
// mapped again on use.
func LeaveProgram() error {
	program, err := os.Readlink("/proc/self/exe")
	if err != nil {
		return err
	}
	return leave("/proc/self/smaps", program)
}

// LeaveShared is like LeaveProgram for a read-only shared mapping of the file at an absolute path. The file must stay mapped during
// the call, or other memory at the same address could be discarded.
func LeaveShared(path string) error { return leave("/proc/self/maps", path) }

func leave(maps, path string) error {
	file, err := os.Open(maps)
	if err != nil {
		return err
	}
	found, err := unmodifiedMappings(file, path)
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	var errs []error
	for _, m := range found {
		// Let the kernel reclaim these pages first, even if they were used recently. MADV_COLD fails before Linux 5.4.
		_ = advise(m, unix.MADV_COLD)
		if err := advise(m, unix.MADV_DONTNEED); err != nil {
			errs = append(errs, fmt.Errorf("leaving pages of %s: %w", path, err))
		}
	}
	return errors.Join(errs...)
}

func advise(m mapping, advice uintptr) error {
	if _, _, failed := unix.Syscall(unix.SYS_MADVISE, m.start, m.end-m.start, advice); failed != 0 {
		return failed
	}
	return nil
}
