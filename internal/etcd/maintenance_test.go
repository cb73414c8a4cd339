// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"

	"github.com/pinnace-io/pinnace/internal/etcd/preflight"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// fill overwrites a few keys with 512 KiB values until etcd rejects them. It commits after each write, so the file ends
// just below the quota.
func fill(t *testing.T, e *Embedded) {
	t.Helper()
	value := strings.Repeat("v", 512<<10)
	for n := range 1000 {
		_, err := e.client.Put(t.Context(), fmt.Sprintf("/fill/%d", n%4), value)
		if err == nil {
			e.etcd.Server.Backend().ForceCommit()
			continue
		}
		if err.Error() != "etcdserver: mvcc: database space exceeded" {
			t.Fatal(err)
		}
		return
	}
	t.Fatal("etcd is not full")
}

func quota(bytes int64) func(*EmbeddedConfig) {
	return func(c *EmbeddedConfig) { c.QuotaBackendBytes = bytes }
}

func alarms(t *testing.T, e *Embedded) []string {
	t.Helper()
	status, err := e.Status(t.Context())
	require.NoError(t, err)
	return status.Alarms
}

func raiseAlarm(t *testing.T, e *Embedded, alarm pb.AlarmType) {
	t.Helper()
	_, err := e.etcd.Server.Alarm(t.Context(), &pb.AlarmRequest{
		Action: pb.AlarmRequest_ACTIVATE, Alarm: alarm, MemberID: uint64(e.etcd.Server.MemberID()),
	})
	require.NoError(t, err)
}

// store20MiB writes 40 values of 512 KiB, cycling through the given number of keys, and then raises the NOSPACE alarm.
func store20MiB(t *testing.T, e *Embedded, keys int) {
	t.Helper()
	value := strings.Repeat("v", 512<<10)
	for n := range 40 {
		_, err := e.client.Put(t.Context(), fmt.Sprintf("/fill/%d", n%keys), value)
		require.NoError(t, err)
	}
	raiseAlarm(t, e, pb.AlarmType_NOSPACE)
}

func TestFullDatabase(t *testing.T) {
	t.Parallel()
	require.Long(t)
	const (
		clearedLine = `"Cleared the NOSPACE alarm: the etcd database is below its quota and accepts writes again"`
		fullLine    = `"etcd's database is full (alarm NOSPACE): only reads and deletes are accepted. Delete objects, or restart with a higher quota"`
	)
	for name, tt := range map[string]struct {
		before, after int64 // the quota in bytes, before and after the restart
		fill          func(t *testing.T, e *Embedded)
		cleared       bool
		line          string
	}{
		"the quota is raised":   {MinQuotaBackendBytes, 256 << 20, fill, true, clearedLine},
		"full of old revisions": {64 << 20, MinQuotaBackendBytes, func(t *testing.T, e *Embedded) { store20MiB(t, e, 4) }, true, clearedLine},
		"full of live objects":  {64 << 20, MinQuotaBackendBytes, func(t *testing.T, e *Embedded) { store20MiB(t, e, 40) }, false, fullLine},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := newDir(t)
			e := start(t, inDir(dir), quota(tt.before))
			tt.fill(t, e)
			if diff := cmp.Diff([]string{"NOSPACE"}, alarms(t, e)); diff != "" {
				t.Fatal(diff)
			}
			if _, err := e.client.Put(t.Context(), "/key", "value"); err == nil || err.Error() != "etcdserver: mvcc: database space exceeded" {
				t.Errorf("a write returned %v, want a database space exceeded error", err)
			}
			if _, err := e.client.Get(t.Context(), "/fill/0"); err != nil {
				t.Errorf("reading from a full database failed: %v", err)
			}
			if _, err := e.client.Delete(t.Context(), "/nothing"); err != nil {
				t.Errorf("deleting from a full database failed: %v", err)
			}
			closeBackend(t, e)
			if !tt.cleared { // a failed recovery must not block the next startup
				closeBackend(t, start(t, inDir(dir), quota(tt.after)))
			}

			ctx, log := captureLogs(t, 0)
			again, err := Start(ctx, EmbeddedConfig{DataDir: dir, QuotaBackendBytes: tt.after})
			require.NoError(t, err)
			t.Cleanup(func() { closeBackend(t, again) })
			if !strings.Contains(log.Errors(), tt.line) {
				t.Errorf("got\n%swant\n%s", log, tt.line)
			}
			_, err = again.client.Put(t.Context(), "/key", "value")
			switch {
			case tt.cleared && (err != nil || len(alarms(t, again)) != 0):
				t.Errorf("got write error %v and alarms %v, want neither", err, alarms(t, again))
			case !tt.cleared && (err == nil || len(alarms(t, again)) != 1):
				t.Errorf("got write error %v and alarms %v, want an error and one alarm", err, alarms(t, again))
			}
		})
	}
}

