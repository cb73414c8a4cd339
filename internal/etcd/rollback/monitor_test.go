// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rollback

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// scriptedEtcd has one key. Reads get the revisions in turn, and then the last one.
type scriptedEtcd struct {
	clientv3.KV
	revisions []int64
	stored    []*mvccpb.KeyValue
	writes    int
}

func (e *scriptedEtcd) Get(context.Context, string, ...clientv3.OpOption) (*clientv3.GetResponse, error) {
	response := &clientv3.GetResponse{Header: &pb.ResponseHeader{Revision: e.revisions[0]}, Kvs: e.stored}
	if len(e.revisions) > 1 {
		e.revisions = e.revisions[1:]
	}
	return response, nil
}

func (e *scriptedEtcd) Put(_ context.Context, _, value string, _ ...clientv3.OpOption) (*clientv3.PutResponse, error) {
	e.stored = []*mvccpb.KeyValue{{Value: []byte(value)}}
	e.writes++
	return &clientv3.PutResponse{}, nil
}

func TestMonitor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		etcd := &scriptedEtcd{revisions: []int64{10}}
		start := func() *Monitor {
			m, err := NewMonitor(t.Context(), etcd, "/")
			require.NoError(t, err)
			return m
		}
		expect := func(what string, m *Monitor, stops bool, revisions ...int64) {
			etcd.revisions = revisions
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			m.Poll(ctx)
			if stopped := ctx.Err() == nil; stopped != stops {
				t.Errorf("%s: stopped is %t, want %t", what, stopped, stops)
			}
		}
		first, second, withGrants := start(), start(), start()
		expect("one low response", first, false, 9, 10)
		expect("a lost write", first, true, 9)
		restarted := start()
		expect("the replica that saw no low revision", second, true, 10)
		expect("the restarted replica", restarted, false, 10)
		withGrants.BeforeRelist(func(context.Context, time.Time, bool) error { return context.DeadlineExceeded })
		expect("a server that cannot store its hold", withGrants, false, 10)
		if etcd.writes != 1 {
			t.Errorf("got %d reports, want 1", etcd.writes)
		}
	})
}
