// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"bufio"
	"bytes"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// InUseError reports that another process holds a data directory.
type InUseError struct {
	// Dir is the data directory.
	Dir string
	// PID is the holder's process ID, or 0 if unknown.
	PID int
	// Command is the holder's command line, or "" if unknown.
	Command string
	// Since is when the lock was taken, or zero if unknown.
	Since time.Time
}

// Error implements error.
func (e *InUseError) Error() string {
	holder := "another process"
	if e.PID != 0 {
		holder = fmt.Sprintf("process %d", e.PID)
	}
	if e.Command != "" {
		holder += " (" + e.Command + ")"
	}
	if !e.Since.IsZero() {
		holder += " since " + e.Since.UTC().Format(time.RFC3339)
	}
	return fmt.Sprintf("data directory %s is in use by %s: stop that process, or choose another data directory", e.Dir, holder)
}

// lockHolder identifies the process that holds a lock. It reads both the lock file and /proc, and prefers /proc if they disagree.
func lockHolder(dir string, file *os.File) *InUseError {
	held := &InUseError{Dir: dir}
	if content, err := os.ReadFile(file.Name()); err == nil {
		for line := range strings.Lines(string(content)) {
			key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), ": ")
			switch key {
			case "pid":
				held.PID, _ = strconv.Atoi(value)
			case "since":
				held.Since, _ = time.Parse(time.RFC3339, value)
			case "command":
				held.Command = value
			}
		}
	}
	if pid := flockHolder(file.Name()); pid != 0 && pid != held.PID {
		*held = InUseError{Dir: dir, PID: pid} // the lock file describes a previous holder
	}
	if command := commandLine(held.PID); command != "" {
		held.Command = command
	}
	return held
}

// InUse returns an InUseError for dir. The error identifies the process that holds an flock on the file at path.
func InUse(dir, path string) *InUseError {
	pid := flockHolder(path)
	return &InUseError{Dir: dir, PID: pid, Command: commandLine(pid)}
}

// flockHolder returns the PID that holds an flock on path according to /proc/locks, or 0 if unknown.
func flockHolder(path string) int {
	var stat syscall.Stat_t
	if err := syscall.Stat(path, &stat); err != nil {
		return 0
	}
	locks, err := os.ReadFile("/proc/locks")
	if err != nil {
		return 0
	}
	device := uint64(stat.Dev) //nolint:unconvert // the type differs by platform
	return parseLocks(locks, fmt.Sprintf("%02x:%02x:%d", unix.Major(device), unix.Minor(device), stat.Ino))
}

// parseLocks searches the content of /proc/locks for an flock on the given file, and returns the holder's PID. The file is
// identified as "major:minor:inode". Each line looks like "1: FLOCK ADVISORY WRITE 4711 fe:00:1234 0 EOF"; see proc(5).
func parseLocks(locks []byte, file string) int {
	scanner := bufio.NewScanner(bytes.NewReader(locks))
	for scanner.Scan() {
		fields := strings.Fields(scanner.Text())
		if len(fields) < 6 || fields[1] != "FLOCK" {
			continue // skips other lock types and blocked waiters ("1: -> FLOCK …")
		}
		if fields[5] != file {
			continue
		}
		if pid, err := strconv.Atoi(fields[4]); err == nil && pid > 0 {
			return pid
		}
	}
	return 0
}

func commandLine(pid int) string {
	if pid <= 0 {
		return ""
	}
	raw, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
	if err != nil {
		return ""
	}
	return strings.Join(strings.Split(strings.TrimRight(string(raw), "\x00"), "\x00"), " ")
}
