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

// A shardSelector that can't be parsed is the client's mistake. The library's store, which parses it last of all, has no status
// for the error, so that it would be answered 500. Therefore such a selector is taken out of the request before, and the
// storage below the store answers 400 in its place: whatever else is wrong with the request is told first, as it is upstream.

// ShardSelectorParameter is the name of the query parameter.
const ShardSelectorParameter = "shardSelector"

// malformedSelector is the key of the error in the context of a request whose selector was taken out.
type malformedSelector struct{}

// ShardSelectorFilter is a filter of routes: they tell which requests select.
func ShardSelectorFilter(r *restful.Request, w *restful.Response, chain *restful.FilterChain) {
	if err := checkShardSelector(r.Request, r.SelectedRoute()); err != nil {
		r.Request = r.Request.Clone(context.WithValue(r.Request.Context(), malformedSelector{}, err))
		query := r.Request.URL.Query()
		query.Del(ShardSelectorParameter)
		r.Request.URL.RawQuery = query.Encode()
	}
	chain.ProcessFilter(r, w)
}

// checkShardSelector returns what is wrong with the selector of a request that would be selected by it. route is nil where
// there is none.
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
		// The words are the store's.
		return fmt.Errorf("invalid shard selector: %w", err)
	}
	return nil
}

// selecting is a storage that refuses to select where the selector was taken out of the request.
type selecting struct{ storage.Interface }

// GetList implements storage.Interface.
func (s selecting) GetList(ctx context.Context, key string, options storage.ListOptions, list runtime.Object) error {
	if err, ok := ctx.Value(malformedSelector{}).(error); ok {
		return apierrors.NewBadRequest(err.Error())
	}
	return s.Interface.GetList(ctx, key, options, list)
}

// Watch implements storage.Interface.
func (s selecting) Watch(ctx context.Context, key string, options storage.ListOptions) (watch.Interface, error) {
	if err, ok := ctx.Value(malformedSelector{}).(error); ok {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	return s.Interface.Watch(ctx, key, options)
}

// WithShardSelectorErrors makes the storages of a decorator selecting ones.
func WithShardSelectorErrors(decorate generic.StorageDecorator) generic.StorageDecorator {
	return Wrap(decorate, func(s storage.Interface) storage.Interface { return selecting{s} })
}
