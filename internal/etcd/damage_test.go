// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"
	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
	"go.etcd.io/etcd/server/v3/storage/schema"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// etcd can hang or panic on a damaged data directory, so this test runs etcd in a child process.
func TestDamageIsReportedWithFileAndRemedy(t *testing.T) {
	t.Parallel()
	const fromDB = "pinnace restore --from-db --overwrite"
	for name, damage := range map[string]func(t *testing.T, dir, segment string) (want []string){
		"the database is newer than the log": func(t *testing.T, dir, segment string) []string {
			all := frames(t, segment)
			zeroFrom(t, segment, all[len(all)/2].offset)
			return []string{etcddatadir.ToBackendFileName(dir), "is newer than its write-ahead log", "copied while the server was running", fromDB}
		},
		"the only segment is empty": func(t *testing.T, _, segment string) []string {
			require.NoError(t, os.Truncate(segment, 0))
			return []string{segment + " is empty", fromDB}
		},
		"the only segment is zeroed": func(t *testing.T, _, segment string) []string {
			zeroFrom(t, segment, 0)
			return []string{segment + " is empty", fromDB}
		},
		"the last segment is empty": func(t *testing.T, dir, _ string) []string {
			last := filepath.Join(etcddatadir.ToWALDir(dir), "0000000000000001-0000000000000063.wal")
			writeFile(t, last, "")
			return []string{last + " is empty", fromDB}
		},
		"a page is zeroed": func(t *testing.T, dir, _ string) []string {
			path := etcddatadir.ToBackendFileName(dir)
			db, err := bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true})
			require.NoError(t, err)
			var page int
			require.NoError(t, db.View(func(tx *bbolt.Tx) error {
				page = int(tx.Bucket(schema.Key.Name()).Root())
				return nil
			}))
			require.NoError(t, db.Close())
			overwrite(t, path, page*os.Getpagesize(), make([]byte, os.Getpagesize()))
			return []string{path + ": invalid page", "pinnace restore"}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, segment := populatedDir(t)
			want := append(damage(t, dir, segment), fmt.Sprintf("data directory %s is damaged", dir))
			c := startChild(t, "start", dir)
			defer time.AfterFunc(30*time.Second, func() { _ = c.Process.Kill() }).Stop()
			if code := c.exitCode(t); code != 1 {
				t.Fatalf("exit status %d, want 1: %.300s", code, c.stderr)
			}
			for _, part := range want {
				if got := c.stderr.String(); !strings.Contains(got, part) || strings.Count(got, "\n") != 1 {
					t.Errorf("want one line with %q, got:\n%s", part, got)
				}
			}
		})
	}
}
