// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
)

const (
	// aclAttribute is where Linux stores a file's access control list.
	aclAttribute = "system.posix_acl_access"
	// maxAttributeSize is Linux's limit for an extended attribute.
	maxAttributeSize = 64 << 10
)

// resolve returns the absolute path with symbolic links resolved. The target need not exist.
func resolve(path string) string {
	const maxLinks = 40
	if !filepath.IsAbs(path) {
		dir, _ := os.Getwd()
		path = dir + "/" + path
	}
	for range maxLinks {
		// Do not clean the path first, because that gives the wrong result for a ".." that follows a symbolic link.
		dir, name := filepath.Split(path)
		if resolved, err := filepath.EvalSymlinks(dir); err == nil {
			path = filepath.Join(resolved, name)
		}
		target, err := os.Readlink(path)
		if err != nil {
			break
		}
		if !filepath.IsAbs(target) {
			target = filepath.Dir(path) + "/" + target
		}
		path = target
	}
	return path
}

func canReplace(path string) error {
	needed := resolve(path)
	if !isMounted(needed) {
		needed = filepath.Dir(needed)
	}
	if err := unix.Access(needed, unix.W_OK); err != nil {
		return fmt.Errorf("cannot replace %s, because %s is not writable: %w", path, needed, err)
	}
	return nil
}

// replace writes a file that holds no secrets. It keeps the permissions of an existing file, and follows symbolic links.
func replace(path string, content []byte) error {
	return replaceWithMode(path, content, certificateMode)
}

func replaceWithMode(path string, content []byte, mode fs.FileMode) error {
	return replaceLike(path, content, path, mode)
}

// replaceLike is like replace, but takes the permissions from modelPath, as writeLike does.
func replaceLike(path string, content []byte, modelPath string, mode fs.FileMode) error {
	if path = resolve(path); isMounted(path) {
		return overwrite(path, content)
	}
	return writeLike(path, content, modelPath, mode)
}

// overwrite rewrites a file in place to keep its inode. It pads the new content to the old length and then truncates the file. A
// PEM file therefore stays valid if the process is killed between those steps.
func overwrite(path string, content []byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err == nil {
		padding := bytes.Repeat([]byte("\n"), max(0, int(info.Size())-len(content)))
		_, err = file.Write(slices.Concat(content, padding))
	}
	if err == nil {
		err = file.Truncate(int64(len(content)))
	}
	return errors.Join(err, file.Sync(), file.Close())
}

// writeLike writes a file with the same owner, mode and ACL as modelPath, so that services keep their access to it. If modelPath
// does not exist, the mode argument is used.
func writeLike(path string, content []byte, modelPath string, mode fs.FileMode) error {
	info, err := os.Stat(modelPath)
	if err != nil {
		return atomicfile.Write(path, content, mode)
	}
	return atomicfile.WriteWith(path, content, func(file *os.File) error {
		// Set the group and the owner separately, because only root can change the owner. Change the owner last, because this
		// process may be unable to set the mode afterwards.
		if owner, ok := info.Sys().(*syscall.Stat_t); ok {
			_ = file.Chown(-1, int(owner.Gid))
			defer func() { _ = file.Chown(int(owner.Uid), -1) }()
		}
		// Copy the ACL, which also sets the mode. Copying only the mode would grant the ACL mask's permissions to the file's group.
		acl := make([]byte, maxAttributeSize)
		if size, err := unix.Getxattr(modelPath, aclAttribute, acl); err == nil {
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
