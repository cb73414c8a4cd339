// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"fmt"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/cacher"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/etcd/watchprogress"
)

// withCacher adds a watch cache to a decorator. It is modeled on genericregistry.StorageWithCacher, which cannot be used because
// it does not wrap an existing storage.
func withCacher(backend Backend, uncached generic.StorageDecorator) generic.StorageDecorator {
	return func(
		config *storagebackend.ConfigForResource,
		resourcePrefix string,
		keyFunc func(runtime.Object) (string, error),
		newFunc, newListFunc func() runtime.Object,
		getAttrs storage.AttrFunc,
		indexerFuncs storage.IndexerFuncs,
		indexers *cache.Indexers,
	) (storage.Interface, factory.DestroyFunc, error) {
		raw, destroyRaw, err := uncached(config, resourcePrefix, keyFunc, newFunc, newListFunc, getAttrs, indexerFuncs, indexers)
		if err != nil {
			return nil, nil, err
		}
		watchCache, err := cacher.NewCacherFromConfig(cacher.Config{
			Storage:             watchprogress.StreamPerWatch(raw),
			Versioner:           storage.APIObjectVersioner{},
			GroupResource:       config.GroupResource,
			EventsHistoryWindow: config.EventsHistoryWindow,
			ResourcePrefix:      resourcePrefix,
			KeyFunc:             keyFunc,
			NewFunc:             newFunc,
			NewListFunc:         newListFunc,
			GetAttrsFunc:        getAttrs,
			IndexerFuncs:        indexerFuncs,
			Indexers:            indexers,
			Codec:               config.Codec,
		})
		if err != nil {
			destroyRaw()
			return nil, nil, fmt.Errorf("%s: watch cache of %s: %w", backend, config.GroupResource, err)
		}
		delegator := cacher.NewCacheDelegator(watchCache, smallPages{raw})
		// The destroy function must be idempotent, because a resource and its subresources share the storage and each calls it.
		return delegator, sync.OnceFunc(func() {
			delegator.Stop()
			watchCache.Stop()
			destroyRaw()
		}), nil
	}
}
