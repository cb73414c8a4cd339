// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package patch rejects PATCH requests that would take too much CPU time to apply.
//
// The cost depends on both the patch and the stored object. Limiter.Filter records the patch in the request context, and the
// storage decorator WithCostLimit checks it just before it is applied. See ADR 0012.
package patch

import (
	"bytes"
	"context"
	"io"
	"reflect"
	"strings"

	"github.com/emicklei/go-restful/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"

	pinnacestorage "github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/server/patchcost"
)

// patch is a recorded request body. It is complete by the time the handler calls the storage.
type patch struct {
	kind types.PatchType
	body bytes.Buffer
	// checked is true once the patch has been checked against an object.
	checked bool
	// target is the kind that the endpoint serves.
	target schema.GroupVersionKind
	Limiter
}

// check returns an API error for a patch that would cost too much.
func (p *patch) check(object runtime.Object) error {
	p.checked = true
	// The patch applies to the requested API version, whose fields can differ from those of the internal (hub) version.
	if p.scheme.AllKnownTypes()[p.target] != reflect.TypeOf(object).Elem() {
		// Ignore errors. An object cannot be converted to a Scale, but is larger than it. The handler reports other failures.
		if converted, err := p.scheme.Convertor.ConvertToVersion(object, p.target.GroupVersion()); err == nil {
			object = converted
		}
	}
	return p.costs.Check(p.kind, p.body.Bytes(), object)
}

type patchKey struct{}

// Limiter records patches for WithCostLimit.
type Limiter struct {
	scheme *scheme.Scheme
	costs  *patchcost.Estimator
}

// NewLimiter returns a Limiter for the kinds in s.
func NewLimiter(s *scheme.Scheme, costs *patchcost.Estimator) Limiter {
	return Limiter{scheme: s, costs: costs}
}

// Filter is a go-restful filter that records the body of each PATCH request.
func (l Limiter) Filter(r *restful.Request, w *restful.Response, chain *restful.FilterChain) {
	if route := r.SelectedRoute(); route != nil && route.Metadata()[genericapi.RouteMetaAction] == "patch" && r.Request.Body != nil {
		kind, _, _ := strings.Cut(r.Request.Header.Get("Content-Type"), ";")
		target, _ := route.Metadata()[genericapi.RouteMetaGVK].(metav1.GroupVersionKind)
		p := &patch{kind: types.PatchType(kind), target: schema.GroupVersionKind(target), Limiter: l}
		if p.kind == types.StrategicMergePatchType {
			defer l.recoverInvalidMergeKey(r, w)
		}
		r.Request = r.Request.WithContext(context.WithValue(r.Request.Context(), patchKey{}, p))
		r.Request.Body = &recordingBody{ReadCloser: r.Request.Body, recorded: &p.body}
	}
	chain.ProcessFilter(r, w)
}

// recordingBody copies a request body as the handler reads it, so the handler's size limit applies.
type recordingBody struct {
	io.ReadCloser
	recorded *bytes.Buffer
}

// Read implements io.Reader.
func (b *recordingBody) Read(data []byte) (int, error) {
	n, err := b.ReadCloser.Read(data)
	b.recorded.Write(data[:n])
	return n, err
}

// recoverInvalidMergeKey returns 400 for a merge key that cannot be compared. The resulting panic happens before anything is
// written, and k8s.io/apiserver rethrows it as a string.
func (l Limiter) recoverInvalidMergeKey(r *restful.Request, w *restful.Response) {
	reason := recover()
	if reason == nil {
		return
	}
	text, _ := reason.(string)
	if first, _, _ := strings.Cut(text, "\n"); !strings.HasPrefix(first, "runtime error: comparing uncomparable type") &&
		!strings.HasPrefix(first, "runtime error: hash of unhashable type") {
		panic(reason)
	}
	err := apierrors.NewBadRequest("invalid strategic merge patch: a merge key must not be a list or a map")
	responsewriters.ErrorNegotiated(err, l.scheme.Codecs, schema.GroupVersion{Version: "v1"}, w, r.Request)
}

// limitedStorage rejects patches that are too expensive.
type limitedStorage struct{ storage.Interface }

// GuaranteedUpdate implements storage.Interface.
func (s limitedStorage) GuaranteedUpdate(
	ctx context.Context, key string, destination runtime.Object, ignoreNotFound bool, preconditions *storage.Preconditions, update storage.UpdateFunc,
	cached runtime.Object,
) error {
	if p, ok := ctx.Value(patchKey{}).(*patch); ok {
		next := update
		update = func(object runtime.Object, response storage.ResponseMeta) (runtime.Object, *uint64, error) {
			if err := p.check(object); err != nil {
				return nil, nil, err
			}
			return next(object, response)
		}
	}
	return s.Interface.GuaranteedUpdate(ctx, key, destination, ignoreNotFound, preconditions, update, cached)
}

// Get implements storage.Interface. A dry run does not call GuaranteedUpdate; its first Get reads the object to patch.
func (s limitedStorage) Get(ctx context.Context, key string, options storage.GetOptions, object runtime.Object) error {
	if err := s.Interface.Get(ctx, key, options, object); err != nil {
		return err
	}
	if p, ok := ctx.Value(patchKey{}).(*patch); ok && !p.checked {
		return p.check(object)
	}
	return nil
}

// WithCostLimit returns 413 for recorded patches that are too expensive.
func WithCostLimit(decorate generic.StorageDecorator) generic.StorageDecorator {
	return pinnacestorage.Wrap(decorate, func(s storage.Interface) storage.Interface { return limitedStorage{s} })
}
