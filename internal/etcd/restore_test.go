// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestSnapshotAndRestore(t *testing.T) {
	t.Parallel()
	e := start(t)
	for n := range 100 {
		_, err := e.client.Put(t.Context(), fmt.Sprintf("/key/%02d", n), strings.Repeat("v", 1000))
		require.NoError(t, err)
	}
	file := filepath.Join(t.TempDir(), "snapshot")
	snapshot := &bytes.Buffer{}
	require.NoError(t, e.Snapshot(t.Context(), snapshot))
	require.NoError(t, os.WriteFile(file, snapshot.Bytes(), datadir.FileMode))
	before, err := e.Status(t.Context())
	require.NoError(t, err)

	dir := newDir(t)
	require.NoError(t, Restore(t.Context(), dir, file))
	restored := start(t, inDir(dir))
	got, err := restored.client.Get(t.Context(), "/key/", clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil || got.Count != 100 || got.Header.Revision != before.Revision {
		t.Errorf("after the restore, got %v and error %v, want 100 keys at revision %d", got, err, before.Revision)
	}
	if _, err := restored.client.Put(t.Context(), "/key/new", "value"); err != nil {
		t.Error(err)
	}

	var held *InUseError
	if err := Restore(expiredContext(t), dir, file); err == nil || errors.As(err, &held) {
		t.Errorf("restoring into a directory in use returned %v, want the context to expire before the lock timeout", err)
	}
	closeBackend(t, restored)
	wantError(t, Restore(t.Context(), dir, file), "data directory %s already contains data: move %s/member away first", dir, dir)

	broken := newDir(t)
	require.NoError(t, os.WriteFile(file, snapshot.Bytes()[:snapshot.Len()-100], datadir.FileMode))
	if err := Restore(t.Context(), broken, file); err == nil || !strings.HasPrefix(err.Error(), "restoring "+broken+" from snapshot "+file+": ") {
		t.Errorf("restoring half a snapshot returned %v, want an error that names the directory and the file", err)
	}
	if entries, err := os.ReadDir(broken); err != nil || len(entries) != 1 || entries[0].Name() != datadir.LockName {
		t.Errorf("got directory entries %v and error %v, want only the lock file", entries, err)
	}
	damaged := bytes.Clone(snapshot.Bytes())
	damaged[len(damaged)/2] ^= 1
	require.NoError(t, os.WriteFile(file, damaged, datadir.FileMode))
	if err := Restore(t.Context(), broken, file); err == nil || !strings.Contains(err.Error(), "sha256") {
		t.Errorf("restoring a damaged snapshot returned %v, want a sha256 error", err)
	}
	wantError(t, Restore(t.Context(), broken, file+".missing"), "restoring %s from snapshot %s.missing: open %s.missing: no such file or directory", broken, file, file)
	wantError(t, Restore(t.Context(), file, file), "data directory %s cannot be created: not a directory", file)
}

// Clients that saw revisions newer than the backup must be forced to relist.
func TestRenumber(t *testing.T) {
	t.Parallel()
	require.Long(t)
	dir := newDir(t)
	e := start(t, inDir(dir))
	put := func(e *Embedded, key string) int64 {
		t.Helper()
		done, err := e.client.Put(t.Context(), key, "value")
		require.NoError(t, err)
		return done.Header.Revision
	}
	seen := put(e, "/kept")
	closeBackend(t, e)
	before := time.Now().UnixMicro()
	revision, err := Renumber(t.Context(), dir)
	require.NoError(t, err)
	if after := time.Now().UnixMicro(); revision < before || revision > after {
		t.Errorf("got revision %d, want one between %d and %d", revision, before, after)
	}
	e = start(t, inDir(dir))
	if got, err := e.client.Get(t.Context(), "/kept"); err != nil || got.Count != 1 {
		t.Errorf("got %v and error %v, want the restored key", got, err)
	}
	watch := e.client.Watch(t.Context(), "/", clientv3.WithPrefix(), clientv3.WithRev(seen+10))
	if got := <-watch; got.CompactRevision == 0 {
		t.Errorf("a watch from a revision newer than the backup got %v, want a compaction error", got)
	}
	if got := put(e, "/new"); got <= revision {
		t.Errorf("the next revision is %d, want one beyond %d", got, revision)
	}
	closeBackend(t, e)
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 2 {
		t.Errorf("got directory entries %v and error %v, want 2 entries", entries, err)
	}

	// Simulate a kill in the middle of replacing the member directory. No data may be lost.
	require.NoError(t, os.WriteFile(etcddatadir.ToBackendFileName(dir)+".tmp.1", nil, 0o600))
	require.NoError(t, os.Rename(etcddatadir.ToMemberDir(dir), filepath.Join(dir, "member.former")))
	require.NoError(t, os.Mkdir(datadir.StagingDir(dir), 0o700))
	e = start(t, inDir(dir))
	if got, err := e.client.Get(t.Context(), "/new"); err != nil || got.Count != 1 {
		t.Errorf("after a kill, got %v and error %v, want the new key", got, err)
	}
	closeBackend(t, e)
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 2 {
		t.Errorf("after a kill, got directory entries %v and error %v, want 2 entries", entries, err)
	}
}

