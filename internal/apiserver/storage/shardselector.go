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
	if err := checkShardSelector(r.Request, r.SelectedRoute()); err != nil {
		r.Request = r.Request.Clone(context.WithValue(r.Request.Context(), selectorErrorKey{}, err))
		query := r.Request.URL.Query()
		query.Del(ShardSelectorParameter)
		r.Request.URL.RawQuery = query.Encode()
	}
	chain.ProcessFilter(r, w)
}

// checkShardSelector returns an error if the route uses the shard selector and the selector is malformed. The route argument is
// nil if no route matched the request.
func checkShardSelector(r *http.Request, route restful.RouteReader) error {
	if r.URL.RawQuery == "" || route == nil || !utilfeature.DefaultFeatureGate.Enabled(features.ShardedListAndWatch) {
		return nil
	}
	switch route.Metadata()[genericapi.RouteMetaAction] {
	case "list", "watch", "watchlist", "deletecollection":
	default:
		return nil
	}
	selector := r.URL.Query().Get(ShardSelectorParameter)
	if selector == "" {
		return nil
	}
	if _, err := sharding.Parse(selector); err != nil {
		// The same message as in the generic registry.
		return fmt.Errorf("invalid shard selector: %w", err)
	}
	return nil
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