// If the database is still full after space recovery, the log says how to fix it.
func TestFullOfObjects(t *testing.T) {
	t.Parallel()
	require.Long(t)
	ctx, log := captureLogs(t, 0)
	e, err := Start(ctx, EmbeddedConfig{DataDir: newDir(t), QuotaBackendBytes: MinQuotaBackendBytes})
	require.NoError(t, err)
	t.Cleanup(func() { closeBackend(t, e) })
	const want = "Delete objects, or restart with a higher quota"
	value := strings.Repeat("v", 512<<10)
	for n := range 200 {
		if _, err := e.client.Put(t.Context(), fmt.Sprintf("/fill/%d", n), value); err == nil {
			continue
		}
		// Recovery may reclaim free pages, in which case more writes are needed to fill the database.
		e.recoverSpace()
		if strings.Contains(log.Errors(), want) {
			return
		}
	}
	t.Errorf("got\n%swant\n%s", log, want)
}

func TestSpaceRecoveryAfterDeletions(t *testing.T) {
	t.Parallel()
	require.Long(t)
	e := start(t, quota(MinQuotaBackendBytes))
	fill(t, e)
	e.recoverSpace() // this call may already clear the alarm, because old revisions take most of the space
	_, err := e.client.Delete(t.Context(), "/", clientv3.WithPrefix())
	require.NoError(t, err)
	require.Until(t, "the NOSPACE alarm to clear", func() bool {
		e.recoverSpace() // space freed by compaction is not counted as free until the next call
		return len(alarms(t, e)) == 0
	})
	if _, err := e.client.Put(t.Context(), "/key", "value"); err != nil || len(alarms(t, e)) != 0 {
		t.Errorf("got write error %v and alarms %v, want neither", err, alarms(t, e))
	}
	// The quota applies to the file size, so this write succeeds only if the file was also defragmented.
	if _, err := e.client.Put(t.Context(), "/key", strings.Repeat("v", 1<<20)); err != nil || len(alarms(t, e)) != 0 {
		t.Errorf("after a large write, got error %v and alarms %v, want neither", err, alarms(t, e))
	}
}

func TestCorruptAlarm(t *testing.T) {
	t.Parallel()
	dir := newDir(t)
	e := start(t, inDir(dir))
	raiseAlarm(t, e, pb.AlarmType_CORRUPT)
	closeBackend(t, e)
	_, err := Start(t.Context(), EmbeddedConfig{DataDir: dir})
	wantError(t, err, "etcd in %s cannot start: the CORRUPT alarm is active: restore the directory from a snapshot", dir)
}

