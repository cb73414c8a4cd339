// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"
	etcddatadir "go.etcd.io/etcd/server/v3/storage/datadir"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestMemoryLimit(t *testing.T) {
	t.Parallel()
	dir := newDir(t)
	e := start(t, inDir(dir), func(c *EmbeddedConfig) { c.memoryLimit = 6 << 20 })
	var want []string
	for n := range 50 {
		want = append(want, fmt.Sprintf("/list/%02d", n))
		_, err := e.client.Txn(t.Context()).Then(clientv3.OpPut(want[n], strings.Repeat("v", 5000))).Commit()
		require.NoError(t, err)
	}

	t.Run("large writes trigger Raft snapshots", func(t *testing.T) {
		if files, _ := filepath.Glob(filepath.Join(etcddatadir.ToSnapDir(dir), "*.snap")); len(files) == 0 {
			t.Error("found no Raft snapshot file, want at least one")
		}
		first, err := e.client.Get(t.Context(), want[0])
		require.NoError(t, err)
		if got := first.Header.Revision - first.Kvs[0].CreateRevision; got != 49 {
			t.Errorf("49 writes created %d revisions, want 49", got)
		}
	})
	t.Run("a large range is split into pages", func(t *testing.T) {
		for _, limit := range []int64{0, 3, 11, 1000} {
			var got []string
			for key, more := "/list/", true; more; key = got[len(got)-1] + "\x00" {
				page, err := e.client.Get(t.Context(), key, clientv3.WithRange("/list0"), clientv3.WithLimit(limit))
				require.NoError(t, err)
				if n := int64(len(page.Kvs)); n > 24 || (limit > 0 && n > limit) || page.Count != int64(len(want)-len(got)) {
					t.Fatalf("limit %d: got %d of %d remaining keys, after reading %d", limit, n, page.Count, len(got))
				}
				for _, kv := range page.Kvs {
					got = append(got, string(kv.Key))
				}
				more = page.More
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("limit %d (-want +got):\n%s", limit, diff)
			}
		}
	})
	t.Run("defragmentation fails if it needs too much memory", func(t *testing.T) {
		require.NoError(t, e.Defragment(t.Context()))
		for range 3 {
			_, err := e.client.Put(t.Context(), "/large", strings.Repeat("v", 1<<20))
			require.NoError(t, err)
		}
		if err := e.Defragment(t.Context()); err == nil || !strings.Contains(err.Error(), "a copy needs 3 MiB of memory") {
			t.Errorf("got %v, want an error about memory", err)
		}
	})
}
