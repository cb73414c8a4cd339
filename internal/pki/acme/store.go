// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acme

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// Storage is the generated storage of a kind.
type Storage interface {
	rest.Storage
	rest.Getter
	rest.Lister
	rest.CreaterUpdater
	rest.GracefulDeleter
}

// These resource versions select the source of a read.
const (
	fromEtcd  = ""
	fromCache = "0"
)

// store gives typed access to a Storage, as the server's own user.
type store[T runtime.Object] struct{ storage Storage }

func (s store[T]) get(ctx context.Context, name string) (T, error) {
	return s.getAt(ctx, name, fromEtcd)
}

func (s store[T]) getAt(ctx context.Context, name, resourceVersion string) (T, error) {
	return get[T](ctx, s.storage, name, resourceVersion)
}

// get accepts any name that a client has sent.
func get[T runtime.Object](ctx context.Context, storage rest.Getter, name, resourceVersion string) (none T, _ error) {
	if len(validation.IsDNS1123Subdomain(name)) > 0 {
		return none, apierrors.NewNotFound(schema.GroupResource{}, name)
	}
	return typed[T](storage.Get(requestctx.WithServerUser(ctx), name, &metav1.GetOptions{ResourceVersion: resourceVersion}))
}

func (s store[T]) list(ctx context.Context, field, value string) (items []T, _ error) {
	options := &metainternalversion.ListOptions{FieldSelector: fields.OneTermEqualSelector(field, value)}
	list, err := s.storage.List(requestctx.WithServerUser(ctx), options)
	if err != nil {
		return nil, err
	}
	err = meta.EachListItem(list, func(item runtime.Object) error {
		items = append(items, item.(T))
		return nil
	})
	return items, err
}

func (s store[T]) create(ctx context.Context, object T) (T, error) {
	return typed[T](s.storage.Create(requestctx.WithServerUser(ctx), object, nil, &metav1.CreateOptions{}))
}

// update applies a change atomically. It can call change several times.
func (s store[T]) update(ctx context.Context, name string, change func(T) error) (T, error) {
	info := rest.DefaultUpdatedObjectInfo(nil, func(_ context.Context, _, stored runtime.Object) (runtime.Object, error) {
		object := stored.DeepCopyObject().(T)
		return object, change(object)
	})
	updated, _, err := s.storage.Update(requestctx.WithServerUser(ctx), name, info, nil, nil, false, &metav1.UpdateOptions{})
	return typed[T](updated, err)
}

func (s store[T]) delete(ctx context.Context, name string) error {
	_, _, err := s.storage.Delete(requestctx.WithServerUser(ctx), name, rest.ValidateAllObjectFunc, &metav1.DeleteOptions{})
	return err
}

func typed[T runtime.Object](object runtime.Object, err error) (none T, _ error) {
	if err != nil {
		return none, err
	}
	return object.(T), nil
}
