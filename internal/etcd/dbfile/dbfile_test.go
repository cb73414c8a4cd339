// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package dbfile

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// newDatabase returns a directory with a database that has one revision. The database's free pages contain the text "outdated".
func newDatabase(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.MkdirAll(etcddatadir.ToSnapDir(dir), 0o700))
	db, err := bbolt.Open(etcddatadir.ToBackendFileName(dir), 0o600, nil)
	require.NoError(t, err)
	for _, value := range []string{strings.Repeat("outdated", 1<<17), ""} {
		require.NoError(t, db.Update(func(tx *bbolt.Tx) error {
			meta, err := tx.CreateBucketIfNotExists(schema.Meta.Name())
			require.NoError(t, err)
			require.NoError(t, meta.Put([]byte("filler"), []byte(value)))
			keys, err := tx.CreateBucketIfNotExists(schema.Key.Name())
			require.NoError(t, err)
			return keys.Put(mvcc.RevToBytes(mvcc.Revision{Main: 1}, mvcc.NewRevBytes()), nil)
		}))
	}
	require.NoError(t, db.Close())
	return dir
}

func TestScrubberKeepsOnlyCurrentValues(t *testing.T) {
	t.Parallel()
	for _, count := range []int{1, 200} { // 1 key gives an inline bucket; 200 give branch and overflow pages
		dir, want := newDatabase(t), map[string]string{}
		writer, err := NewWriter(dir)
		require.NoError(t, err)
		for n := range count {
			kept, deleted := fmt.Sprint("/kept/", n), fmt.Sprint("/deleted/", n)
			want[kept] = strings.Repeat("current", 5*n+1)
			writer.Put(kept, bytes.Repeat([]byte("outdated"), 5*n+1), nil)
			writer.Put(deleted, []byte("outdated"), nil)
			writer.Put(kept, []byte(want[kept]), nil)
			writer.Put(deleted, nil, nil)
		}
		require.NoError(t, writer.Close())

		var snapshot, scrubbed bytes.Buffer
		path := etcddatadir.ToBackendFileName(dir)
		require.NoError(t, view(path, func(tx *bbolt.Tx) error {
			_, err := tx.WriteTo(&snapshot)
			return err
		}))
		snapshot.Write(make([]byte, sha256.Size))
		scrubber, err := NewScrubber(&scrubbed, dir, int64(snapshot.Len()))
		require.NoError(t, err)
		_, err = io.CopyBuffer(scrubber, struct{ io.Reader }{&snapshot}, make([]byte, 1001)) // writes end in mid-page
		require.NoError(t, err)
		require.NoError(t, scrubber.Close())

		db := scrubbed.Next(scrubbed.Len() - sha256.Size)
		if sum := sha256.Sum256(db); !bytes.Equal(sum[:], scrubbed.Bytes()) {
			t.Error("the checksum does not match")
		}
		if bytes.Contains(db, []byte("outdated")) {
			t.Errorf("%d keys: the snapshot has an outdated value", count)
		}
		require.NoError(t, os.WriteFile(path, db, 0o600))
		got := map[string]string{}
		require.NoError(t, Read(dir, func(key string) bool { return key != "" }, func(kv *mvccpb.KeyValue) { got[string(kv.Key)] = string(kv.Value) }))
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%d keys (-want +got):\n%s", count, diff)
		}
	}
}

func TestReadReportsDamage(t *testing.T) {
	t.Parallel()
	dir := newDatabase(t)
	path := etcddatadir.ToBackendFileName(dir)
	db, err := os.ReadFile(path)
	require.NoError(t, err)
	metaPages := db[:2*os.Getpagesize()]
	for name, content := range map[string][]byte{"empty": nil, "truncated": metaPages, "zeroed": append(bytes.Clone(metaPages), make([]byte, len(db))...)} {
		require.NoError(t, os.WriteFile(path, content, 0o600))
		if err := Read(dir, func(string) bool { return true }, func(*mvccpb.KeyValue) {}); err == nil {
			t.Errorf("%s: Read succeeded, want an error", name)
		}
	}
}
