// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/internal/kube/storagetraits"
	"github.com/pinnace-io/pinnace/pkg/server/sharedwatch"
)

// restOptionsGetter replaces the default storage decorator with the backend's.
type restOptionsGetter struct {
	generic.RESTOptionsGetter
	cached, uncached generic.StorageDecorator
	withoutCache     map[schema.GroupResource]bool
}

// GetRESTOptions returns the options of one resource.
func (g restOptionsGetter) GetRESTOptions(resource schema.GroupResource, example runtime.Object) (generic.RESTOptions, error) {
	options, err := g.RESTOptionsGetter.GetRESTOptions(resource, example)
	if err != nil {
		return generic.RESTOptions{}, err
	}
	options.Decorator = g.cached
	if g.withoutCache[resource] {
		options.Decorator = g.uncached
	}
	if storagetraits.Of(example).NoCountPolling {
		options.CountMetricPollPeriod = 0
	}
	return options, nil
}

// WithSharedWatches serves identical watches from one watch of the underlying storage.
func WithSharedWatches(decorate generic.StorageDecorator) generic.StorageDecorator {
	return wrapWithResource(decorate, sharedwatch.NewStorage)
}

// Wrap extends a storage decorator. Each storage that the decorator creates is passed through the wrap function.
func Wrap(decorate generic.StorageDecorator, wrap func(storage.Interface) storage.Interface) generic.StorageDecorator {
	return wrapWithResource(decorate, func(s storage.Interface, _ schema.GroupResource, _ func() runtime.Object) storage.Interface {
		return wrap(s)
	})
}

// wrapWithResource is like Wrap, but also passes the resource and its object constructor to the wrap function.
func wrapWithResource[S storage.Interface](
	decorate generic.StorageDecorator, wrap func(storage.Interface, schema.GroupResource, func() runtime.Object) S,
) generic.StorageDecorator {
	return storageargs.Decorator(func(args storageargs.Args) (storage.Interface, factory.DestroyFunc, error) {
		s, destroy, err := args.Open(decorate)
		if err != nil {
			return nil, nil, err
		}
		return wrap(s, args.Config.GroupResource, args.New), destroy, nil
	})
}
