// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"context"
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// visibleStorage is the storage without the objects that are hidden from the user. Lists and watches return views. The other
// methods return whole objects, because the registry needs them to write and delete correctly; Store applies the view to those.
type visibleStorage[T strategy.Object] struct {
	storage.Interface
	view    View[T]
	keyFunc func(ctx context.Context, name string) (string, error)
	newList func() runtime.Object
}

func (s visibleStorage[T]) keyOf(ctx context.Context, obj T) (string, error) {
	return s.keyFunc(request.WithNamespace(ctx, obj.GetNamespace()), obj.GetName())
}

// checkVisible returns a "not found" error for a hidden object. It checks the preconditions afterwards, because their errors
// quote the object's UID and resource version.
func (s visibleStorage[T]) checkVisible(ctx context.Context, key string, obj runtime.Object, preconditions *storage.Preconditions) error {
	if exists(obj.(T)) && !seesEverything(ctx) {
		p, err := s.view.project(ctx, obj.(T))
		if err != nil {
			return err
		}
		if !p.visible {
			return storage.NewKeyNotFoundError(key, 0)
		}
	}
	return preconditions.Check(key, obj)
}

// exists is false for the empty object that represents a missing one when an update may create it.
func exists(obj strategy.Object) bool { return obj.GetResourceVersion() != "" }

// Get implements storage.Interface. A hidden object is an error even with IgnoreNotFound, so that no update replaces it.
func (s visibleStorage[T]) Get(ctx context.Context, key string, opts storage.GetOptions, out runtime.Object) error {
	if err := s.Interface.Get(ctx, key, opts, out); err != nil {
		return err
	}
	err := s.checkVisible(ctx, key, out, nil)
	if err != nil {
		reflect.ValueOf(out).Elem().SetZero()
	}
	return err
}

// GuaranteedUpdate implements storage.Interface.
func (s visibleStorage[T]) GuaranteedUpdate(
	ctx context.Context, key string, out runtime.Object, ignoreNotFound bool, preconditions *storage.Preconditions, update storage.UpdateFunc,
	cached runtime.Object,
) error {
	updateVisible := func(obj runtime.Object, response storage.ResponseMeta) (runtime.Object, *uint64, error) {
		if err := s.checkVisible(ctx, key, obj, preconditions); err != nil {
			return nil, nil, err
		}
		return update(obj, response)
	}
	return s.Interface.GuaranteedUpdate(ctx, key, out, ignoreNotFound, nil, updateVisible, cached)
}

// Delete implements storage.Interface.
func (s visibleStorage[T]) Delete(
	ctx context.Context, key string, out runtime.Object, preconditions *storage.Preconditions, validate storage.ValidateObjectFunc,
	cached runtime.Object, opts storage.DeleteOptions,
) error {
	validateVisible := func(ctx context.Context, obj runtime.Object) error {
		if err := s.checkVisible(ctx, key, obj, preconditions); err != nil {
			return err
		}
		return validate(ctx, obj)
	}
	return s.Interface.Delete(ctx, key, out, nil, validateVisible, cached, opts)
}
