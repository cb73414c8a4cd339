// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

// runOnDataDir runs a subcommand that must succeed. It passes dataDir in PINNACE_DATA_DIR, as under "kubectl exec".
func runOnDataDir(t *testing.T, dataDir string, stdin []byte, args ...string) (stdout []byte, stderr string) {
	t.Helper()
	var messages strings.Builder
	command := exec.CommandContext(t.Context(), ts.Binary(t), args...)
	command.Env = append(os.Environ(), "PINNACE_DATA_DIR="+dataDir)
	command.Stdin, command.Stderr = bytes.NewReader(stdin), &messages
	stdout, err := command.Output()
	if err != nil {
		t.Fatalf("pinnace %v: %v: %s", args, err, &messages)
	}
	return stdout, messages.String()
}

func wantCommandError(t *testing.T, wantCode int, want string, args ...string) {
	t.Helper()
	ts.Binary(t) // build the binary first, so that the build does not count toward RunFailing's timeout
	if code, stderr := ts.RunFailing(t, args...); code != wantCode || !strings.Contains(stderr, want) {
		t.Errorf("pinnace %v: got status %d and %q, want %d and %q", args, code, stderr, wantCode, want)
	}
}

func getFrom(t *testing.T, config *rest.Config, path string) ts.Response {
	t.Helper()
	return ts.Send(t, ts.Request{Config: config, Method: http.MethodGet, Path: path})
}

func TestBackupUnderLoadAndRestoreOnRestart(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test runs its own server")
	dir := t.TempDir()
	p := ts.StartProcess(t, dir)
	wantLastBackup := func(pattern string) {
		t.Helper()
		sample := regexp.MustCompile(`(?m)^pinnace_backup_last_success_timestamp_seconds ` + pattern + `$`)
		if !sample.MatchString(string(getFrom(t, p.Config, "/metrics").Raw)) {
			t.Errorf("no metric matches %s", sample)
		}
	}
	wantLastBackup("0")

	var acknowledged atomic.Int64
	var done atomic.Bool
	var writer sync.WaitGroup
	writer.Go(func() {
		for !done.Load() && p.CreateNamespace(t, fmt.Sprintf("load-%06d", acknowledged.Load())) == nil {
			acknowledged.Add(1)
		}
	})
	require.Eventually(t, func() error { return ts.DiffError(true, acknowledged.Load() >= 20) })
	before := int(acknowledged.Load())
	archive, _ := runOnDataDir(t, dir, nil, "backup", "-")
	done.Store(true)
	writer.Wait()

	runOnDataDir(t, dir, archive, "restore", "-", "--overwrite", "--on-restart")
	require.NoError(t, p.CreateNamespace(t, "later"))
	seen, oldConfig := getFrom(t, p.Config, ts.NamespacePath("later")).Text("metadata.resourceVersion"), rest.CopyConfig(p.Config)
	_ = p.Stop(t, syscall.SIGKILL)

	p = ts.StartProcess(t, dir)
	wantLastBackup(`\d\.\d+e\+09`)
	oldConfig.Host = p.Config.Host // the old credentials remain valid
	ts.WantCode(t, getFrom(t, oldConfig, ts.NamespacePath("later")), http.StatusNotFound)
	names := slices.DeleteFunc(getFrom(t, oldConfig, "/api/v1/namespaces").Names(), func(name string) bool { return !strings.HasPrefix(name, "load-") })
	if len(names) < before || slices.Max(names) != fmt.Sprintf("load-%06d", len(names)-1) {
		t.Errorf("restored %v, want at least the first %d, without a gap", names, before)
	}
	watch := ts.StartWatch(t, ts.Request{Config: oldConfig, Method: http.MethodGet, Path: "/api/v1/namespaces?watch=1&resourceVersion=" + seen})
	if event := watch.Next(t); event.Text("reason") != "Expired" {
		t.Errorf("a resumed watch got %v, want 410 Expired", event)
	}
	_ = p.Stop(t, syscall.SIGKILL)

	// The restore keeps the replaced data as a complete data directory. The last write to that directory may exist only in its
	// write-ahead log.
	replaced, _ := filepath.Glob(filepath.Join(dir, "replaced-*"))
	if len(replaced) != 1 {
		t.Fatalf("replaced data: %v", replaced)
	}
	file, fresh := filepath.Join(t.TempDir(), "offline.tar.gz"), filepath.Join(t.TempDir(), "fresh")
	runOnDataDir(t, replaced[0], nil, "backup", file)
	if info, err := os.Stat(file); err != nil || info.Mode() != 0o600 {
		t.Errorf("the archive: %v, %v, want mode 0600", info, err)
	}
	runOnDataDir(t, fresh, nil, "restore", "--final", file)
	p = ts.StartProcess(t, fresh)
	oldConfig.Host = p.Config.Host
	ts.WantCode(t, getFrom(t, oldConfig, ts.NamespacePath("later")), http.StatusOK)
	_ = p.Stop(t, syscall.SIGKILL)
}

