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

// storageFactory builds etcd3 storage over in-process clients.
type storageFactory struct {
	*Embedded
	// pool is nil for storage without a watch cache.
	pool *intern.Pool
}

func (e storageFactory) decorate(
	config *storagebackend.ConfigForResource,
	resourcePrefix string,
	_ func(runtime.Object) (string, error),
	newFunc, newListFunc func() runtime.Object,
	_ storage.AttrFunc,
	_ storage.IndexerFuncs,
	_ *cache.Indexers,
) (storage.Interface, factory.DestroyFunc, error) {
	raw, destroy, err := e.newStorage(config, resourcePrefix, newFunc, newListFunc)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: storage of %s: %w", e, config.GroupResource, err)
	}
	return raw, destroy, nil
}

// newStorage builds one resource's storage with its own client.
func (e storageFactory) newStorage(
	config *storagebackend.ConfigForResource, resourcePrefix string, newFunc, newListFunc func() runtime.Object,
) (storage.Interface, factory.DestroyFunc, error) {
	client, err := e.gate.NewClient(e.etcd.Server)
	if err != nil {
		return nil, nil, err
	}
	raw, closeStore, err := e.newStore(client, config, resourcePrefix, newFunc, newListFunc)
	if err != nil {
		e.gate.CloseClient(client.Client)
		return nil, nil, err
	}
	return raw, sync.OnceFunc(func() {
		closeStore()
		e.gate.CloseClient(client.Client)
	}), nil
}

// newStore follows newETCD3Storage in k8s.io/apiserver/pkg/storage/storagebackend/factory, without gRPC's metrics and
// spans. All stores share one compactor.
func (e storageFactory) newStore(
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
	if e.pool != nil {
		codec, decoder = e.pool.Wrap(codec, decoder)
	}
	store, err := etcd3.New(client, e.compactor, codec, newFunc, newListFunc, e.config.Prefix, resourcePrefix,
		config.GroupResource, transformer, config.LeaseManagerConfig, decoder, versioner)
	if err != nil {
		return nil, nil, err
	}
	if deletesCorrupt {
		return etcd3.NewStoreWithUnsafeCorruptObjectDeletion(store, config.GroupResource), store.Close, nil
	}
	return store, store.Close, nil
}
