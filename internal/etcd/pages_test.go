// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/protobuf/testing/protocmp"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// The in-process client derives the count of a page from that of an earlier page.
func TestPagesMatchEtcd(t *testing.T) {
	t.Parallel()
	for _, memoryLimit := range []int64{0, 1 << 30} {
		t.Run(fmt.Sprint("memory limit ", memoryLimit), func(t *testing.T) {
			t.Parallel()
			e, random := start(t, inDir(newDir(t)), func(c *EmbeddedConfig) { c.memoryLimit = memoryLimit }), rand.New(rand.NewPCG(1, 2))
			key := func() string { return fmt.Sprintf("/%c/%02d", 'a'+random.IntN(3), random.IntN(100)) }
			var revisions []int64
			for range 5 {
				ops := map[string]clientv3.Op{}
				for range 100 {
					if k := key(); random.IntN(4) == 0 {
						ops[k] = clientv3.OpDelete(k)
					} else {
						ops[k] = clientv3.OpPut(k, key())
					}
				}
				response, err := e.client.Txn(t.Context()).Then(slices.Collect(maps.Values(ops))...).Commit()
				require.NoError(t, err)
				revisions = append(revisions, response.Header.Revision)
			}
			read := func(from, end string, limit, revision int64) (*clientv3.GetResponse, error) {
				return e.client.Get(t.Context(), from, clientv3.WithRange(end), clientv3.WithLimit(limit), clientv3.WithRev(revision))
			}
			derived := 0
			for range 1000 {
				r := &pb.RangeRequest{
					Key: []byte(key()), RangeEnd: []byte{'/', byte('a' + random.IntN(3)), '0'}, Limit: random.Int64N(30), Revision: append(revisions, 0)[random.IntN(6)],
				}
				want, err := e.etcd.Server.Range(t.Context(), r)
				require.NoError(t, err)
				got, err := read(string(r.Key), string(r.RangeEnd), r.Limit, r.Revision)
				require.NoError(t, err)
				if got.Header.MemberId == 0 { // only etcd's own responses have it
					derived++
				}
				got.Header = &pb.ResponseHeader{Revision: got.Header.Revision}
				if diff := cmp.Diff(want, (*pb.RangeResponse)(got), protocmp.Transform()); diff != "" {
					t.Fatalf("%v (-etcd +client):\n%s", r, diff)
				}
			}
			if derived < 50 {
				t.Errorf("the client derived the count of %d pages, want at least 50", derived)
			}

			_, err := read("/a/", "/c0", 10, revisions[0])
			require.NoError(t, err)
			_, err = e.client.Compact(t.Context(), revisions[1])
			require.NoError(t, err)
			if _, err := read("/b/", "/c0", 10, revisions[0]); !errors.Is(err, rpctypes.ErrCompacted) {
				t.Errorf("after a compaction: got %v, want %v", err, rpctypes.ErrCompacted)
			}
		})
	}
}
