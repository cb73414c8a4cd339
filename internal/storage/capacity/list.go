// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"context"
	"net/http"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage"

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
	if !s.cached {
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

// chooseFormat returns how the response to a list is encoded. If memory is short, it turns off the indentation that curl
// and browsers get without asking for it, which requires r to be a copy.
func chooseFormat(r *http.Request) listFormat {
	accept, query := r.Header.Get("Accept"), r.URL.Query()
	pretty, _ := strconv.ParseBool(query.Get("pretty"))
	if agent := r.UserAgent(); query.Get("pretty") == "" &&
		(strings.HasPrefix(agent, "curl") || strings.HasPrefix(agent, "Wget") || strings.HasPrefix(agent, "Mozilla/5.0")) {
		memory := gctuner.ReadMemory()
		if pretty = memory.Live < memory.Limit/5; !pretty {
			query.Set("pretty", "false")
			r.URL = new(*r.URL)
			r.URL.RawQuery = query.Encode()
		}
	}
	isTable := strings.Contains(accept, "as=Table")
	switch {
	case pretty, strings.HasPrefix(accept, runtime.ContentTypeYAML), isTable && query.Get("includeObject") == "Object":
		return bufferedObjects
	case isTable:
		return bufferedMetadata
	}
	return streamed
}
