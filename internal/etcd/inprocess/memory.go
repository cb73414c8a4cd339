// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package inprocess

import (
	"context"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"google.golang.org/protobuf/proto"
)

// rangeStep is how many values boundedRange reads at a time. It is small because any value may be large, and reading many at once
// could far exceed Gate.BufferBytes.
const rangeStep = 8

// paddingKey is the key that paddedTxn deletes to create no-op Raft entries. It is never stored.
const paddingKey = "\x01padding"

// boundedRange reads a range, but stops after about Gate.BufferBytes and sets More, so that the caller fetches the rest
// as another page.
func (s *gatedKV) boundedRange(ctx context.Context, r *pb.RangeRequest) (*pb.RangeResponse, error) {
	first := proto.CloneOf(r)
	first.Limit = rangeStep
	response, err := s.rangePage(ctx, first)
	if err != nil {
		return nil, err
	}
	revision, wanted := readRevision(r, response), response.Count
	if r.Limit > 0 {
		wanted = min(wanted, r.Limit)
	}
	var size int64
	for added := response.Kvs; len(added) > 0; {
		for _, kv := range added {
			size += int64(len(kv.Value))
		}
		missing := wanted - int64(len(response.Kvs))
		if missing <= 0 || size >= s.gate.BufferBytes {
			break
		}
		next := []byte(string(added[len(added)-1].Key) + "\x00")
		result, err := s.readStore(ctx, next, r.RangeEnd, mvcc.RangeOptions{Limit: min(missing, rangeStep), Rev: revision})
		if err != nil {
			return nil, err
		}
		added = result.KVs
		response.Kvs = append(response.Kvs, added...)
	}
	response.More = int64(len(response.Kvs)) < response.Count
	return response, nil
}

// isPlainList reports whether r reads the values of a prefix in key order, as k8s.io/apiserver does.
func isPlainList(r *pb.RangeRequest) bool {
	return len(r.RangeEnd) > 1 && (r.Limit == 0 || r.Limit > rangeStep) &&
		proto.Equal(r, &pb.RangeRequest{Key: r.Key, RangeEnd: r.RangeEnd, Limit: r.Limit, Revision: r.Revision})
}

// paddedTxn runs a transaction. After a large write, it adds one no-op Raft entry per Gate.EntryBytes written. etcd limits the
// number of entries that it keeps in memory and loads at startup, but not their size. The no-op entries make etcd take a snapshot
// and discard large entries sooner, which bounds memory use. EtcdServer.ForceSnapshot is not an alternative, because only etcd's
// apply goroutine may call it.
func (s *gatedKV) paddedTxn(ctx context.Context, r *pb.TxnRequest) (*pb.TxnResponse, error) {
	response, err := s.server.Txn(ctx, r)
	// A rejected write adds no Raft entry and needs no padding. A canceled write may have added an entry.
	if s.gate.EntryBytes <= 0 || (err != nil && ctx.Err() == nil) {
		return response, err
	}
	count := min(int64(proto.Size(r))/s.gate.EntryBytes, int64(s.etcd.Cfg.SnapshotCount))
	applied := make(chan struct{}, count)
	for range count { // concurrent proposals share an fsync
		go func() {
			// Deleting a key that does not exist creates no revision. A failure only delays the snapshot.
			_, _ = s.DeleteRange(context.WithoutCancel(ctx), &pb.DeleteRangeRequest{Key: []byte(paddingKey)})
			applied <- struct{}{}
		}()
	}
	for range count {
		select {
		case <-applied:
		case <-ctx.Done():
		}
	}
	return response, err
}
