// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"os"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// WriteFile replaces a file atomically, so that a server that watches it never reads a partial write.
func WriteFile(t *testing.T, path, content string) {
	t.Helper()
	require.NoError(t, os.WriteFile(path+".next", []byte(content), 0o600))
	require.NoError(t, os.Rename(path+".next", path))
}
