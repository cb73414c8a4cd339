// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package inprocess

import (
	"context"
	"errors"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"google.golang.org/protobuf/proto"
)

// rangeStep is how many values are read at once. Their sizes are not known beforehand.
const rangeStep = 8

// boundedRange reads a range, and stops early after about Gate.BufferBytes. Callers continue as after a page.
func (s *gatedKV) boundedRange(ctx context.Context, r *pb.RangeRequest) (*pb.RangeResponse, error) {
	first := proto.CloneOf(r)
	first.Limit = rangeStep
	response, err := s.server.Range(ctx, first)
	if err != nil {
		return nil, err
	}
	revision, wanted := r.Revision, response.Count
	if revision <= 0 {
		revision = response.Header.Revision
	}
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
		// Unlike the server, the store does not count the whole range at each call.
		next := []byte(string(added[len(added)-1].Key) + "\x00")
		result, err := s.etcd.KV().Range(ctx, next, r.RangeEnd, mvcc.RangeOptions{Limit: min(missing, rangeStep), Rev: revision})
		if errors.Is(err, mvcc.ErrCompacted) {
			return nil, rpctypes.ErrGRPCCompacted
		} else if err != nil {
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
	plain := &pb.RangeRequest{Key: r.Key, RangeEnd: r.RangeEnd, Limit: r.Limit, Revision: r.Revision}
	return len(r.RangeEnd) > 1 && (r.Limit == 0 || r.Limit > rangeStep) && proto.Equal(r, plain)
}

// countWrite requests a Raft snapshot after every Gate.BufferBytes. etcd keeps the entries since the last one in memory, and
// loads them at startup, but limits only their number.
func (s *gatedKV) countWrite(r *pb.TxnRequest) {
	if s.gate.BufferBytes > 0 && s.gate.written.Add(int64(proto.Size(r))) >= s.gate.BufferBytes {
		s.gate.written.Store(0)
		// This sets a flag without synchronization. etcd clears it only while it takes a snapshot, so a lost request is harmless.
		s.etcd.ForceSnapshot()
	}
}
