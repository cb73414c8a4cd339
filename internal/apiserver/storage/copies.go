// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"context"
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
)

// WithCopies wraps getter so that get and list calls return deep copies, which callers may modify. Without it, an object from the
// watch cache shares its maps and slices with the cache, and possibly with other objects because of interning.
func WithCopies(getter generic.RESTOptionsGetter) generic.RESTOptionsGetter {
	return copyingOptionsGetter{getter}
}

type copyingOptionsGetter struct{ generic.RESTOptionsGetter }

// GetRESTOptions implements generic.RESTOptionsGetter.
func (g copyingOptionsGetter) GetRESTOptions(resource schema.GroupResource, example runtime.Object) (generic.RESTOptions, error) {
	options, err := g.RESTOptionsGetter.GetRESTOptions(resource, example)
	if err == nil {
		options.Decorator = Wrap(options.Decorator, func(s storage.Interface) storage.Interface { return copyingStorage{s} })
	}
	return options, err
}

type copyingStorage struct{ storage.Interface }

// Get implements storage.Interface.
func (s copyingStorage) Get(ctx context.Context, key string, opts storage.GetOptions, out runtime.Object) error {
	defer replaceWithCopy(out)
	return s.Interface.Get(ctx, key, opts, out)
}

// GetList implements storage.Interface.
func (s copyingStorage) GetList(ctx context.Context, key string, opts storage.ListOptions, out runtime.Object) error {
	defer replaceWithCopy(out)
	return s.Interface.GetList(ctx, key, opts, out)
}

func replaceWithCopy(object runtime.Object) {
	reflect.ValueOf(object).Elem().Set(reflect.ValueOf(object.DeepCopyObject()).Elem())
}
