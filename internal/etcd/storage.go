// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

import (
	"fmt"
	"sync"

	"go.etcd.io/etcd/client/v3/kubernetes"
	genericfeatures "k8s.io/apiserver/pkg/features"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/apiserver/pkg/storage/value/encrypt/identity"
	utilfeature "k8s.io/apiserver/pkg/util/feature"

	"github.com/pinnace-io/pinnace/internal/etcd/changes"
	"github.com/pinnace-io/pinnace/internal/etcd/intern"
	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
)

// Decorator implements Backend.
func (e *Embedded) Decorator() generic.StorageDecorator {
	options := cacherOptions{immediateProgress: e.config.Test.ImmediateProgress, cachedGets: true}
	return withCacher(e, storageargs.Decorator(storageFactory{e, &e.interned}.open), options)
}

// Uncached implements Backend.
func (e *Embedded) Uncached() generic.StorageDecorator {
	return storageargs.Decorator(storageFactory{e, nil}.open)
}

// Changes implements Backend.
func (e *Embedded) Changes() *changes.Tracker { return &e.changes }

type storageFactory struct {
	*Embedded
	// pool is nil for storage without a watch cache.
	pool *intern.Pool
}

func (f storageFactory) open(args storageargs.Args) (storage.Interface, factory.DestroyFunc, error) {
	raw, destroy, err := f.newStorage(args)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: storage of %s: %w", f, args.Config.GroupResource, err)
	}
	return raw, destroy, nil
}

func (f storageFactory) newStorage(args storageargs.Args) (storage.Interface, factory.DestroyFunc, error) {
	client, err := f.gate.NewClient(f.etcd.Server)
	if err != nil {
		return nil, nil, err
	}
	raw, closeStore, err := f.newStore(client, args)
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
func (f storageFactory) newStore(client *kubernetes.Client, args storageargs.Args) (storage.Interface, func(), error) {
	config := args.Config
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
	store, err := etcd3.New(client, f.compactor, codec, args.New, args.NewList, f.config.Prefix, args.ResourcePrefix,
		config.GroupResource, transformer, config.LeaseManagerConfig, revisionDecoder{decoder}, versioner)
	if err != nil {
		return nil, nil, err
	}
	if deletesCorrupt {
		return etcd3.NewStoreWithUnsafeCorruptObjectDeletion(store, config.GroupResource), store.Close, nil
	}
	return store, store.Close, nil
}
