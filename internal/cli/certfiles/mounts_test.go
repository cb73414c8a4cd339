// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package certfiles

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestEachMountTableIsReadOnce(t *testing.T) {
	t.Parallel()
	proc := t.TempDir()
	for id, process := range []struct{ table, namespace, root string }{
		{"", "mnt:[1]", "/"}, // has exited
		{"host", "mnt:[1]", "/"},
		{"host again", "mnt:[1]", "/"},
		{"chroot", "mnt:[1]", "/jail"},
		{"container", "mnt:[2]", "/"},
		{"other user", "", ""},
		{"third user", "", ""},
	} {
		dir := filepath.Join(proc, strconv.Itoa(id))
		require.NoError(t, os.MkdirAll(dir+"/ns", 0o700))
		if process.table != "" {
			require.NoError(t, os.WriteFile(dir+"/mountinfo", []byte(process.table), 0o600))
		}
		if process.namespace != "" {
			require.NoError(t, os.Symlink(process.namespace, dir+"/ns/mnt"))
			require.NoError(t, os.Symlink(process.root, dir+"/root"))
		}
	}
	want := []string{"", "host", "chroot", "container", "other user", "third user"}
	if diff := cmp.Diff(want, mountTables(proc)); diff != "" {
		t.Errorf("tables (-want +got):\n%s", diff)
	}
}
