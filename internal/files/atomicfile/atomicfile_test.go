// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package atomicfile

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestWrite(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "web.key")
	require.NoError(t, os.WriteFile(path, []byte("old content"), 0o644))
	require.NoError(t, Write(path, []byte("new"), 0o600))
	if content, err := os.ReadFile(path); err != nil || string(content) != "new" {
		t.Errorf("content = %q, %v; want new", content, err)
	}
	if info, err := os.Stat(path); err != nil || info.Mode() != 0o600 {
		t.Errorf("stat = %v, %v; want mode 0600", info, err)
	}

	occupied := filepath.Join(dir, "directory")
	require.NoError(t, os.Mkdir(occupied, 0o700))
	if err := Write(occupied, []byte("new"), 0o600); err == nil {
		t.Error("Write replaced a directory")
	}
	denied := func(*os.File) error { return os.ErrPermission }
	if err := WriteWith(filepath.Join(dir, "other"), nil, denied); !errors.Is(err, os.ErrPermission) {
		t.Errorf("WriteWith = %v, want the error of setAccess", err)
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 2 {
		t.Errorf("ReadDir = %v, %v; want no temporary file", entries, err)
	}
}

func TestFailedSteps(t *testing.T) {
	errDisk := errors.New("disk failure")
	succeed := func(*os.File) error { return nil }
	failSync := func(directory bool) func(*os.File) error {
		return func(file *os.File) error {
			if info, err := file.Stat(); err != nil || info.IsDir() == directory {
				return errDisk
			}
			return nil
		}
	}
	for name, tc := range map[string]struct {
		setAccess, sync func(*os.File) error
		wantErr         error
		want            string
	}{
		"chmod":          {func(*os.File) error { return errDisk }, succeed, errDisk, "old"},
		"file sync":      {succeed, failSync(false), errDisk, "old"},
		"close":          {(*os.File).Close, succeed, os.ErrClosed, "old"},
		"directory sync": {succeed, failSync(true), errDisk, "new"},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "ca.key")
			require.NoError(t, os.WriteFile(path, []byte("old"), 0o600))
			if err := write(path, []byte("new"), tc.setAccess, tc.sync); !errors.Is(err, tc.wantErr) {
				t.Errorf("got error %v, want %v", err, tc.wantErr)
			}
			if content, err := os.ReadFile(path); err != nil || string(content) != tc.want {
				t.Errorf("content = %q, %v; want %s", content, err, tc.want)
			}
			if entries, err := os.ReadDir(filepath.Dir(path)); err != nil || len(entries) != 1 {
				t.Errorf("ReadDir = %v, %v; want no temporary file", entries, err)
			}
		})
	}
}
