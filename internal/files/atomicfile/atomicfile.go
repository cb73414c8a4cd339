// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package atomicfile replaces files so that readers, and the disk after a crash, see either the old or the new content.
package atomicfile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// tempPrefix starts the name of the temporary file that an interrupted Write leaves behind.
const tempPrefix = ".tmp-"

// Write durably replaces path with a file that has the given content and mode.
func Write(path string, content []byte, mode os.FileMode) error {
	return WriteWith(path, content, func(file *os.File) error { return file.Chmod(mode) })
}

// WriteWith is like Write, but calls setAccess to set the owner and permissions before the rename. The initial mode is
// 0600.
func WriteWith(path string, content []byte, setAccess func(*os.File) error) error {
	if err := write(path, content, setAccess, (*os.File).Sync); err != nil {
		return fmt.Errorf("writing %s: %w", path, err)
	}
	return nil
}

func write(path string, content []byte, setAccess, sync func(*os.File) error) error {
	dir := filepath.Dir(path)
	temp, err := os.CreateTemp(dir, tempPrefix+filepath.Base(path)+"-")
	if err != nil {
		return err
	}
	_, err = temp.Write(content)
	if err = errors.Join(err, setAccess(temp), sync(temp), temp.Close()); err == nil {
		err = os.Rename(temp.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(temp.Name()))
	}
	parent, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(sync(parent), parent.Close())
}
