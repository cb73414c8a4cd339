// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"k8s.io/klog/v2"
)

// Modes that give access to the owner only.
const (
	DirMode  = 0o700
	FileMode = 0o600
)

// Prepare creates dir if needed and restricts it to its owner, who must be the current user.
func Prepare(logger klog.Logger, dir string) error {
	if err := os.MkdirAll(dir, DirMode); err != nil {
		return fmt.Errorf("data directory %s cannot be created: %w", dir, StripPath(err))
	}
	if err := checkSymlink(dir); err != nil {
		return err
	}
	info, err := os.Stat(dir)
	if err != nil {
		return fmt.Errorf("data directory %s cannot be read: %w", dir, StripPath(err))
	}
	if stat, ok := info.Sys().(*syscall.Stat_t); ok && int(stat.Uid) != os.Geteuid() {
		return fmt.Errorf("data directory %s belongs to user %d, but this process runs as user %d: run it as that user, or change the owner",
			dir, stat.Uid, os.Geteuid())
	}
	if mode := info.Mode().Perm(); mode&^DirMode != 0 {
		if err := os.Chmod(dir, DirMode); err != nil {
			return fmt.Errorf("data directory %s is accessible to other users (mode %04o) and chmod failed: %w", dir, mode, StripPath(err))
		}
		logger.Info("Restricted data directory permissions to its owner", "dataDir", dir, "oldMode", fmt.Sprintf("%04o", mode), "mode", fmt.Sprintf("%04o", DirMode))
	}
	return nil
}

// PrepareShared creates a directory and checks its permissions. Use it for a directory that keeps its secrets in private
// subdirectories. The directory may be readable by other users, and may be owned by root, like a container volume. Other users
// must not be able to replace its entries. If it is empty and owned by the current user, it is made private.
func PrepareShared(logger klog.Logger, dir string) error {
	if err := os.MkdirAll(dir, DirMode); err != nil {
		return fmt.Errorf("data directory %s cannot be created: %w", dir, StripPath(err))
	}
	if err := checkSymlink(dir); err != nil {
		return err
	}
	info, err := os.Stat(dir)
	if err != nil {
		return fmt.Errorf("data directory %s cannot be read: %w", dir, StripPath(err))
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	if ok && int(stat.Uid) != os.Geteuid() && stat.Uid != 0 {
		return fmt.Errorf("data directory %s belongs to user %d, but this process runs as user %d: run it as that user, or change the owner",
			dir, stat.Uid, os.Geteuid())
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("data directory %s cannot be read: %w", dir, StripPath(err))
	}
	if len(entries) == 0 && ok && int(stat.Uid) == os.Geteuid() {
		return Prepare(logger, dir)
	}
	switch mode := info.Mode().Perm(); {
	case mode&0o002 != 0:
		return fmt.Errorf("data directory %s is world-writable (mode %04o): use a dedicated directory such as %s, or run chmod 700 on it",
			dir, mode, filepath.Join(dir, "pinnace"))
	case mode&0o020 != 0 && ok && !inGroup(int(stat.Gid)):
		// A group-writable directory is accepted only if this process is a member of the group. That is the normal case with user
		// private groups and fsGroup volumes.
		return fmt.Errorf("data directory %s is writable by group %d, which this process is not a member of (mode %04o): use a dedicated directory such as %s, or run chmod 700 on it",
			dir, stat.Gid, mode, filepath.Join(dir, "pinnace"))
	}
	return nil
}

// checkSymlink rejects a symlink that neither the current user nor root owns, because its owner could redirect it.
func checkSymlink(dir string) error {
	info, err := os.Lstat(dir)
	if err != nil {
		return fmt.Errorf("data directory %s cannot be read: %w", dir, StripPath(err))
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	if ok && info.Mode()&fs.ModeSymlink != 0 && stat.Uid != 0 && int(stat.Uid) != os.Geteuid() {
		return fmt.Errorf("data directory %s is a symlink owned by user %d, but this process runs as user %d: recreate the symlink as the process's user or as root", dir, stat.Uid, os.Geteuid())
	}
	return nil
}

func inGroup(group int) bool {
	groups, err := os.Getgroups()
	return err == nil && slices.Contains(append(groups, os.Getegid()), group)
}
