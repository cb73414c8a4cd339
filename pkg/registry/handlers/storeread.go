// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/memory"
)

// adopt returns a copy of an object from the store, with the defaults that a read from etcd would add.
func (a *adapter[Item, T]) adopt(ctx context.Context, obj T) (T, error) {
	return call(ctx, func() (T, error) { return a.checkAndCopy(obj) }) // call logs the error
}

func (a *adapter[Item, T]) checkAndCopy(obj T) (T, error) {
	if obj == nil {
		return nil, errors.New("the store returned neither an object nor an error")
	}
	if version, err := strconv.ParseInt(obj.GetResourceVersion(), 10, 64); err != nil || version <= 0 {
		return nil, fmt.Errorf("the store returned the resourceVersion %q, which is not a positive integer", obj.GetResourceVersion())
	}
	// k8s.io/apiserver takes an object without a UID for a missing one, so an apply would overwrite it.
	if obj.GetUID() == "" && a.store.Update != nil {
		return nil, fmt.Errorf("the store returned %q without metadata.uid", obj.GetName())
	}
	if err := a.checkVersion(obj); err != nil {
		return nil, err
	}
	a.memory.ObserveStore(a.resource, memory.SizeOf(obj))
	obj = obj.DeepCopyObject().(T)
	a.config.Scheme.Default(obj)
	return obj, nil
}

// reader sorts, filters and checks the results of List and Get.
func (a *adapter[Item, T]) reader() *Computed[Item, T] {
	config := ComputedConfig[Item, T]{Namespaced: a.config.Namespaced, List: a.store.List}
	config.Get = func(ctx context.Context, namespace, name string) (T, error) { return a.store.Get(ctx, namespace, name) }
	return NewComputed(config)
}

// current returns the stored object, or nil.
func (a *adapter[Item, T]) current(ctx context.Context, key string) (T, error) {
	k, reader := a.parse(key), a.reader()
	if !k.isText() {
		return nil, nil
	}
	source := reader.list
	if a.store.Get != nil {
		source = reader.get
	}
	query := Query{Namespace: k.Namespace, Name: k.Name, Labels: labels.Everything(), Fields: fields.Everything()}
	objects, err := reader.compute(ctx, query, source)
	if len(objects) == 0 {
		return nil, err
	}
	return a.adopt(ctx, objects[0])
}

// revision returns the store's revision, or 0 if it has none. It fails if that is older than the client's minimum.
func (a *adapter[Item, T]) revision(ctx context.Context, minimum string) (int64, error) {
	wanted, err := parseRevision(minimum)
	if err != nil || a.store.Revision == nil {
		return 0, err
	}
	current, err := call(ctx, func() (int64, error) {
		current, err := a.store.Revision(ctx)
		if err == nil && current <= 0 {
			err = fmt.Errorf("the store returned the revision %d; it must be positive even before the first write", current)
		}
		return current, err
	})
	if err == nil && wanted > current {
		err = storage.NewTooLargeResourceVersionError(uint64(wanted), uint64(current), 1)
	}
	return current, err
}

func parseRevision(text string) (int64, error) {
	revision, err := strconv.ParseInt(text, 10, 64)
	if text != "" && (err != nil || revision < 0) {
		return 0, apierrors.NewBadRequest(fmt.Sprintf("invalid resource version %q", text))
	}
	return revision, nil
}

// Get implements storage.Interface.
func (a *adapter[Item, T]) Get(ctx context.Context, key string, opts storage.GetOptions, out runtime.Object) error {
	if opts.ResourceVersion != "" && opts.ResourceVersion != "0" {
		if _, err := a.revision(ctx, opts.ResourceVersion); err != nil {
			return err
		}
	}
	obj, err := a.current(ctx, key)
	switch {
	case err != nil:
		return err
	case obj != nil:
		return convert(a.config.Scheme, obj, out)
	case opts.IgnoreNotFound:
		return runtime.SetZeroValue(out)
	}
	return storage.NewKeyNotFoundError(key, 0)
}

func (a *adapter[Item, T]) query(key string, p storage.SelectionPredicate) Query {
	k := a.parse(key)
	q := Query{Namespace: k.Namespace, Name: k.Name, Labels: p.Label, Fields: p.Field}
	if a.converts() { // the selector names the fields of the hub version
		q.Fields = fields.Everything()
	}
	return q
}
