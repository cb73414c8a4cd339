// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"bytes"
	"crypto"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
)

// No system call replaces two files atomically. While the key and the certificate are swapped, both paths therefore become
// symbolic links that point through a third link. Replacing that link with one rename switches both files:
//
//	NAME.key -> .NAME.swap/current/NAME.key
//	NAME.crt -> .NAME.swap/current/NAME.crt
//	.NAME.swap/current -> old, and then new
//
// Keystores take part in the same way.
//
// Afterwards the paths become regular files again. If a path was originally a symbolic link or a bind-mounted file, the original
// is saved in .NAME.swap/keep. After the switch, the new content is written to the original, which is then moved back.

func (s Set) swapDir() string { return s.hidden(".swap") }

// inSwap returns the path at which a file is staged in dir, a subdirectory of .NAME.swap.
func (s Set) inSwap(dir, path string) string {
	return filepath.Join(s.swapDir(), dir, filepath.Base(path))
}

// CanSwap fails if the key cannot be replaced together with the certificate.
func (s Set) CanSwap() error {
	for _, path := range []string{s.Key(), s.Certificate()} {
		if err := canSwapFile(path); err != nil {
			return err
		}
	}
	if key, _ := userfile.ReadCredential(s.Key()); bytes.Contains(key, []byte("ENCRYPTED PRIVATE KEY-----")) || bytes.Contains(key, []byte("4,ENCRYPTED")) {
		return fmt.Errorf("%s is encrypted, but a new key would not be: use --csr, or remove that file", s.Key())
	}
	return s.refuseSharedKey()
}

func canSwapFile(path string) error {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a regular file, so the key and the certificate cannot be replaced together", path)
	}
	if !isLink(path) && isMountPoint(resolve(path)) {
		return fmt.Errorf("%s is a mount point, so the key and the certificate cannot be replaced together: mount their directory instead", path)
	}
	return nil
}

// refuseSharedKey fails if another certificate uses the same key through a symbolic link. A new key would break that certificate.
func (s Set) refuseSharedKey() error {
	key, dir := resolve(s.Key()), filepath.Dir(string(s))
	paths := []string{key}
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		paths = append(paths, filepath.Join(dir, entry.Name()))
	}
	for _, path := range paths {
		name, isKey := strings.CutSuffix(path, ".key")
		if other := Set(name).Certificate(); isKey && resolve(path) == key && datadir.Exists(other) && resolve(other) != resolve(s.Certificate()) {
			return fmt.Errorf("%s is also the key of %s, which would not match a new one: replace the link with a copy", s.Key(), other)
		}
	}
	return nil
}

func isLink(path string) bool {
	_, err := os.Readlink(path)
	return err == nil
}

// swapFile is the new content of a file, with the arguments for writeLike.
type swapFile struct {
	path, model string
	content     []byte
	mode        fs.FileMode
}

func (s Set) certificateFile(content []byte) swapFile {
	return swapFile{path: s.Certificate(), model: s.Certificate(), content: content, mode: certificateMode}
}

func (s Set) keyFile(key crypto.Signer) (swapFile, error) {
	content, err := encodeKeyLike(s.Key(), key)
	return swapFile{path: s.Key(), model: s.Key(), content: content, mode: keyMode}, err
}

// swap atomically replaces the files.
func (s Set) swap(files []swapFile) error {
	for _, step := range s.swapSteps(files) {
		if err := step(); err != nil {
			return errors.Join(err, s.finishSwap())
		}
	}
	return nil
}

// swapSteps returns the steps of a swap. After each one, the files are either all old or all new.
func (s Set) swapSteps(files []swapFile) []func() error {
	current := filepath.Join(s.swapDir(), "current")
	steps := []func() error{
		func() error { return s.stage(files) },
		func() error { return s.link("old", current) },
	}
	for _, file := range files {
		steps = append(steps, func() error { return s.link(s.linkTarget(file.path), file.path) })
	}
	steps = append(steps, func() error { return s.link("new", current) })
	for _, file := range files {
		steps = append(steps, func() error { return s.unlink(file.path) })
	}
	return append(steps, s.finishSwap)
}

