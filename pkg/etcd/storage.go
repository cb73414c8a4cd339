// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"fmt"
	"sync"

	"go.etcd.io/etcd/client/v3/kubernetes"
	"k8s.io/apimachinery/pkg/runtime"
	genericfeatures "k8s.io/apiserver/pkg/features"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/apiserver/pkg/storage/value/encrypt/identity"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/etcd/intern"
)

// Decorator implements Backend.
func (e *Embedded) Decorator() generic.StorageDecorator {
	return withCacher(e, storageFactory{e, &e.interned}.decorate)
}

// Uncached implements Backend.
func (e *Embedded) Uncached() generic.StorageDecorator { return storageFactory{e, nil}.decorate }

type storageFactory struct {
	*Embedded
	// pool is nil for storage without a watch cache.
	pool *intern.Pool
}

func (f storageFactory) decorate(
	config *storagebackend.ConfigForResource,
	resourcePrefix string,
	_ func(runtime.Object) (string, error),
	newFunc, newListFunc func() runtime.Object,
	_ storage.AttrFunc,
	_ storage.IndexerFuncs,
	_ *cache.Indexers,
) (storage.Interface, factory.DestroyFunc, error) {
	raw, destroy, err := f.newStorage(config, resourcePrefix, newFunc, newListFunc)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: storage of %s: %w", f, config.GroupResource, err)
	}
	return raw, destroy, nil
}

func (f storageFactory) newStorage(
	config *storagebackend.ConfigForResource, resourcePrefix string, newFunc, newListFunc func() runtime.Object,
) (storage.Interface, factory.DestroyFunc, error) {
	client, err := f.gate.NewClient(f.etcd.Server)
	if err != nil {
		return nil, nil, err
	}
	raw, closeStore, err := f.newStore(client, config, resourcePrefix, newFunc, newListFunc)
	if err != nil {
		f.gate.CloseClient(client.Client)
		return nil, nil, err
	}
	return raw, sync.OnceFunc(func() {
		closeStore()
		f.gate.CloseClient(client.Client)
	}), nil
}

// newStore is modeled on newETCD3Storage in k8s.io/apiserver/pkg/storage/storagebackend/factory, but has no gRPC metrics or
// tracing spans. All stores share one compactor.
func (f storageFactory) newStore(
	client *kubernetes.Client, config *storagebackend.ConfigForResource, resourcePrefix string, newFunc, newListFunc func() runtime.Object,
) (storage.Interface, func(), error) {
	client.KV = etcd3.NewETCDLatencyTracker(client.KV)
	transformer := config.Transformer
	if transformer == nil {
		transformer = identity.NewEncryptCheckTransformer()
	}
	versioner := storage.APIObjectVersioner{}
	decoder := etcd3.NewDefaultDecoder(config.Codec, versioner)
	deletesCorrupt := utilfeature.DefaultFeatureGate.Enabled(genericfeatures.AllowUnsafeMalformedObjectDeletion)
	if deletesCorrupt {
		transformer = etcd3.WithCorruptObjErrorHandlingTransformer(transformer)
		decoder = etcd3.WithCorruptObjErrorHandlingDecoder(decoder)
	}
	codec := config.Codec
	if f.pool != nil {
		codec, decoder = f.pool.Wrap(codec, decoder)
	}
	store, err := etcd3.New(client, f.compactor, codec, newFunc, newListFunc, f.config.Prefix, resourcePrefix,
		config.GroupResource, transformer, config.LeaseManagerConfig, decoder, versioner)
	if err != nil {
		return nil, nil, err
	}
	if deletesCorrupt {
		return etcd3.NewStoreWithUnsafeCorruptObjectDeletion(store, config.GroupResource), store.Close, nil
	}
	return store, store.Close, nil
}
