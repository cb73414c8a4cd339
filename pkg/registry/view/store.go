// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package view

import (
	"context"
	"errors"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/warning"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Store is a registry store that applies a View to every request.
type Store[T strategy.Object] struct {
	// Store lacks the hidden objects, but its Get and its writes return hidden fields.
	*genericregistry.Store
	view       View[T]
	unfiltered storage.Interface
}

// Store wraps a copy of a completed store.
func (v View[T]) Store(store *genericregistry.Store) *Store[T] {
	filtered := *store
	filtered.Storage.Storage = visibleStorage[T]{Interface: store.Storage.Storage, view: v, keyFunc: store.KeyFunc, newList: store.NewListFunc}
	return &Store[T]{Store: &filtered, view: v, unfiltered: store.Storage.Storage}
}

// Get implements rest.Getter.
func (s *Store[T]) Get(ctx context.Context, name string, options *metav1.GetOptions) (runtime.Object, error) {
	obj, err := s.Store.Get(ctx, name, options)
	if err != nil {
		return nil, err
	}
	seen, visible, err := s.view.Apply(ctx, obj.(T))
	if err != nil {
		return nil, err
	}
	if !visible {
		return nil, apierrors.NewNotFound(s.DefaultQualifiedResource, name)
	}
	return seen, nil
}

// Create implements rest.Creater. The user may set fields that the response hides.
func (s *Store[T]) Create(ctx context.Context, obj runtime.Object, validate rest.ValidateObjectFunc, options *metav1.CreateOptions) (runtime.Object, error) {
	// The name of a hidden object is taken, also in a dry run.
	store := *s.Store
	store.Storage.Storage = s.unfiltered
	created, err := store.Create(ctx, obj, validate, options)
	if status, ok := errors.AsType[*apierrors.StatusError](err); ok && apierrors.IsAlreadyExists(err) {
		if _, err := s.Store.Get(ctx, obj.(T).GetName(), &metav1.GetOptions{}); err != nil {
			status.ErrStatus.Message = strings.TrimPrefix(status.ErrStatus.Message, "object is being deleted: ")
		}
	}
	if err != nil {
		return nil, err
	}
	return s.result(ctx, created)
}

// Update implements rest.Updater. The request applies to the user's view of the object, and hidden fields keep their values.
func (s *Store[T]) Update(
	ctx context.Context, name string, info rest.UpdatedObjectInfo, validateCreate rest.ValidateObjectFunc, validateUpdate rest.ValidateObjectUpdateFunc,
	forceAllowCreate bool, options *metav1.UpdateOptions,
) (runtime.Object, bool, error) {
	if seesEverything(ctx) {
		return s.Store.Update(ctx, name, info, validateCreate, validateUpdate, forceAllowCreate, options)
	}
	u := &update[T]{UpdatedObjectInfo: info, store: s, shape: s.view.shape(ctx), name: name, admit: validateUpdate}
	updated, created, err := s.Store.Update(warning.WithWarningRecorder(ctx, &u.warnings), name, u, validateCreate, u.validate, forceAllowCreate, options)
	if err := u.finish(ctx, err); err != nil {
		return nil, false, err
	}
	updated, err = s.result(ctx, updated)
	return updated, created, err
}

// Delete implements rest.GracefulDeleter.
func (s *Store[T]) Delete(ctx context.Context, name string, validate rest.ValidateObjectFunc, options *metav1.DeleteOptions) (runtime.Object, bool, error) {
	hook := func(ctx context.Context, store *genericregistry.Store, r strategy.DeleteRequest) (runtime.Object, bool, error) {
		return store.Delete(ctx, r.Name, r.Validate, r.Options)
	}
	return s.DeleteWith(ctx, hook, strategy.DeleteRequest{Name: name, Validate: validate, Options: options})
}

// DeleteWith deletes an object through a resource's Delete hook.
func (s *Store[T]) DeleteWith(
	ctx context.Context, hook func(context.Context, *genericregistry.Store, strategy.DeleteRequest) (runtime.Object, bool, error), r strategy.DeleteRequest,
) (runtime.Object, bool, error) {
	r.Validate = s.admitDeletion(r.Validate)
	obj, deleted, err := hook(ctx, s.Store, r)
	if err != nil {
		return nil, false, err
	}
	obj, err = s.result(ctx, obj)
	return obj, deleted, err
}

// DeleteCollection implements rest.CollectionDeleter. It deletes and returns what List returns.
func (s *Store[T]) DeleteCollection(
	ctx context.Context, validate rest.ValidateObjectFunc, options *metav1.DeleteOptions, listOptions *metainternalversion.ListOptions,
) (runtime.Object, error) {
	return s.Store.DeleteCollection(ctx, s.admitDeletion(validate), options, listOptions)
}

// result returns the response to a successful write.
func (s *Store[T]) result(ctx context.Context, obj runtime.Object) (runtime.Object, error) {
	written, ok := obj.(T)
	if !ok {
		return obj, nil // a Status
	}
	seen, visible, err := s.view.Apply(ctx, written)
	if err != nil {
		return nil, err
	}
	if !visible {
		warning.AddWarning(ctx, "", "the request succeeded, and the object is now hidden from you")
		return identityOf(written), nil
	}
	return seen, nil
}
