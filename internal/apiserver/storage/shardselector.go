// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"context"
	"fmt"
	"net/http"

	"github.com/emicklei/go-restful/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/features"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/sharding"
	"k8s.io/apiserver/pkg/storage"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
)

// The generic registry returns 500 for a malformed shardSelector. To return 400, a filter removes the selector from the request
// and a storage decorator reports the error. The filter does not report it directly, so that all other errors take precedence,
// as they do upstream.

// ShardSelectorParameter is the name of the query parameter.
const ShardSelectorParameter = "shardSelector"

type selectorErrorKey struct{}

// ShardSelectorFilter removes a malformed shardSelector from the query and stores the parse error in the request context. All
// storage must be decorated with WithShardSelectorErrors. Otherwise the request would run without its selector.
func ShardSelectorFilter(r *restful.Request, w *restful.Response, chain *restful.FilterChain) {
	if r.Request.URL.RawQuery != "" {
		if route := r.SelectedRoute(); route != nil {
			action, _ := route.Metadata()[genericapi.RouteMetaAction].(string)
			r.Request = checkShardSelector(r.Request, action)
		}
	}
	chain.ProcessFilter(r, w)
}

// WithShardSelectorCheck is ShardSelectorFilter for a handler that does not use go-restful.
func WithShardSelectorCheck(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if info, ok := request.RequestInfoFrom(r.Context()); ok && r.URL.RawQuery != "" {
			r = checkShardSelector(r, info.Verb)
		}
		next.ServeHTTP(w, r)
	})
}

// checkShardSelector returns r, unless the action uses the shard selector and the selector is malformed.
func checkShardSelector(r *http.Request, action string) *http.Request {
	if !utilfeature.DefaultFeatureGate.Enabled(features.ShardedListAndWatch) {
		return r
	}
	switch action {
	case "list", "watch", "watchlist", "deletecollection":
	default:
		return r
	}
	query := r.URL.Query()
	selector := query.Get(ShardSelectorParameter)
	if selector == "" {
		return r
	}
	if _, err := sharding.Parse(selector); err != nil {
		// The same message as in the generic registry.
		r = r.Clone(context.WithValue(r.Context(), selectorErrorKey{}, fmt.Errorf("invalid shard selector: %w", err)))
		query.Del(ShardSelectorParameter)
		r.URL.RawQuery = query.Encode()
	}
	return r
}

// ShardSelectorError returns the error that ShardSelectorFilter found, if any.
func ShardSelectorError(ctx context.Context) error {
	err, _ := ctx.Value(selectorErrorKey{}).(error)
	return err
}

// shardSelectorStorage rejects a list or watch if ShardSelectorFilter found its selector to be malformed.
type shardSelectorStorage struct{ storage.Interface }

// GetList implements storage.Interface.
func (s shardSelectorStorage) GetList(ctx context.Context, key string, options storage.ListOptions, list runtime.Object) error {
	if err := ShardSelectorError(ctx); err != nil {
		return apierrors.NewBadRequest(err.Error())
	}
	return s.Interface.GetList(ctx, key, options, list)
}

// Watch implements storage.Interface.
func (s shardSelectorStorage) Watch(ctx context.Context, key string, options storage.ListOptions) (watch.Interface, error) {
	if err := ShardSelectorError(ctx); err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	return s.Interface.Watch(ctx, key, options)
}

// WithShardSelectorErrors returns 400 for the errors that ShardSelectorFilter found.
func WithShardSelectorErrors(decorate generic.StorageDecorator) generic.StorageDecorator {
	return Wrap(decorate, func(s storage.Interface) storage.Interface { return shardSelectorStorage{s} })
}
