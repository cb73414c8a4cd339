// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package inprocess

import (
	"bytes"
	"context"
	"errors"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
)

// maxCountedLists is the number of paginated lists whose counts a Gate remembers.
const maxCountedLists = 64

// listID identifies the keys of a paginated list. They never change, because all of its pages are read at one revision.
type listID struct {
	rangeEnd string
	revision int64
}

// keyCount is the number of keys from one key to the end of a list.
type keyCount struct {
	from  []byte
	count int64
}

// rangePage reads a page of a plain list. etcd counts all remaining keys for each page, and blocks writes meanwhile, so a long
// list takes quadratic time. rangePage derives the count from that of an earlier page instead.
func (s *gatedKV) rangePage(ctx context.Context, r *pb.RangeRequest) (response *pb.RangeResponse, err error) {
	cached, _ := s.gate.counts.Get(listID{string(r.RangeEnd), r.Revision})
	if earlier, ok := cached.(keyCount); ok && bytes.Compare(earlier.from, r.Key) <= 0 && bytes.Compare(r.Key, r.RangeEnd) < 0 {
		response, err = s.rangeAfter(ctx, r, earlier)
	} else {
		response, err = s.server.Range(ctx, r)
	}
	if err == nil && response.More {
		s.gate.counts.Add(listID{string(r.RangeEnd), readRevision(r, response)}, keyCount{r.Key, response.Count})
	}
	return response, err
}

// rangeAfter needs no linearizable read, because the earlier page shows that this member has applied the revision.
func (s *gatedKV) rangeAfter(ctx context.Context, r *pb.RangeRequest, earlier keyCount) (*pb.RangeResponse, error) {
	passed, err := s.readStore(ctx, earlier.from, r.Key, mvcc.RangeOptions{Rev: r.Revision, CountOnly: true})
	if err != nil {
		return nil, err
	}
	page, err := s.readStore(ctx, r.Key, r.RangeEnd, mvcc.RangeOptions{Rev: r.Revision, Limit: r.Limit})
	if err != nil {
		return nil, err
	}
	count := earlier.count - int64(passed.Count)
	return &pb.RangeResponse{Header: &pb.ResponseHeader{Revision: page.Rev}, Kvs: page.KVs, Count: count, More: int64(len(page.KVs)) < count}, nil
}

// readStore reads from etcd's MVCC store, which unlike EtcdServer.Range does not count the keys beyond the limit.
func (s *gatedKV) readStore(ctx context.Context, key, end []byte, options mvcc.RangeOptions) (*mvcc.RangeResult, error) {
	result, err := s.etcd.KV().Range(ctx, key, end, options)
	if errors.Is(err, mvcc.ErrCompacted) {
		return nil, rpctypes.ErrGRPCCompacted
	}
	return result, err
}

// readRevision returns the revision at which a range was read.
func readRevision(r *pb.RangeRequest, response *pb.RangeResponse) int64 {
	if r.Revision > 0 {
		return r.Revision
	}
	return response.Header.Revision
}
