// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"fmt"
	"sync"

	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/cacher"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
)

// cacherOptions holds what only embedded etcd supports.
type cacherOptions struct{ immediateProgress, cachedGets bool }

// withCacher adds a watch cache to a decorator. It is modeled on genericregistry.StorageWithCacher, which cannot be used because
// it does not wrap an existing storage.
func withCacher(backend Backend, uncached generic.StorageDecorator, options cacherOptions) generic.StorageDecorator {
	return storageargs.Decorator(func(args storageargs.Args) (storage.Interface, factory.DestroyFunc, error) {
		raw, destroyRaw, err := args.Open(uncached)
		if err != nil {
			return nil, nil, err
		}
		watched, forget := backend.Changes().Track(args.Config.GroupResource, args.ResourcePrefix, withStreamPerWatch(raw))
		if options.immediateProgress {
			watched = withImmediateProgress(watched)
		}
		watchCache, err := cacher.NewCacherFromConfig(cacher.Config{
			Storage:             watched,
			Versioner:           storage.APIObjectVersioner{},
			GroupResource:       args.Config.GroupResource,
			EventsHistoryWindow: args.Config.EventsHistoryWindow,
			ResourcePrefix:      args.ResourcePrefix,
			KeyFunc:             args.Key,
			NewFunc:             args.New,
			NewListFunc:         args.NewList,
			GetAttrsFunc:        args.Attributes,
			IndexerFuncs:        args.Triggers,
			Indexers:            args.Indexers,
			Codec:               args.Config.Codec,
		})
		if err != nil {
			forget()
			destroyRaw()
			return nil, nil, fmt.Errorf("%s: watch cache of %s: %w", backend, args.Config.GroupResource, err)
		}
		var consistent storage.Interface = smallPages{raw}
		if options.cachedGets {
			consistent = cachedGets{consistent, watchCache, args.New}
		}
		delegator := cacher.NewCacheDelegator(watchCache, consistent)
		// The destroy function must be idempotent, because a resource and its subresources share the storage and each calls it.
		return delegator, sync.OnceFunc(func() {
			forget()
			delegator.Stop()
			watchCache.Stop()
			destroyRaw()
		}), nil
	})
}