func TestRecoveryOfAnIncompleteDataDirectory(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test runs its own server")
	check := func(err error) {
		t.Helper()
		require.NoError(t, err)
	}
	dir := t.TempDir()
	db, segment := dir+"/etcd/member/snap/db", dir+"/etcd/member/wal/0000000000000000-0000000000000000.wal"
	p := ts.StartProcess(t, dir)
	// Simulate a write-ahead log that is older than the database, as when tar archives a running server's data directory.
	oldSegment, err := os.ReadFile(segment)
	check(err)
	check(p.CreateNamespace(t, "only-in-db"))
	wantCommandError(t, 1, "is in use", "restore", "--from-db", db, "--data-dir="+t.TempDir())
	check(p.Stop(t, syscall.SIGTERM))
	check(os.WriteFile(segment, oldSegment, 0o600))
	remedy := fmt.Sprintf("pinnace restore --from-db --overwrite --data-dir=%q %q", dir, db)
	wantCommandError(t, 1, remedy, "standalone", "--secure-port=0", "--data-dir="+dir)
	wantCommandError(t, 1, remedy, "bump-revision", "--data-dir="+dir)
	runOnDataDir(t, dir, nil, "restore", "--from-db", "--overwrite", db)

	for _, step := range []struct {
		remove, lost string
		code         int
	}{
		{"pki", "--keys", http.StatusOK},
		{"etcd", "--database", http.StatusNotFound},
	} {
		check(os.RemoveAll(filepath.Join(dir, step.remove)))
		wantCommandError(t, 1, "accept-loss "+step.lost, "standalone", "--secure-port=0", "--data-dir="+dir)
		runOnDataDir(t, dir, nil, "accept-loss", step.lost)
		p = ts.StartProcess(t, dir)
		ts.WantCode(t, getFrom(t, p.Config, ts.NamespacePath("only-in-db")), step.code)
		_ = p.Stop(t, syscall.SIGKILL)
	}
}

func TestScheduledBackupWithExternalEtcd(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test runs its own server")
	backups := filepath.Join(t.TempDir(), "backups")
	p := ts.StartProcess(t, t.TempDir(), "--backup-dir="+backups, "--etcd-servers="+ts.StartEtcd(t).Endpoints()[0])
	var files []string
	require.Eventually(t, func() error {
		files, _ = filepath.Glob(filepath.Join(backups, "pinnace-*.tar.gz"))
		return ts.DiffError(1, len(files))
	})
	for _, args := range [][]string{{"backup", "-"}, {"restore", "--dry-run", files[0]}} {
		if _, got := runOnDataDir(t, p.DataDir, nil, args...); !strings.Contains(got, "database  NOT INCLUDED") || !strings.Contains(got, "including private keys") {
			t.Errorf("pinnace %v does not report what the backup includes:\n%s", args, got)
		}
	}
	_ = p.Stop(t, syscall.SIGKILL)
	if !strings.Contains(p.Stderr.String(), "Scheduled backups contain only certificates and keys") {
		t.Errorf("no warning about external etcd:\n%s", p.Stderr)
	}
}

func TestBackupCommandLineErrors(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	wantCommandError(t, 1, "there is nothing to back up", "backup", "-", "--data-dir="+dir)
	for want, args := range map[string][]string{
		"expected one file name":                  {"backup"},
		"--cancel can be combined only":           {"restore", "--cancel", "file"},
		"require --backup-dir":                    {"standalone", "--secure-port=0", "--backup-interval=1h"},
		"--backup-interval must be at least 1s":   {"standalone", "--secure-port=0", "--backup-dir=" + dir, "--backup-interval=0"},
		"--backup-retention must not be negative": {"standalone", "--secure-port=0", "--backup-dir=" + dir, "--backup-retention=-1"},
		"which a restore replaces":                {"standalone", "--secure-port=0", "--backup-dir=" + dir + "/etcd"},
	} {
		wantCommandError(t, 2, want, append(args, "--data-dir="+dir)...)
	}
}
