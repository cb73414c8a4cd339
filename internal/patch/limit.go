// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package patch rejects PATCH requests that would take too much CPU time to apply.
package patch

import (
	"bytes"
	"context"
	"io"
	"strings"

	"github.com/emicklei/go-restful/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"

	pinnacestorage "github.com/pinnace-io/pinnace/internal/storage"
	"github.com/pinnace-io/pinnace/pkg/server/patchcost"
)

// What a patch costs depends on the object, and the library applies patches in a function that it hands to the storage. So a patch is
// kept in the context of its request, and the storage looks at both before it calls that function. ADR 0012 has the reasons.

// patch is a patch as far as the library has read it. That has all of it when it asks the storage.
type patch struct {
	kind types.PatchType
	body bytes.Buffer
	// met tells whether the patch has met its object.
	met   bool
	costs *patchcost.Estimator
	*bareOnce
}

// check returns an API error for a patch that would cost too much.
func (p *patch) check(object runtime.Object) error {
	p.met = true
	return p.costs.Check(p.kind, p.body.Bytes(), object)
}

// patchKey is the key of the patch in the context of a request.
type patchKey struct{}

// Limiter has what answers are written with.
type Limiter struct {
	serializer runtime.NegotiatedSerializer
	bareOnce   *bareOnce
	costs      *patchcost.Estimator
}

// NewLimiter returns a Limiter that writes errors with serializer.
func NewLimiter(serializer runtime.NegotiatedSerializer, costs *patchcost.Estimator) Limiter {
	return Limiter{serializer: serializer, bareOnce: &bareOnce{}, costs: costs}
}

// Filter is a filter of routes: they tell which requests patch.
func (s Limiter) Filter(r *restful.Request, w *restful.Response, chain *restful.FilterChain) {
	if route := r.SelectedRoute(); route != nil && route.Metadata()[genericapi.RouteMetaAction] == "patch" && r.Request.Body != nil {
		kind, _, _ := strings.Cut(r.Request.Header.Get("Content-Type"), ";")
		p := &patch{kind: types.PatchType(kind), costs: s.costs, bareOnce: s.bareOnce}
		if p.kind == types.StrategicMergePatchType {
			defer s.answerBadKey(r, w)
		}
		r.Request = r.Request.WithContext(context.WithValue(r.Request.Context(), patchKey{}, p))
		r.Request.Body = &keptBody{ReadCloser: r.Request.Body, kept: &p.body}
	}
	chain.ProcessFilter(r, w)
}

// keptBody is the body of a request, of which is kept what has been read.
type keptBody struct {
	io.ReadCloser
	kept *bytes.Buffer
}

// Read implements io.Reader.
func (b *keptBody) Read(data []byte) (int, error) {
	n, err := b.ReadCloser.Read(data)
	b.kept.Write(data[:n])
	return n, err
}

// answerBadKey answers a strategic merge patch whose list has a map or a list for a merge key: the library panics when it compares two of
// them. That is before anything is written, and arrives here as a text.
func (s Limiter) answerBadKey(r *restful.Request, w *restful.Response) {
	reason := recover()
	if reason == nil {
		return
	}
	text, _ := reason.(string)
	if first, _, _ := strings.Cut(text, "\n"); !strings.HasPrefix(first, "runtime error: comparing uncomparable type") &&
		!strings.HasPrefix(first, "runtime error: hash of unhashable type") {
		panic(reason)
	}
	err := apierrors.NewBadRequest("The strategic merge patch has a list or a map where the key of a list item should be")
	responsewriters.ErrorNegotiated(err, s.serializer, schema.GroupVersion{Version: "v1"}, w, r.Request)
}

// patched is a storage that refuses patches which would cost too much.
type patched struct{ storage.Interface }

// GuaranteedUpdate implements storage.Interface.
func (s patched) GuaranteedUpdate(
	ctx context.Context, key string, destination runtime.Object, ignoreNotFound bool, preconditions *storage.Preconditions, update storage.UpdateFunc,
	cached runtime.Object,
) error {
	if p, ok := ctx.Value(patchKey{}).(*patch); ok {
		next := update
		if leavesManagers(p.kind, p.body.Bytes()) {
			next = p.withBare(next)
		}
		update = func(object runtime.Object, response storage.ResponseMeta) (runtime.Object, *uint64, error) {
			if err := p.check(object); err != nil {
				return nil, nil, err
			}
			return next(object, response)
		}
	}
	return s.Interface.GuaranteedUpdate(ctx, key, destination, ignoreNotFound, preconditions, update, cached)
}

// Get implements storage.Interface. A dry run gets the object that it would change, before it gets anything else.
func (s patched) Get(ctx context.Context, key string, options storage.GetOptions, object runtime.Object) error {
	if err := s.Interface.Get(ctx, key, options, object); err != nil {
		return err
	}
	if p, ok := ctx.Value(patchKey{}).(*patch); ok && !p.met {
		return p.check(object)
	}
	return nil
}

// WithCostLimit makes the storages of a decorator refuse patches which would cost too much.
func WithCostLimit(decorate generic.StorageDecorator) generic.StorageDecorator {
	return pinnacestorage.Wrap(decorate, func(s storage.Interface) storage.Interface { return patched{s} })
}
