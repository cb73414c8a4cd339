// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/klog/v2/textlogger"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func dirWithFiles(t *testing.T, files ...string) string {
	t.Helper()
	dir := t.TempDir()
	for _, file := range files {
		path := filepath.Join(dir, file)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), DirMode))
		require.NoError(t, os.WriteFile(path, make([]byte, 1000), FileMode))
	}
	return dir
}

func TestWarnIfDiskTooSmall(t *testing.T) {
	const quota = 8 << 30
	dir := dirWithFiles(t, "etcd/member/snap/db")
	for free, want := range map[uint64]string{
		256 << 20:               "availableMiB=256 neededMiB=8375",
		quota + WALBytes - 1001: "--etcd-quota-bytes",
		quota + WALBytes - 1000: "", // no warning, because the existing 1000-byte database counts toward the quota
	} {
		var log strings.Builder
		WarnIfDiskTooSmall(textlogger.NewLogger(textlogger.NewConfig(textlogger.Output(&log))), dir, quota, func(string) (uint64, error) { return free, nil })
		if got := log.String(); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%d bytes free: got %q, want %q", free, got, want)
		}
	}
}
