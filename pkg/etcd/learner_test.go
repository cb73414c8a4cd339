// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"net"
	"sync/atomic"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// learner refuses reads as a member that has not been promoted does.
type learner struct {
	etcdserverpb.UnimplementedKVServer
	refused atomic.Int32
}

func (l *learner) Range(context.Context, *etcdserverpb.RangeRequest) (*etcdserverpb.RangeResponse, error) {
	l.refused.Add(1)
	return nil, rpctypes.ErrGRPCNotSupportedForLearner
}

func TestExternalWithALearner(t *testing.T) {
	t.Parallel()
	voter, member := freePort(t, "http"), &learner{}
	startEtcdServer(t, voter)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	server := grpc.NewServer()
	etcdserverpb.RegisterKVServer(server, member)
	go func() { _ = server.Serve(listener) }()
	defer server.Stop()

	x := connect(t, ExternalConfig{Endpoints: []string{listener.Addr().String(), voter.String()}})
	require.NoError(t, WaitReady(t.Context(), x))
	member.refused.Store(0)
	require.Until(t, "reads that reach the learner", func() bool {
		_, err := x.KV().Get(t.Context(), "key")
		require.NoError(t, err)
		return member.refused.Load() >= 5
	})
}
