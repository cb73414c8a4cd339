// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestRemoveLeftoversTreatsPathLiterally(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"plain", "data[1]", "data[", "data*", "data?", `data\1`} {
		parent := t.TempDir()
		dir := filepath.Join(parent, name)
		wantKept := map[string]bool{
			filepath.Join(dir, "member/snap/db"):                true,
			filepath.Join(dir, "member/snap/db.tmp.1"):          false,
			filepath.Join(StagingDir(dir), "db"):                false,
			filepath.Join(parent, "data1/member/snap/db.tmp.1"): true, // belongs to another server
		}
		for path := range wantKept {
			require.NoError(t, os.MkdirAll(filepath.Dir(path), DirMode))
			require.NoError(t, os.WriteFile(path, nil, FileMode))
		}
		require.NoError(t, RemoveLeftovers(dir))
		for path, want := range wantKept {
			if _, err := os.Stat(path); (err == nil) != want {
				t.Errorf("%s: %s exists: %t, want %t", name, path, err == nil, want)
			}
		}
	}
}
