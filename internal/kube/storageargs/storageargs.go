// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package storageargs holds the arguments of a generic.StorageDecorator in one struct. k8s.io/apiserver changes that
// signature between releases, and a decorator that is built with this package passes new arguments on without a change.
package storageargs

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
	"k8s.io/client-go/tools/cache"
)

// Args describes the storage of one resource.
type Args struct {
	Config         *storagebackend.ConfigForResource
	ResourcePrefix string
	New, NewList   func() runtime.Object

	// Only a watch cache uses the remaining fields.
	Key        func(runtime.Object) (string, error)
	Attributes storage.AttrFunc
	Triggers   storage.IndexerFuncs
	Indexers   *cache.Indexers
}

// Open calls a decorator with these arguments.
func (a Args) Open(decorate generic.StorageDecorator) (storage.Interface, factory.DestroyFunc, error) {
	return decorate(a.Config, a.ResourcePrefix, a.Key, a.New, a.NewList, a.Attributes, a.Triggers, a.Indexers)
}

// Decorator returns a decorator that calls open with its arguments.
func Decorator(open func(Args) (storage.Interface, factory.DestroyFunc, error)) generic.StorageDecorator {
	return func(
		config *storagebackend.ConfigForResource, prefix string, key func(runtime.Object) (string, error),
		newFunc, newListFunc func() runtime.Object,
		attributes storage.AttrFunc, triggers storage.IndexerFuncs, indexers *cache.Indexers,
	) (storage.Interface, factory.DestroyFunc, error) {
		return open(Args{
			Config: config, ResourcePrefix: prefix, New: newFunc, NewList: newListFunc,
			Key: key, Attributes: attributes, Triggers: triggers, Indexers: indexers,
		})
	}
}

// Wrap extends a decorator. It passes each storage that the decorator has opened through the wrap function.
func Wrap(decorate generic.StorageDecorator, wrap func(Args, storage.Interface) storage.Interface) generic.StorageDecorator {
	return Decorator(func(args Args) (storage.Interface, factory.DestroyFunc, error) {
		s, destroy, err := args.Open(decorate)
		if err != nil {
			return nil, nil, err
		}
		return wrap(args, s), destroy, nil
	})
}

// Fixed returns a decorator that ignores its arguments and returns s.
func Fixed(s storage.Interface) generic.StorageDecorator {
	return Decorator(func(Args) (storage.Interface, factory.DestroyFunc, error) { return s, func() {}, nil })
}