func TestDefragment(t *testing.T) {
	t.Parallel()
	e := start(t, quota(MinQuotaBackendBytes))
	fill(t, e)
	full, err := e.Status(t.Context())
	require.NoError(t, err)
	_, err = e.client.Compact(t.Context(), full.Revision, clientv3.WithCompactPhysical())
	require.NoError(t, err)
	require.NoError(t, e.Defragment(t.Context()))
	got, err := e.Status(t.Context())
	require.NoError(t, err)
	if got.DatabaseBytes >= full.DatabaseBytes/2 || got.InUseBytes > got.DatabaseBytes || got.QuotaBytes != MinQuotaBackendBytes || got.Revision != full.Revision {
		t.Errorf("got status %+v, want less than half the size and the same revision as %+v", got, full)
	}
	if len(got.Alarms) != 0 {
		t.Errorf("got alarms %v, want none", got.Alarms)
	}
	if _, err := e.client.Put(t.Context(), "/key", "value"); err != nil {
		t.Errorf("writing after defragmentation failed: %v", err)
	}
	closeBackend(t, e)
	wantError(t, e.Defragment(t.Context()), "%s: etcdserver: server stopped", e)
}

func TestDefragmentAtStart(t *testing.T) {
	t.Parallel()
	require.Long(t)
	for name, tt := range map[string]struct {
		threshold int64
		disk      uint64
		shrinks   bool
	}{
		"enough is free": {1 << 20, 1 << 30, true}, "not enough is free": {DefaultDefragmentBytes, 1 << 30, false}, "never": {-1, 1 << 30, false},
		"the disk has no space for a copy": {1 << 20, preflight.MinFreeBytes, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := newDir(t)
			e := start(t, inDir(dir))
			value := strings.Repeat("v", 512<<10)
			for range 10 {
				_, err := e.client.Put(t.Context(), "/key", value)
				require.NoError(t, err)
			}
			before, err := e.Status(t.Context())
			require.NoError(t, err)
			_, err = e.client.Compact(t.Context(), before.Revision, clientv3.WithCompactPhysical())
			require.NoError(t, err)
			closeBackend(t, e)
			closed, err := os.Stat(etcddatadir.ToBackendFileName(dir))
			require.NoError(t, err)
			left := etcddatadir.ToBackendFileName(dir) + ".tmp.1" // left by an interrupted defragmentation
			require.NoError(t, os.WriteFile(left, nil, datadir.FileMode))
			start(t, inDir(dir), func(c *EmbeddedConfig) {
				c.DefragmentBytes, c.free = tt.threshold, func(string) (uint64, error) { return tt.disk, nil }
			})
			if _, err := os.Stat(left); !errors.Is(err, os.ErrNotExist) {
				t.Errorf("the leftover defragmentation file was not removed: %v", err)
			}
			got, err := os.Stat(etcddatadir.ToBackendFileName(dir))
			require.NoError(t, err)
			if shrunk := got.Size() < closed.Size()/2; shrunk != tt.shrinks {
				t.Errorf("got file size %d, was %d; want it halved only if defragmentation is expected", got.Size(), closed.Size())
			}
		})
	}
}

type failingWriter struct{ after int }

func (w *failingWriter) Write(p []byte) (int, error) {
	w.after -= len(p)
	if w.after < 0 {
		return 0, errors.New("the disk is full")
	}
	return len(p), nil
}

func TestSnapshotErrors(t *testing.T) {
	t.Parallel()
	e := start(t)
	status, err := e.Status(t.Context())
	require.NoError(t, err)
	wantError(t, e.Snapshot(t.Context(), &failingWriter{}), "%s: snapshot: meta 0 copy: the disk is full", e)
	if err := e.Snapshot(t.Context(), &failingWriter{after: int(status.DatabaseBytes)}); err == nil {
		t.Error("Snapshot succeeded although writing the checksum failed")
	}
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(errors.New("never mind"))
	wantError(t, e.Snapshot(ctx, &bytes.Buffer{}), "%s: snapshot: meta 0 copy: never mind", e)
	closeBackend(t, e)
	wantError(t, e.Snapshot(t.Context(), &bytes.Buffer{}), "%s: etcdserver: server stopped", e)
}
