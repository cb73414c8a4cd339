// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"testing"

	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
)

func TestDiskFailureWhileWriting(t *testing.T) {
	t.Parallel()
	dir := newDir(t)
	c := startChild(t, "limited write", dir, fileLimit(64<<10))
	if code := c.exitCode(t); code != 1 {
		t.Errorf("got exit status %d, want 1", code)
	}
	output := c.stderr.String()
	// Either the WAL or the database can fail first, depending on timing. etcd creates the WAL in wal.tmp and then renames that
	// directory, but its error still shows the wal.tmp path.
	want := regexp.MustCompile(`"Fatal etcd error; exiting. Fix the cause and restart; acknowledged writes are not lost" ` +
		`err="(failed to save Raft hard state and entries: write ` + etcddatadir.ToWALDir(dir) + `\S*/0000000000000000-0000000000000000.wal|failed to commit tx: write ` + etcddatadir.ToBackendFileName(dir) + `): file too large" ` +
		`logger="etcd" dataDir="` + dir + `"`)
	if len(want.FindAllString(output, -1)) != 1 {
		t.Errorf("got\n%swant once\n%s", output, want)
	}
	if strings.Contains(output, "panic") || strings.Contains(output, "goroutine") {
		t.Errorf("the process panicked:\n%s", output)
	}
	start(t, inDir(dir))
}

func TestDiskFailureDuringStartup(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs fallocate to fail at the file size limit")
	}
	t.Parallel()
	for name, tt := range map[string]struct {
		limit int
		want  string
	}{
		"the WAL cannot be created":      {1 << 20, "etcd in %s cannot start: failed to create WAL: file too large\n"},
		"the database cannot be created": {4 << 10, "etcd in %[1]s cannot start: failed to open database: write %[1]s/member/snap/db: file too large\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := newDir(t)
			c := startChild(t, "limited start", dir, fileLimit(tt.limit))
			if code := c.exitCode(t); code != 1 {
				t.Errorf("got exit status %d, want 1", code)
			}
			// etcd may log a warning first; the last line is the error.
			if got, want := c.stderr.String(), fmt.Sprintf(tt.want, dir); !strings.HasSuffix(got, want) || strings.Count(got, "\n") > 2 {
				t.Errorf("got\n%swant\n%s", got, want)
			}
			start(t, inDir(dir))
		})
	}
}
