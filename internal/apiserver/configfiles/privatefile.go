// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configfiles

import (
	"os"
	"path/filepath"
)

type privateFile interface {
	path() string
	// replace sets the content atomically.
	replace(content []byte) error
	remove() error
}

type tempFile struct{ dir string }

func newTempFile() (privateFile, error) {
	dir, err := os.MkdirTemp("", "pinnace-config-")
	return tempFile{dir}, err
}

func (f tempFile) path() string  { return filepath.Join(f.dir, "copy") }
func (f tempFile) remove() error { return os.RemoveAll(f.dir) }

func (f tempFile) replace(content []byte) error {
	next := filepath.Join(f.dir, "next")
	if err := os.WriteFile(next, content, 0o600); err != nil {
		return err
	}
	return os.Rename(next, f.path())
}
