// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/pinnace-io/pinnace/internal/atomicfile"
	"github.com/pinnace-io/pinnace/internal/datadir"
)

const (
	// aclAttribute is where Linux stores a file's access control list.
	aclAttribute = "system.posix_acl_access"
	// maxAttributeSize is Linux's limit for an extended attribute.
	maxAttributeSize = 64 << 10
)

// replace writes a public file. It keeps the permissions of an existing one, and follows a symbolic link.
func replace(path string, content []byte) error {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	return writeLike(path, content, path, certificateMode)
}

// writeLike writes a file with the owner, mode and ACL of model, so that the service that reads it keeps its access.
// mode applies if there is no model.
func writeLike(path string, content []byte, model string, mode fs.FileMode) error {
	info, err := os.Stat(model)
	if err != nil {
		return atomicfile.Write(path, content, mode)
	}
	return atomicfile.WriteWith(path, content, func(file *os.File) error {
		// Any member of a group can keep the group, but only root can give a file away. That comes last, because it
		// may end the right to change the mode.
		if owner, ok := info.Sys().(*syscall.Stat_t); ok {
			_ = file.Chown(-1, int(owner.Gid))
			defer func() { _ = file.Chown(int(owner.Uid), -1) }()
		}
		// An ACL includes the mode. Without it, the mode's group bits would grant the ACL's mask to the file's group.
		acl := make([]byte, maxAttributeSize)
		if size, err := unix.Getxattr(model, aclAttribute, acl); err == nil {
			return unix.Fsetxattr(int(file.Fd()), aclAttribute, acl[:size], 0)
		}
		return file.Chmod(info.Mode().Perm())
	})
}

func rename(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return datadir.Sync(filepath.Dir(to))
}
