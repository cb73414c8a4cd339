// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"errors"
	"io"
	"path/filepath"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestFileIsWrittenAtomically(t *testing.T) {
	dir := tree{"a": "old", tempPrefix + "1": "left by a killed backup"}.writeTo(t, t.TempDir())
	write := func(name string, overwrite bool, content string, then func() error) error {
		return File{Path: filepath.Join(dir, name), Overwrite: overwrite, DataDir: dir}.Write(t.Context(), func(w io.Writer) error {
			_, err := io.WriteString(w, content)
			return errors.Join(err, then())
		})
	}
	succeed := func() error { return nil }
	wantError(t, write("a", false, "new", succeed), "pass --overwrite")
	wantError(t, write(".", true, "new", succeed), "not a regular file")
	wantError(t, write("pki/a", true, "new", succeed), "which a restore replaces")
	wantError(t, write("a", true, "half", func() error { return errors.New("interrupted") }), "interrupted")
	wantTree(t, dir, tree{"a": "old"})

	// Concurrent backups neither remove each other's temporary file nor replace each other's result.
	require.NoError(t, write("a", true, "new", func() error { return write("b", false, "b", succeed) }))
	wantError(t, write("c", false, "slow", func() error { return write("c", false, "fast", succeed) }), "already exists")
	wantTree(t, dir, tree{"a": "new", "b": "b", "c": "fast"})
}

func TestBackupLeavesSpaceForTheDatabase(t *testing.T) {
	_, err := reservingWriter{w: io.Discard, dir: t.TempDir(), minFreeBytes: 1 << 62}.Write([]byte("x"))
	wantError(t, err, "would fill the database's disk")
}
