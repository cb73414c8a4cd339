// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package inprocess provides etcd clients that call a server in the same process directly, without gRPC.
package inprocess

import (
	"context"
	"errors"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc"
	"go.etcd.io/etcd/server/v3/proxy/grpcproxy/adapter"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"k8s.io/utils/lru"
)

// Gate tracks the clients of a server and their calls in flight. It drains those calls at shutdown, as a gRPC server would.
// Without draining, a call could reach the closed database and panic.
type Gate struct {
	// BufferBytes, if positive, limits the size of a range response. Set BufferBytes and EntryBytes before calling NewClient.
	BufferBytes int64
	// EntryBytes, if positive, bounds the average size of a Raft entry.
	EntryBytes int64

	counts *lru.Cache // a keyCount for each listID

	mu      sync.RWMutex
	closed  bool                      // guarded by mu
	clients map[*clientv3.Client]bool // guarded by mu: the clients that are not closed
	calls   sync.WaitGroup            // Add is called only while mu is held
}

// NewGate returns an open gate.
func NewGate() *Gate {
	return &Gate{counts: lru.New(maxCountedLists), clients: map[*clientv3.Client]bool{}}
}

// Enter admits a call, which must end with Leave. After Close it returns rpctypes.ErrStopped.
func (g *Gate) Enter() error {
	g.mu.RLock()
	defer g.mu.RUnlock()
	if g.closed {
		return rpctypes.ErrStopped
	}
	g.calls.Add(1)
	return nil
}

// Leave ends a call admitted by Enter.
func (g *Gate) Leave() { g.calls.Done() }

// Close rejects new calls, closes all clients and their watches, and waits for calls in flight.
func (g *Gate) Close() {
	g.mu.Lock()
	g.closed = true
	clients := g.clients
	g.clients = nil
	g.mu.Unlock()
	for client := range clients {
		_ = client.Close() // the only possible error is context.Canceled
	}
	g.calls.Wait()
}

// NewClient returns a client for the etcd server. Close it with CloseClient.
// Each resource's storage needs its own client, as in kube-apiserver. All watches of a client share one stream, and etcd responds
// to a progress request only when every watch on that stream is synced.
func (g *Gate) NewClient(server *etcdserver.EtcdServer) (*kubernetes.Client, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.closed {
		return nil, rpctypes.ErrStopped
	}
	client := v3client.New(server)
	client.KV = clientv3.NewKVFromKVClient(adapter.KvServerToKvClient(&gatedKV{server: v3rpc.NewQuotaKVServer(server), etcd: server, gate: g}), client)
	client.Watcher = clientv3.NewWatchFromWatchClient(
		adapter.WatchServerToWatchClient(&gatedWatch{WatchServer: v3rpc.NewWatchServer(server), gate: g}), client)
	g.clients[client] = true
	wrapped := &kubernetes.Client{Client: client}
	wrapped.Kubernetes = wrapped
	return wrapped, nil
}

// CloseClient closes a client from NewClient. It may be called after Close.
func (g *Gate) CloseClient(client *clientv3.Client) {
	g.mu.Lock()
	open := g.clients[client]
	delete(g.clients, client)
	g.mu.Unlock()
	if open {
		_ = client.Close() // the only possible error is context.Canceled
	}
}

// OpenClients returns the number of clients that have not been closed.
func (g *Gate) OpenClients() int {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return len(g.clients)
}

// gatedKV passes KV calls through a Gate. Lease and alarm calls need no gate, because a stopped server rejects their
// Raft proposals.
type gatedKV struct {
	pb.UnimplementedKVServer
	server pb.KVServer
	etcd   *etcdserver.EtcdServer
	gate   *Gate
}

var _ pb.KVServer = (*gatedKV)(nil)

func admit[Request, Response any](ctx context.Context, g *Gate, call func(context.Context, Request) (Response, error), request Request) (Response, error) {
	if err := g.Enter(); err != nil {
		var zero Response
		return zero, err
	}
	defer g.Leave()
	// Fail if the context is done, as gRPC does. The etcd server itself might still serve the read.
	if err := ctx.Err(); err != nil {
		var zero Response
		return zero, err
	}
	return call(ctx, request)
}

// Range implements pb.KVServer. Like etcd's gRPC client, it repeats a read that an election has failed. A single member has one
// election at each start, and that can still fail a read that is sent after etcd is ready.
func (s *gatedKV) Range(ctx context.Context, r *pb.RangeRequest) (*pb.RangeResponse, error) {
	for {
		response, err := admit(ctx, s.gate, s.read, r)
		if !errors.Is(err, rpctypes.ErrGRPCLeaderChanged) {
			return response, err
		}
	}
}

func (s *gatedKV) read(ctx context.Context, r *pb.RangeRequest) (*pb.RangeResponse, error) {
	switch {
	case !isPlainList(r):
		return s.server.Range(ctx, r)
	case s.gate.BufferBytes > 0:
		return s.boundedRange(ctx, r)
	}
	return s.rangePage(ctx, r)
}

// maxRequestBytes is clientv3's defaultMaxCallSendMsgSize.
const maxRequestBytes = 2 << 20

// checkRequestSize returns the error that a gRPC client gives for an oversized request.
func checkRequestSize(r proto.Message) error {
	if size := proto.Size(r); size > maxRequestBytes {
		return status.Errorf(codes.ResourceExhausted, "trying to send message larger than max (%d vs. %d)", size, maxRequestBytes)
	}
	return nil
}

// Put implements pb.KVServer.
func (s *gatedKV) Put(ctx context.Context, r *pb.PutRequest) (*pb.PutResponse, error) {
	if err := checkRequestSize(r); err != nil {
		return nil, err
	}
	return admit(ctx, s.gate, s.server.Put, r)
}

// DeleteRange implements pb.KVServer.
func (s *gatedKV) DeleteRange(ctx context.Context, r *pb.DeleteRangeRequest) (*pb.DeleteRangeResponse, error) {
	return admit(ctx, s.gate, s.server.DeleteRange, r)
}

// Txn implements pb.KVServer.
func (s *gatedKV) Txn(ctx context.Context, r *pb.TxnRequest) (*pb.TxnResponse, error) {
	if err := checkRequestSize(r); err != nil {
		return nil, err
	}
	return admit(ctx, s.gate, s.paddedTxn, r)
}

// Compact implements pb.KVServer.
func (s *gatedKV) Compact(ctx context.Context, r *pb.CompactionRequest) (*pb.CompactionResponse, error) {
	return admit(ctx, s.gate, s.server.Compact, r)
}

// gatedWatch passes watch streams through a Gate, because an open stream reads previous values from the database.
type gatedWatch struct {
	pb.WatchServer
	gate *Gate
}

// Watch implements pb.WatchServer.
func (s *gatedWatch) Watch(stream pb.Watch_WatchServer) error {
	if err := s.gate.Enter(); err != nil {
		return err
	}
	defer s.gate.Leave()
	return s.WatchServer.Watch(stream)
}
