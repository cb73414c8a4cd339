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

func TestWarningsAboutMissingData(t *testing.T) {
	const db = "etcd/member/snap/db"
	for name, tt := range map[string]struct {
		files        []string
		ca, database bool
	}{
		"first startup":              {},
		"first startup with a CA":    {files: []string{"pki/ca.crt", "pki/ca.key"}},
		"complete":                   {files: []string{db, "pki/ca.crt", "pki/ca.key", "pki/admin.crt"}},
		"CA certificate to renew":    {files: []string{db, "pki/ca.key"}},
		"interrupted revision bump":  {files: []string{"etcd/member.former/snap/db", "pki/ca.key", "pki/admin.crt"}},
		"no pki directory":           {files: []string{db}, ca: true},
		"no CA files":                {files: []string{db, "pki/admin.crt"}, ca: true},
		"no etcd directory":          {files: []string{"pki/ca.key", "pki/admin.crt"}, database: true},
		"no member directory":        {files: []string{"etcd/LOCK", "pki/ca.key", "pki/admin.crt"}, database: true},
		"nothing but the kubeconfig": {files: []string{"admin.kubeconfig"}, ca: true, database: true},
	} {
		var log strings.Builder
		dir, logger := dirWithFiles(t, tt.files...), textlogger.NewLogger(textlogger.NewConfig(textlogger.Output(&log)))
		WarnIfCAMissing(logger, dir)
		WarnIfDatabaseMissing(logger, dir)
		if strings.Contains(log.String(), dir+"/pki") != tt.ca || strings.Contains(log.String(), dir+"/etcd") != tt.database {
			t.Errorf("%s: want warnings about the CA: %t, the database: %t; got:\n%s", name, tt.ca, tt.database, &log)
		}
	}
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
