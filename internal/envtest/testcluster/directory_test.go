// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testcluster

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestOpenDirectoryAcceptsOnlyItsOwnData(t *testing.T) {
	path := filepath.Join(t.TempDir(), "data")
	for range 2 {
		dir, err := OpenDirectory(path)
		require.NoError(t, err)
		require.NoError(t, os.MkdirAll(filepath.Join(path, "etcd"), 0o700))
		require.NoError(t, dir.Close())
	}
	require.NoError(t, os.Remove(filepath.Join(path, datadir.TestClusterMarker)))
	if _, err := OpenDirectory(path); err == nil || !strings.Contains(err.Error(), "does not belong to a test cluster") {
		t.Errorf("a server's directory: got error %v, want a refusal", err)
	}
}
