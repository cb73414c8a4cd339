// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/internal/kube/storagetraits"
)

// WithNameTrigger makes the name the trigger of a watch cache, for the kinds with the trait IndexWatchesByName. The cache has one
// trigger. It gives a watch that selects on the trigger buffers of 10 events, and any other watch up to 1,000.
func WithNameTrigger(decorate generic.StorageDecorator) generic.StorageDecorator {
	triggered := Wrap(decorate, func(s storage.Interface) storage.Interface { return nameTriggerStorage{s} })
	return storageargs.Decorator(func(args storageargs.Args) (storage.Interface, factory.DestroyFunc, error) {
		if !storagetraits.Of(args.New()).IndexWatchesByName {
			return args.Open(decorate)
		}
		args.Triggers = storage.IndexerFuncs{metav1.ObjectNameField: nameOf}
		return args.Open(triggered)
	})
}

func nameOf(object runtime.Object) string {
	name, _ := meta.NewAccessor().Name(object) // cannot fail: every stored object has metadata
	return name
}

type nameTriggerStorage struct{ storage.Interface }

// Watch implements storage.Interface. The watch cache uses a trigger only if the predicate lists its field.
func (s nameTriggerStorage) Watch(ctx context.Context, key string, opts storage.ListOptions) (watch.Interface, error) {
	opts.Predicate.IndexFields = []string{metav1.ObjectNameField}
	return s.Interface.Watch(ctx, key, opts)
}
