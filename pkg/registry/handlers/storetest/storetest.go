// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package storetest checks that an author's store follows the conventions of the Kubernetes API.
//
// This package is meant for import by other modules.
package storetest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/internal/kube/storageargs"
	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

const (
	// patience is how long a watch may take to deliver a change, and checkTimeout bounds each check.
	patience     = 15 * time.Second
	checkTimeout = 2 * time.Minute
	writers      = 8
	// colorLabel is the label that the selectors of the checks use.
	colorLabel = "storetest.pinnace.dev/color"
)

// Check writes about 300 copies of sample to store, and returns an error that explains each convention that the store
// breaks. It checks that each method returns whole objects after each kind of write, conflicts, paging, and that watches
// and informers miss no change during concurrent writes. It skips
// what needs a method that is nil, but always needs Create: for a kind without it, pass a function that only tests use.
//
// The sample needs a namespace if the kind has one; the copies also use that namespace with the suffix "-2". Use a test
// database, because the copies remain if Delete is nil or fails.
//
// Check also writes copies that have made-up values in all fields. The store may reject them, but must keep them if it
// accepts them. To choose the values, use CheckWith.
func Check[Item any, T handlers.Pointer[Item]](ctx context.Context, store handlers.Store[Item], sample T) error {
	return CheckWith(ctx, store, sample, nil)
}

// CheckWith is like Check, but makes up no values. It updates sample to the spec and status of changed, which should
// differ in every field that can change, and back.
func CheckWith[Item any, T handlers.Pointer[Item]](ctx context.Context, store handlers.Store[Item], sample, changed T) error {
	if store.Create == nil || sample == nil {
		return errors.New("the checks need a Create function and a sample")
	}
	config := handlers.StoreConfig{Scheme: runtime.NewScheme(), Namespaced: sample.GetNamespace() != ""}
	options, err := handlers.StoreOptions[Item, T](store, config).GetRESTOptions(schema.GroupResource{}, sample)
	if err != nil {
		return err
	}
	args := storageargs.Args{Config: options.StorageConfig, ResourcePrefix: options.ResourcePrefix}
	served, _, err := args.Open(options.Decorator)
	if err != nil {
		return err
	}
	var errs []error
	for _, check := range []struct {
		name string
		run  func(checker[Item, T], context.Context) error
	}{
		{"revision", checker[Item, T].checkRevision},
		{"objects", checker[Item, T].checkObjects},
		{"namespaces", checker[Item, T].checkNamespaces},
		{"conflicts", checker[Item, T].checkConflicts},
		{"conflicts", checker[Item, T].checkRaces},
		{"conflicts", checker[Item, T].checkDeleteRace},
		{"paging", checker[Item, T].checkPaging},
		{"paging", checker[Item, T].checkLimits},
		{"watch", checker[Item, T].checkWatchEnds},
		{"watch", checker[Item, T].checkWatch},
	} {
		c := checker[Item, T]{store, served, options.ResourcePrefix, sample, changed, "check-" + rand.String(8) + "-"}
		ctx, cancel := context.WithTimeout(ctx, checkTimeout)
		if err := check.run(c, ctx); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", check.name, err))
		}
		c.cleanUp(ctx)
		cancel()
	}
	return errors.Join(errs...)
}

// checker runs one check.
type checker[Item any, T handlers.Pointer[Item]] struct {
	store handlers.Store[Item]
	// served is the store as the server uses it, and root is the key of all its objects.
	served storage.Interface
	root   string
	// changed is nil if the checks make up values.
	sample, changed T
	// prefix starts the names of this check's objects.
	prefix string
}

func (c checker[Item, T]) object(name, color string) T {
	obj := recolor(c.sample, color)
	obj.SetName(c.prefix + name)
	obj.SetUID(uuid.NewUUID())
	obj.SetResourceVersion("")
	return obj
}

func recolor[T handlers.Object](obj T, color string) T {
	obj = obj.DeepCopyObject().(T)
	obj.SetLabels(labels.Merge(obj.GetLabels(), labels.Set{colorLabel: color}))
	return obj
}

// id returns "NAMESPACE/NAME" or "NAME".
func id(obj handlers.Object) string {
	return strings.TrimPrefix(obj.GetNamespace()+"/"+obj.GetName(), "/")
}

func (c checker[Item, T]) key(obj T) string { return c.root + "/" + id(obj) }

func (c checker[Item, T]) create(ctx context.Context, obj T) (T, error) {
	created := T(new(Item))
	return created, c.served.Create(ctx, c.key(obj), obj, created, 0)
}

func (c checker[Item, T]) get(ctx context.Context, obj T) (T, error) {
	stored := T(new(Item))
	return stored, c.served.Get(ctx, c.key(obj), storage.GetOptions{}, stored)
}

// update retries after a conflict, as a patch does.
func (c checker[Item, T]) update(ctx context.Context, obj T, change func(T) T) (T, error) {
	updated := T(new(Item))
	update := storage.SimpleUpdate(func(old runtime.Object) (runtime.Object, error) { return change(old.(T)), nil })
	return updated, c.served.GuaranteedUpdate(ctx, c.key(obj), updated, false, nil, update, nil)
}

func (c checker[Item, T]) delete(ctx context.Context, obj T) error {
	admit := storage.ValidateAllObjectFunc
	return c.served.Delete(ctx, c.key(obj), T(new(Item)), nil, admit, nil, storage.DeleteOptions{})
}

func selecting(selector labels.Selector) storage.ListOptions {
	p := storage.SelectionPredicate{
		Label: selector, Field: fields.Everything(), GetAttrs: storage.DefaultClusterScopedAttr,
	}
	return storage.ListOptions{Recursive: true, Predicate: p}
}

// list reads all pages, and returns this check's objects.
func (c checker[Item, T]) list(ctx context.Context, key string, options storage.ListOptions) ([]T, error) {
	var objects []T
	for {
		var page metainternalversion.List
		if err := c.served.GetList(ctx, key, options, &page); err != nil {
			return nil, err
		}
		for _, obj := range page.Items {
			if strings.HasPrefix(obj.(T).GetName(), c.prefix) {
				objects = append(objects, obj.(T))
			}
		}
		options.Predicate.Continue = page.Continue
		if page.Continue == "" {
			return objects, nil
		}
	}
}

// cleanUp ignores errors, which a check has already reported.
func (c checker[Item, T]) cleanUp(ctx context.Context) {
	objects, _ := c.list(ctx, c.root, selecting(labels.Everything()))
	for _, obj := range objects {
		_ = c.delete(ctx, obj)
	}
}

// concurrently runs write once for each writer, and returns the first error.
func concurrently(write func(writer int) error) error {
	var group sync.WaitGroup
	errs := make(chan error, writers)
	for writer := range writers {
		group.Go(func() {
			if err := write(writer); err != nil {
				errs <- err
			}
		})
	}
	group.Wait()
	close(errs)
	return <-errs
}

func isConflict(err error) bool {
	return errors.Is(err, handlers.ErrConflict) ||
		apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) || apierrors.IsNotFound(err)
}
