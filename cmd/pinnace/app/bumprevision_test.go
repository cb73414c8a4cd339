// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"path/filepath"
	"regexp"
	"testing"

	"github.com/pinnace-io/pinnace/internal/etcd"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestBumpRevision(t *testing.T) {
	t.Parallel()
	require.Long(t)
	dir := t.TempDir()
	renumber := func(code int, stdout, stderr string) {
		t.Helper()
		var out, problems output
		if got := Execute(t.Context(), []string{"renumber", "--data-dir=" + dir}, &out, &problems); got != code {
			t.Errorf("exit code is %d, want %d", got, code)
		}
		checkOutput(t, "stdout", out.String(), stdout)
		checkOutput(t, "stderr", problems.String(), stderr)
	}
	name := regexp.QuoteMeta(dir)
	renumber(1, "", `^error: there is no database in `+name+`: restore the backup first \(for an external etcd, use etcdutl .*\n$`)

	database, err := etcd.Start(t.Context(), etcd.EmbeddedConfig{DataDir: filepath.Join(dir, "etcd")})
	require.NoError(t, err)
	require.NoError(t, database.Close(t.Context()))
	renumber(0, `^The next resourceVersion in `+name+` is greater than \d{16}\. Start the server; its clients will relist\.\n$`,
		`(?s)tokens were removed.*revoked after the copy are valid again.*resume-renewals`)

	lock, err := etcd.LockDir(t.Context(), dir)
	require.NoError(t, err)
	renumber(1, "", `^error: data directory `+name+` is in use by process \d+ \(.*\) since .*: stop that process, or choose another data directory\n$`)
	require.NoError(t, lock.Release())
}
