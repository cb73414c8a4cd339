// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/cacher"

	"github.com/pinnace-io/pinnace/internal/gctuner"
)

// listFormat says how much of a list the server encodes in memory before it sends it.
type listFormat int

const (
	streamed listFormat = iota
	bufferedMetadata
	bufferedObjects
)

const (
	// bufferCopies is how many copies of a list exist while it is encoded in memory.
	bufferCopies = 8
	// eventCopies is how many copies of an object a watch holds until its client has read it.
	eventCopies = 3
	// pageShare is the fraction of the memory limit for one page of a resource without a watch cache.
	pageShare = 32
)

// GetList implements storage.Interface. A page that does not fit in memory is shortened, which the API allows.
func (s *guardedStorage) GetList(ctx context.Context, key string, opts storage.ListOptions, list runtime.Object) error {
	if s.guard.memory == nil || !opts.Recursive {
		return s.Interface.GetList(ctx, key, opts, list)
	}
	if _, ok := request.UserFrom(ctx); !ok { // the server loads its revocations, which must not fail
		return s.Interface.GetList(ctx, key, opts, list)
	}
	if _, cached := s.Interface.(*cacher.CacheDelegator); !cached {
		opts.Predicate.Limit = min(opts.Predicate.Limit, gctuner.Limit()/pageShare/max(s.largest.Load(), 1)+1)
	}
	for {
		op := &operation{Context: ctx, list: true}
		err := s.Interface.GetList(op, key, opts, list)
		if err == nil {
			op.refusal = s.reserveResponse(ctx, list)
		}
		if op.refusal == nil {
			return err
		}
		if opts.Predicate.Limit <= 1 {
			return insufficientStorage("%v. A list takes less memory with the parameter limit, and as compact JSON or protobuf", op.refusal)
		}
		opts.Predicate.Limit = max(min(opts.Predicate.Limit, int64(meta.LenList(list)))/4, 1)
		if err := meta.SetList(list, nil); err != nil {
			return err
		}
	}
}

// reserveResponse reserves the memory for encoding a list. The filter releases it.
func (s *guardedStorage) reserveResponse(ctx context.Context, list runtime.Object) error {
	state, ok := ctx.Value(requestKey{}).(*requestState)
	if !ok || state.format == streamed {
		return nil
	}
	var size int64
	err := meta.EachListItem(list, func(item runtime.Object) error {
		if object, ok := item.(metav1.ObjectMetaAccessor); ok && state.format == bufferedMetadata {
			size += bufferCopies * heapSize(object.GetObjectMeta())
		} else {
			size += bufferCopies * heapSize(item)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := s.guard.memory.admit(ctx, size, maintenance); err != nil {
		return err
	}
	state.response.Add(size)
	return nil
}

// Watch implements storage.Interface. It counts large objects toward the user's share of memory for watches.
func (s *guardedStorage) Watch(ctx context.Context, key string, opts storage.ListOptions) (watch.Interface, error) {
	w, err := s.Interface.Watch(ctx, key, opts)
	if err != nil || s.largest.Load() <= smallBytes {
		return w, err
	}
	state, ok := ctx.Value(requestKey{}).(*requestState)
	if !ok {
		return w, nil
	}
	events := make(chan watch.Event)
	proxy := watch.NewProxyWatcher(events)
	go func() {
		defer close(events)
		defer w.Stop()
		forward(ctx, w.ResultChan(), events, proxy.StopChan(), state.account)
	}()
	return proxy, nil
}

// forward passes events on until the watch ends. It reserves memory for the largest one, because it cannot tell whether a
// client has stopped reading.
func forward(ctx context.Context, from <-chan watch.Event, to chan<- watch.Event, stop <-chan struct{}, user *account) {
	var reserved int64
	defer func() { user.watches.Release(reserved) }()
	for ok := true; ok; {
		var event watch.Event
		select {
		case event, ok = <-from:
			if !ok {
				return
			}
		case <-stop:
			return
		}
		// All watches share the encoding of a live event. Each encodes its initial events by itself.
		if _, shared := event.Object.(runtime.CacheableObject); !shared {
			if share := min(shareOf(eventCopies*heapSize(event.Object)), userWatchesShare/2); share > reserved {
				if ok = user.watches.TryAcquire(share - reserved); ok {
					reserved = share
				} else {
					event = watch.Event{Type: watch.Error, Object: &tooManyWatches().ErrStatus}
				}
			}
		}
		select {
		case to <- event:
		case <-stop:
			return
		case <-ctx.Done():
			return
		}
	}
}
