// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/apiserver/sharedwatch"
	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/internal/kube/storagetraits"
)

// restOptionsGetter replaces the default storage decorator with the backend's.
type restOptionsGetter struct {
	generic.RESTOptionsGetter
	cached, uncached generic.StorageDecorator
	withoutCache     map[schema.GroupResource]bool
	// etcd turns off further watch caches, for the stand-in's --watch-cache and --watch-cache-sizes.
	etcd *genericoptions.EtcdOptions
}

// GetRESTOptions returns the options of one resource.
func (g restOptionsGetter) GetRESTOptions(resource schema.GroupResource, example runtime.Object) (generic.RESTOptions, error) {
	options, err := g.RESTOptionsGetter.GetRESTOptions(resource, example)
	if err != nil {
		return generic.RESTOptions{}, err
	}
	sizes, err := genericoptions.ParseWatchCacheSizes(g.etcd.WatchCacheSizes)
	if err != nil {
		return generic.RESTOptions{}, err
	}
	options.Decorator = g.cached
	if size, limited := sizes[resource]; g.withoutCache[resource] || !g.etcd.EnableWatchCache || (limited && size == 0) {
		options.Decorator = g.uncached
	}
	if storagetraits.Of(example).NoCountPolling {
		options.CountMetricPollPeriod = 0
	}
	return options, nil
}

// IsUnwrapped reports whether getter is the one that Config.ApplyTo has set, and so has no other program's decorators.
func IsUnwrapped(getter generic.RESTOptionsGetter) bool {
	_, ours := getter.(restOptionsGetter)
	return ours
}

// WithSharedWatches serves identical watches from one watch of the underlying storage.
func WithSharedWatches(decorate generic.StorageDecorator) generic.StorageDecorator {
	return storageargs.Wrap(decorate, func(args storageargs.Args, s storage.Interface) storage.Interface {
		return sharedwatch.NewStorage(s, args.Config.GroupResource, args.New)
	})
}

// Wrap is like storageargs.Wrap, for a wrapper that is the same for every resource.
func Wrap(decorate generic.StorageDecorator, wrap func(storage.Interface) storage.Interface) generic.StorageDecorator {
	return storageargs.Wrap(decorate, func(_ storageargs.Args, s storage.Interface) storage.Interface { return wrap(s) })
}
