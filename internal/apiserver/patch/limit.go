// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package patch rejects PATCH requests that would take too much CPU time to apply. Applying a patch cannot be canceled, and its
// cost is not linear in its size, so the request size limit does not bound it.
//
// The cost depends on both the patch and the stored object. Limiter.Filter records the patch in the request context, and the
// storage decorator WithCostLimit checks it just before it is applied. See ADR 0012.
//
// The estimates model k8s.io/apimachinery/pkg/util/strategicpatch, gopkg.in/evanphx/json-patch.v4 and
// sigs.k8s.io/structured-merge-diff/v6, and must be reviewed when those change.
package patch

import (
	"bytes"
	"context"
	"io"
	"net/http"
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

	"github.com/pinnace-io/pinnace/internal/apiserver/quantities"
	pinnacestorage "github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// patch holds a copy of a PATCH request body. The handler has read the whole body by the time it calls the storage.
type patch struct {
	kind types.PatchType
	body bytes.Buffer
	// target is the kind that the endpoint serves.
	target schema.GroupVersionKind
	Limiter
}

// checkCost returns an API error if the patch is too expensive to apply to object.
func (p *patch) checkCost(object runtime.Object) error {
	// The patch applies to the requested API version, whose fields can differ from those of the internal (hub) version.
	if p.scheme.AllKnownTypes()[p.target] != reflect.TypeOf(object).Elem() {
		// Ignore conversion errors. Conversion to a Scale always fails, but the full object is larger, so the estimate stays safe.
		// The patch handler reports any other conversion error.
		if converted, err := p.scheme.Convertor.ConvertToVersion(object, p.target.GroupVersion()); err == nil {
			object = converted
		}
	}
	if err := p.costs.Check(p.kind, p.body.Bytes(), object); err != nil || p.kind != types.JSONPatchType {
		return err
	}
	return p.quantities.CheckJSONPatch(p.body.Bytes(), object)
}

// costCheck is the check of one request.
type costCheck struct {
	check func(stored runtime.Object) error
	// done is true once the check has run.
	done bool
}

func (c *costCheck) run(stored runtime.Object) error {
	c.done = true
	return c.check(stored)
}

type checkKey struct{}

// WithCheck returns a request context in which WithCostLimit calls check before it updates an object. An error fails the request.
func WithCheck(ctx context.Context, check func(stored runtime.Object) error) context.Context {
	return context.WithValue(ctx, checkKey{}, &costCheck{check: check})
}

// Limiter records patches for WithCostLimit.
type Limiter struct {
	scheme     *scheme.Scheme
	costs      *CostEstimator
	quantities *quantities.Checker
}

// NewLimiter returns a Limiter for the kinds in s.
func NewLimiter(s *scheme.Scheme, costs *CostEstimator, checker *quantities.Checker) Limiter {
	return Limiter{scheme: s, costs: costs, quantities: checker}
}

// Filter is a go-restful filter that records the body of each PATCH request.
func (l Limiter) Filter(r *restful.Request, w *restful.Response, chain *restful.FilterChain) {
	if route := r.SelectedRoute(); route != nil && route.Metadata()[genericapi.RouteMetaAction] == "patch" && r.Request.Body != nil {
		kind, _, _ := strings.Cut(r.Request.Header.Get("Content-Type"), ";")
		target, _ := route.Metadata()[genericapi.RouteMetaGVK].(metav1.GroupVersionKind)
		p := &patch{kind: types.PatchType(kind), target: schema.GroupVersionKind(target), Limiter: l}
		if p.kind == types.StrategicMergePatchType {
			defer RecoverInvalidMergeKey(l.scheme.Codecs, w, r.Request)
		}
		r.Request = r.Request.WithContext(WithCheck(r.Request.Context(), p.checkCost))
		r.Request.Body = &recordingBody{ReadCloser: r.Request.Body, recorded: &p.body}
	}
	chain.ProcessFilter(r, w)
}

// recordingBody copies a request body while the handler reads it. The handler's size limit therefore also limits the copy.
type recordingBody struct {
	io.ReadCloser
	recorded *bytes.Buffer
}

func (b *recordingBody) Read(data []byte) (int, error) {
	n, err := b.ReadCloser.Read(data)
	b.recorded.Write(data[:n])
	return n, err
}

// RecoverInvalidMergeKey responds with 400 if a patch panics because its merge key cannot be compared. That panic happens before
// anything is written. k8s.io/apiserver rethrows it as a string. The function must be deferred.
func RecoverInvalidMergeKey(codecs runtime.NegotiatedSerializer, w http.ResponseWriter, r *http.Request) {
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
	responsewriters.ErrorNegotiated(err, codecs, schema.GroupVersion{Version: "v1"}, w, r)
}

type limitedStorage struct{ storage.Interface }

func (s limitedStorage) GuaranteedUpdate(
	ctx context.Context, key string, destination runtime.Object, ignoreNotFound bool, preconditions *storage.Preconditions, update storage.UpdateFunc,
	cached runtime.Object,
) error {
	if c, ok := ctx.Value(checkKey{}).(*costCheck); ok {
		next := update
		update = func(object runtime.Object, response storage.ResponseMeta) (runtime.Object, *uint64, error) {
			if err := c.run(object); err != nil {
				return nil, nil, err
			}
			return next(object, response)
		}
	}
	return s.Interface.GuaranteedUpdate(ctx, key, destination, ignoreNotFound, preconditions, update, cached)
}

// Get checks the cost of a dry-run patch. A dry run never calls GuaranteedUpdate. Instead, its first Get call reads the object to
// be patched.
func (s limitedStorage) Get(ctx context.Context, key string, options storage.GetOptions, object runtime.Object) error {
	if err := s.Interface.Get(ctx, key, options, object); err != nil {
		return err
	}
	if c, ok := ctx.Value(checkKey{}).(*costCheck); ok && !c.done {
		return c.run(object)
	}
	return nil
}

// WithCostLimit wraps a storage decorator so that the storage rejects expensive patches with status 413.
func WithCostLimit(decorate generic.StorageDecorator) generic.StorageDecorator {
	return pinnacestorage.Wrap(decorate, func(s storage.Interface) storage.Interface { return limitedStorage{s} })
}
