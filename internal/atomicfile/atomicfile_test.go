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
		t.Errorf("directory = %v, %v; want no temporary file", entries, err)
	}
}
