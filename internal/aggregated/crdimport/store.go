// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package crdimport

import (
	"context"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
)

// writers is the number of concurrent writes, which etcd commits with one fsync.
const writers = 32

// Decorate lets the importer learn how each resource is stored, and makes the storage reject the host's resource versions.
func (i *Importer) Decorate(decorate generic.StorageDecorator) generic.StorageDecorator {
	return storageargs.Wrap(decorate, func(args storageargs.Args, s storage.Interface) storage.Interface {
		if i.stores == nil {
			i.stores = map[string]store{}
		}
		i.stores[args.Config.GroupResource.Resource] = store{
			codec: args.Config.Codec, prefix: args.ResourcePrefix, key: args.Key, newObject: args.New, newList: args.NewList,
			open: func() (storage.Interface, factory.DestroyFunc, error) { return args.Open(i.Uncached) },
		}
		return expiringStorage{s}
	})
}

// store is the storage of one resource, with its codec and encryption but without its strategies.
type store struct {
	codec              runtime.Codec
	prefix             string
	key                func(runtime.Object) (string, error)
	newObject, newList func() runtime.Object
	open               func() (storage.Interface, factory.DestroyFunc, error)
}

// list returns the resource version of each stored object, by key.
func (s store) list(ctx context.Context) (map[string]string, error) {
	raw, destroy, err := s.open()
	if err != nil {
		return nil, err
	}
	defer destroy()
	list := s.newList()
	if err := raw.GetList(ctx, s.prefix, storage.ListOptions{Predicate: storage.Everything, Recursive: true}, list); err != nil {
		return nil, err
	}
	versions := map[string]string{}
	return versions, meta.EachListItem(list, func(object runtime.Object) error {
		key, err := s.key(object)
		if err == nil {
			versions[key], err = meta.NewAccessor().ResourceVersion(object)
		}
		return err
	})
}

// replace stores the objects and deletes all others. An object that is already stored keeps its resource version.
func (s store) replace(ctx context.Context, objects map[string]runtime.Object) error {
	stored, err := s.list(ctx)
	if err != nil {
		return err
	}
	raw, destroy, err := s.open()
	if err != nil {
		return err
	}
	defer destroy()
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(writers)
	for key, object := range objects {
		delete(stored, key)
		group.Go(func() error {
			return raw.GuaranteedUpdate(ctx, key, s.newObject(), true, nil, func(runtime.Object, storage.ResponseMeta) (runtime.Object, *uint64, error) {
				return object, nil, nil
			}, nil)
		})
	}
	for key := range stored {
		group.Go(func() error {
			err := raw.Delete(ctx, key, s.newObject(), nil, storage.ValidateAllObjectFunc, nil, storage.DeleteOptions{})
			if storage.IsNotFound(err) { // another replica deleted it
				return nil
			}
			return err
		})
	}
	return group.Wait()
}
