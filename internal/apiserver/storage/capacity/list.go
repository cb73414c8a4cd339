// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"context"
	"net/http"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/crd/document"
	"github.com/pinnace-io/pinnace/internal/process/gctuner"
	"github.com/pinnace-io/pinnace/internal/process/heapsize"
)

// listFormat describes how much of a list response is buffered in memory before it is sent.
type listFormat int

const (
	streamed listFormat = iota
	bufferedMetadata
	bufferedObjects
)

const (
	// bufferCopies is how many copies of a list exist while it is encoded in memory.
	bufferCopies = 8
	// A list page of a resource without a watch cache may use at most 1/pageShare of the memory limit.
	pageShare = 32
)

// GetList implements storage.Interface. A page that does not fit in memory is shortened, which the API allows.
func (s *guardedStorage) GetList(ctx context.Context, key string, opts storage.ListOptions, list runtime.Object) error {
	if s.guard.memory == nil || !opts.Recursive {
		return s.Interface.GetList(ctx, key, opts, list)
	}
	// Never reject the server's internal list of CertificateRevocations, which has no user in its context.
	if _, ok := request.UserFrom(ctx); !ok {
		return s.Interface.GetList(ctx, key, opts, list)
	}
	if !s.cached {
		opts.Predicate.Limit = min(opts.Predicate.Limit, gctuner.Limit()/pageShare/max(s.largestSize.Load(), 1)+1)
	}
	for {
		op := &operation{Context: ctx, isList: true}
		err := s.Interface.GetList(op, key, opts, list)
		if err == nil {
			op.refusal = s.guard.ReserveResponse(ctx, list)
		}
		if op.refusal == nil {
			return err
		}
		if opts.Predicate.Limit <= 1 || isDeleteCollection(ctx) {
			return insufficientStorage("%v. A list takes less memory with the parameter limit, and as compact JSON or protobuf", op.refusal)
		}
		opts.Predicate.Limit = max(min(opts.Predicate.Limit, int64(meta.LenList(list)))/4, 1)
		if err := meta.SetList(list, nil); err != nil {
			return err
		}
	}
}

// isDeleteCollection reports whether the request is a deletecollection. All of its pages end up in one response, so
// shorter pages would not help.
func isDeleteCollection(ctx context.Context) bool {
	info, ok := request.RequestInfoFrom(ctx)
	return ok && info.Verb == "deletecollection"
}

// ReserveResponse reserves the memory for encoding a list. Guard.Filter releases the memory when the request ends.
func (g *Guard) ReserveResponse(ctx context.Context, list runtime.Object) error {
	state, ok := ctx.Value(requestKey{}).(*requestState)
	if !ok || state.format == streamed {
		return nil
	}
	var size int64
	err := meta.EachListItem(list, func(item runtime.Object) error {
		if metadata := document.ObjectMeta(item); metadata != nil && state.format == bufferedMetadata {
			size += bufferCopies * heapsize.Of(metadata)
		} else {
			size += bufferCopies * heapsize.Of(item)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := g.memory.admit(ctx, size, maintenance); err != nil {
		return err
	}
	state.responseBytes.Add(size)
	return nil
}

// anyConversion makes content negotiation accept response conversions, such as to a Table, as the resource endpoints do.
type anyConversion struct {
	negotiation.EndpointRestrictions
}

// AllowsMediaTypeTransform implements negotiation.EndpointRestrictions.
func (anyConversion) AllowsMediaTypeTransform(_, _ string, target *schema.GroupVersionKind) bool {
	return target == nil || target.Group == metav1.GroupName
}

// chooseFormat returns how a list response will be encoded. If memory is low, it disables pretty-printing, which is the default
// for curl and browsers. It modifies the request, so the caller must pass a copy.
func chooseFormat(r *http.Request, s runtime.NegotiatedSerializer) listFormat {
	query := r.URL.Query()
	if memory := gctuner.ReadMemory(); query.Get("pretty") == "" && memory.Live > memory.Limit/5 {
		query.Set("pretty", "false")
		r.URL = new(*r.URL)
		r.URL.RawQuery = query.Encode()
	}
	options, info, err := negotiation.NegotiateOutputMediaType(r, s, anyConversion{negotiation.DefaultEndpointRestrictions})
	if err != nil {
		return streamed // the endpoint reports the error
	}
	isTable := options.Convert != nil && options.Convert.Kind == "Table"
	pretty := info.Serializer.Identifier() != options.Accepted.Serializer.Identifier()
	streams := !pretty && (info.MediaType == runtime.ContentTypeJSON || info.MediaType == runtime.ContentTypeProtobuf)
	switch {
	case isTable && query.Get("includeObject") != "Object":
		return bufferedMetadata
	case isTable || !streams:
		return bufferedObjects
	}
	return streamed
}