func expiredContext(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 0)
	t.Cleanup(cancel)
	return ctx
}

func saveSnapshot(t *testing.T, e *Embedded) string {
	t.Helper()
	file, err := os.Create(filepath.Join(t.TempDir(), "snapshot.db"))
	require.NoError(t, err)
	require.NoError(t, errors.Join(e.Snapshot(t.Context(), file), file.Close()))
	return file.Name()
}

// Revisions must never repeat, even when each restore uses a new directory that has no record of the revisions clients have seen.
func TestRevisionsNeverRepeat(t *testing.T) {
	t.Parallel()
	require.Long(t)
	e := start(t)
	last, err := e.client.Put(t.Context(), "/key", "value")
	require.NoError(t, err)
	backups := []string{saveSnapshot(t, e)}
	closeBackend(t, e)
	// Restore the original backup twice, then a backup of renumbered data twice, then the original again.
	for step, backup := range []int{0, 0, 1, 1, 0} {
		dir, seen := newDir(t), last.Header.Revision
		require.NoError(t, Restore(t.Context(), dir, backups[backup]))
		revision, err := Renumber(t.Context(), dir)
		require.NoError(t, err)
		e := start(t, inDir(dir))
		last, err = e.client.Put(t.Context(), "/key", "value")
		require.NoError(t, err)
		if got := last.Header.Revision; got <= seen || got != revision+1 {
			t.Fatalf("restore %d: first revision %d, want %d and above %d", step, got, revision+1, seen)
		}
		if got := <-e.client.Watch(t.Context(), "/key", clientv3.WithRev(seen+1)); got.CompactRevision == 0 {
			t.Errorf("restore %d: a resumed watch got %v, want a compaction error", step, got)
		}
		backups = append(backups, saveSnapshot(t, e))
		closeBackend(t, e)
	}
}

func TestRenumberWithoutWrites(t *testing.T) {
	t.Parallel()
	require.Long(t)
	dir := newDir(t)
	var previous int64
	for range 3 {
		revision, err := Renumber(t.Context(), dir)
		require.NoError(t, err)
		e := start(t, inDir(dir))
		status, err := e.Status(t.Context())
		require.NoError(t, err)
		if status.Revision != revision || revision <= previous {
			t.Errorf("etcd is at revision %d, want %d and above %d", status.Revision, revision, previous)
		}
		previous = revision
		closeBackend(t, e)
	}
}

func TestNextRevisionWithWrongClock(t *testing.T) {
	t.Parallel()
	ctx, log := captureLogs(t, 0)
	_, err := nextRevision(klog.FromContext(ctx), 5, time.Unix(60, 0))
	wantError(t, err, "the system clock reads 1970-01-01T00:01:00Z: set it first, because the new revision is derived from the time")
	got, err := nextRevision(klog.FromContext(ctx), 3e15, time.UnixMicro(2e15))
	require.NoError(t, err)
	if got != 5e15 || !strings.Contains(log.Errors(), "ahead of the system clock") {
		t.Errorf("got revision %d and log %q, want 5e15 and a warning", got, log)
	}
}
