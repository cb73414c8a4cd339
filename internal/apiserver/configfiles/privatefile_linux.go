// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configfiles

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// memoryFile is a privateFile that keeps keys off the disk and works on a read-only file system.
type memoryFile struct{ file *os.File }

// newPrivateFile returns a memoryFile, or a tempFile in a sandbox that lacks memfd_create or /proc.
func newPrivateFile() (privateFile, error) {
	f, err := newMemoryFile()
	if err != nil {
		return newTempFile()
	}
	if _, err := os.ReadFile(f.path()); err != nil {
		_ = f.remove() // nothing was written
		return newTempFile()
	}
	return f, nil
}

func newMemoryFile() (memoryFile, error) {
	const name = "pinnace-config"
	fd, err := unix.MemfdCreate(name, unix.MFD_CLOEXEC)
	if err != nil {
		return memoryFile{}, os.NewSyscallError("memfd_create", err)
	}
	return memoryFile{os.NewFile(uintptr(fd), name)}, nil
}

func (f memoryFile) path() string  { return fmt.Sprintf("/proc/self/fd/%d", f.file.Fd()) }
func (f memoryFile) remove() error { return f.file.Close() }

// replace makes the file descriptor refer to a new file. Readers that already opened the old file can still read all of it.
func (f memoryFile) replace(content []byte) error {
	next, err := newMemoryFile()
	if err != nil {
		return err
	}
	defer next.file.Close()
	if _, err := next.file.Write(content); err != nil {
		return err
	}
	return os.NewSyscallError("dup3", unix.Dup3(int(next.file.Fd()), int(f.file.Fd()), unix.O_CLOEXEC))
}
