// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestRestrictOutput(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "ada.kubeconfig"))
	require.NoError(t, err)
	defer file.Close()
	require.NoError(t, file.Chmod(0o644))
	require.NoError(t, restrictOutput(file))
	if info, err := file.Stat(); err != nil || info.Mode() != 0o600 {
		t.Errorf("stat = %v, %v; want mode 0600", info, err)
	}
}
