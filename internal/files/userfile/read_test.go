// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package userfile

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestReadPipe(t *testing.T) {
	path := filepath.Join(t.TempDir(), "pipe")
	for _, want := range []string{"first", "a new pipe at the same path"} {
		require.NoError(t, errors.Join(os.RemoveAll(path), syscall.Mkfifo(path, 0o600)))
		go func() { _ = os.WriteFile(path, []byte(want), 0o600) }()
		for range 2 {
			if got, err := Read(path); err != nil || string(got) != want {
				t.Errorf("got %q, %v, want %q", got, err, want)
			}
		}
	}
}

func TestReadLimit(t *testing.T) {
	path := filepath.Join(t.TempDir(), "sparse")
	require.NoError(t, errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, maxSize+1)))
	if _, err := Read(path); err == nil || !strings.Contains(err.Error(), "larger than 256 MiB") {
		t.Errorf("got %v, want an error about the size limit", err)
	}
}
