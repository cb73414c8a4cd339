// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/pinnace-io/pinnace/internal/datadir"
)

// No system call replaces two files at once. So for the duration of a swap, both names become symbolic links that lead
// through a third link, and one rename of that link switches both:
//
//	NAME.key -> .NAME.swap/current/NAME.key
//	NAME.crt -> .NAME.swap/current/NAME.crt
//	.NAME.swap/current -> old, and then new
//
// Afterwards they become regular files again.

func (s Set) swapDir() string { return s.hidden(".swap") }

// CanSwap fails if the key cannot be replaced together with the certificate.
func (s Set) CanSwap() error {
	for _, path := range []string{s.Key(), s.Certificate()} {
		if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
			return fmt.Errorf("%s is not a regular file, so the key and the certificate cannot be replaced together", path)
		}
	}
	return nil
}

// swap replaces the key with NextKey, and the certificate with content.
func (s Set) swap(certificate []byte) error {
	for _, step := range s.swapSteps(certificate) {
		if err := step(); err != nil {
			return errors.Join(err, s.finishSwap())
		}
	}
	return nil
}

// swapSteps returns steps after each of which the files are consistent.
func (s Set) swapSteps(certificate []byte) []func() error {
	return []func() error{
		s.CanSwap,
		func() error { return s.stage(certificate) },
		func() error { return s.link("old", filepath.Join(s.swapDir(), "current")) },
		func() error { return s.link(s.throughCurrent(s.Key()), s.Key()) },
		func() error { return s.link(s.throughCurrent(s.Certificate()), s.Certificate()) },
		func() error { return s.link("new", filepath.Join(s.swapDir(), "current")) },
		func() error { return s.unlink(s.Key()) },
		func() error { return s.unlink(s.Certificate()) },
		s.finishSwap,
	}
}

// stage fills the directories old and new.
func (s Set) stage(certificate []byte) error {
	key, err := os.ReadFile(s.NextKey())
	if err != nil {
		return err
	}
	oldDir, newDir := filepath.Join(s.swapDir(), "old"), filepath.Join(s.swapDir(), "new")
	for _, dir := range []string{s.swapDir(), oldDir, newDir} {
		// The files' own modes protect them. Whoever can read them now must be able to reach them, whatever the umask.
		if err := errors.Join(os.Mkdir(dir, 0o711), os.Chmod(dir, 0o711)); err != nil {
			return err
		}
	}
	for _, path := range []string{s.Key(), s.Certificate()} {
		if err := os.Link(path, filepath.Join(oldDir, filepath.Base(path))); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return errors.Join(
		writeLike(filepath.Join(newDir, filepath.Base(s.Key())), key, s.Key(), keyMode),
		writeLike(filepath.Join(newDir, filepath.Base(s.Certificate())), certificate, s.Certificate(), certificateMode),
		datadir.Sync(oldDir),
	)
}

// throughCurrent returns the target of the link at path. It is relative, so it also works in a container's mount.
func (s Set) throughCurrent(path string) string {
	return filepath.Join(filepath.Base(s.swapDir()), "current", filepath.Base(path))
}

// link atomically replaces path with a symbolic link.
func (s Set) link(target, path string) error {
	temporary := filepath.Join(s.swapDir(), "link")
	if err := os.Symlink(target, temporary); err != nil {
		return err
	}
	return rename(temporary, path)
}

// unlink replaces a link of the swap with the file that it leads to.
func (s Set) unlink(path string) error {
	if target, _ := os.Readlink(path); !strings.HasPrefix(target, filepath.Base(s.swapDir())+"/") {
		return nil
	}
	err := rename(filepath.Join(s.swapDir(), "current", filepath.Base(path)), path)
	if errors.Is(err, fs.ErrNotExist) {
		return os.Remove(path) // there was no such file before the swap
	}
	return err
}

// finishSwap keeps whichever pair is current, and removes what else a swap has left.
func (s Set) finishSwap() error {
	if !datadir.Exists(s.swapDir()) {
		return nil
	}
	if err := errors.Join(s.unlink(s.Key()), s.unlink(s.Certificate())); err != nil {
		return err
	}
	if current, _ := os.Readlink(filepath.Join(s.swapDir(), "current")); current == "new" {
		if err := os.RemoveAll(s.NextKey()); err != nil {
			return err
		}
	}
	return os.RemoveAll(s.swapDir())
}