func (s Set) stage(files []swapFile) error {
	oldDir, newDir, keepDir := filepath.Join(s.swapDir(), "old"), filepath.Join(s.swapDir(), "new"), filepath.Join(s.swapDir(), "keep")
	for _, dir := range []string{s.swapDir(), oldDir, newDir, keepDir} {
		// Make the directories traversable regardless of the umask, so that programs that read the files keep their access. The
		// files are still protected by their own modes.
		if err := errors.Join(os.Mkdir(dir, 0o711), os.Chmod(dir, 0o711)); err != nil {
			return err
		}
	}
	for _, file := range files {
		if err := errors.Join(s.stageOld(file.path), writeLike(s.inSwap("new", file.path), file.content, file.model, file.mode)); err != nil {
			return err
		}
	}
	return errors.Join(datadir.Sync(oldDir), datadir.Sync(keepDir))
}

func (s Set) stageOld(path string) error {
	old, keep := s.inSwap("old", path), s.inSwap("keep", path)
	target, err := os.Readlink(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err == nil && filepath.IsAbs(target):
		return errors.Join(os.Symlink(target, old), os.Symlink(target, keep))
	case err == nil:
		return errors.Join(os.Symlink("../../"+target, old), os.Symlink(target, keep))
	case isMounted(resolve(path)):
		return errors.Join(os.Link(path, old), os.Link(path, keep))
	}
	return os.Link(path, old)
}

// linkTarget returns the path of a file in .NAME.swap/current, for use as a symbolic link target. The path is relative, so
// the link also works inside a container.
func (s Set) linkTarget(path string) string {
	return filepath.Join(filepath.Base(s.swapDir()), "current", filepath.Base(path))
}

func (s Set) link(target, path string) error {
	temporary := filepath.Join(s.swapDir(), "link")
	if err := os.Symlink(target, temporary); err != nil {
		return err
	}
	return rename(temporary, path)
}

// unlink replaces a temporary symbolic link with the file that it points to.
func (s Set) unlink(path string) error {
	if target, _ := os.Readlink(path); !strings.HasPrefix(target, filepath.Base(s.swapDir())+"/") {
		return nil
	}
	if datadir.Exists(s.inSwap("keep", path)) {
		return s.restoreOriginal(path)
	}
	err := rename(s.inSwap("current", path), path)
	if errors.Is(err, fs.ErrNotExist) {
		return os.Remove(path) // there was no such file before the swap
	}
	return err
}

// restoreOriginal restores an original symbolic link or bind-mounted file, with the current content.
func (s Set) restoreOriginal(path string) error {
	if s.isSwitched() {
		content, err := userfile.ReadCredential(path)
		if err != nil {
			return err
		}
		if old := s.inSwap("old", path); isLink(old) {
			err = replaceLike(old, content, path, keyMode) // the staged file has the right permissions
		} else {
			err = overwrite(old, content)
		}
		if err != nil {
			return err
		}
	}
	return rename(s.inSwap("keep", path), path)
}

func (s Set) isSwitched() bool {
	current, _ := os.Readlink(filepath.Join(s.swapDir(), "current"))
	return current == "new"
}

func (s Set) nextKeyIsInstalled() bool {
	key, keyErr := ReadKey(s.Key())
	next, nextErr := ReadKey(s.NextKey())
	return keyErr == nil && nextErr == nil && SameKey(key.Public(), next.Public())
}

// finishSwap completes a swap if the "current" link already points to the new files, and otherwise rolls it back. It then removes
// the temporary files.
func (s Set) finishSwap() error {
	if !datadir.Exists(s.swapDir()) {
		return nil
	}
	if err := errors.Join(s.unlink(s.Key()), s.unlink(s.Certificate()), s.unlink(s.PEM()), s.unlink(s.PKCS12())); err != nil {
		return err
	}
	if s.isSwitched() && s.nextKeyIsInstalled() {
		if err := os.RemoveAll(s.NextKey()); err != nil {
			return err
		}
	}
	return os.RemoveAll(s.swapDir())
}
