// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"context"
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
)

// WithCopies makes get and list calls return deep copies, which callers may modify. Without it, an object from the watch cache
// shares its maps and slices with the cache, and possibly with other objects because of interning.
// A list request in readOnlyVersion, which can be empty, gets no copy. Its objects must reach only the encoder.
func WithCopies(decorate generic.StorageDecorator, readOnlyVersion string) generic.StorageDecorator {
	return Wrap(decorate, func(s storage.Interface) storage.Interface { return copyingStorage{s, readOnlyVersion} })
}

type copyingStorage struct {
	storage.Interface
	readOnlyVersion string
}

// Get implements storage.Interface.
func (s copyingStorage) Get(ctx context.Context, key string, opts storage.GetOptions, out runtime.Object) error {
	defer replaceWithCopy(out)
	return s.Interface.Get(ctx, key, opts, out)
}

// GetList implements storage.Interface.
func (s copyingStorage) GetList(ctx context.Context, key string, opts storage.ListOptions, out runtime.Object) error {
	info, found := request.RequestInfoFrom(ctx)
	if s.readOnlyVersion == "" || !found || info.Verb != "list" || info.APIVersion != s.readOnlyVersion {
		defer replaceWithCopy(out)
	}
	return s.Interface.GetList(ctx, key, opts, out)
}

func replaceWithCopy(object runtime.Object) {
	reflect.ValueOf(object).Elem().Set(reflect.ValueOf(object.DeepCopyObject()).Elem())
}
