// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"context"
	"strconv"
	"sync/atomic"

	"google.golang.org/grpc/metadata"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/storage"
)

// withStreamPerWatch opens a separate etcd stream for each watch that a watch cache starts. On a shared stream, a new watch
// can receive a progress notification meant for the previous watch before it receives its own backlog of events. The
// cache would then consider itself up to date, and would skip those events if the watch failed.
func withStreamPerWatch(inner storage.Interface) storage.Interface {
	return &streamPerWatch{Interface: inner}
}

type streamPerWatch struct {
	storage.Interface
	lastID atomic.Int64
	// current is the ID of the open watch, or 0.
	current atomic.Int64
}

// streamKey is a gRPC metadata key. clientv3 opens one stream for each distinct set of metadata.
const streamKey = "pinnace-watch"

// withStream replaces other metadata, so that a progress request reaches the watch from any context.
func withStream(ctx context.Context, watch int64) context.Context {
	return metadata.NewOutgoingContext(ctx, metadata.Pairs(streamKey, strconv.FormatInt(watch, 10)))
}

func (s *streamPerWatch) Watch(ctx context.Context, key string, opts storage.ListOptions) (watch.Interface, error) {
	if !opts.ProgressNotify { // only the watch cache sets ProgressNotify, and other watches can share a stream
		return s.Interface.Watch(ctx, key, opts)
	}
	id := s.lastID.Add(1)
	w, err := s.Interface.Watch(withStream(ctx, id), key, opts)
	if err != nil {
		return nil, err
	}
	s.current.Store(id)
	return stopNotifyingWatch{w, func() { s.current.CompareAndSwap(id, 0) }}, nil
}

// RequestWatchProgress does nothing if no watch is open. The request would otherwise open a gRPC stream that leaks until the etcd
// client is closed. A stream can still leak if the watch fails during this call.
func (s *streamPerWatch) RequestWatchProgress(ctx context.Context) error {
	id := s.current.Load()
	if id == 0 {
		return nil
	}
	return s.Interface.RequestWatchProgress(withStream(ctx, id))
}

type stopNotifyingWatch struct {
	watch.Interface
	onStop func()
}

func (w stopNotifyingWatch) Stop() {
	w.onStop()
	w.Interface.Stop()
}
