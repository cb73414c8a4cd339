// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package strategytest supports the tests that compare strategies and validation with kube-apiserver's.
package strategytest

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/storage/names"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy is a strategy that can be passed to both rest.BeforeCreate and rest.BeforeUpdate.
type Strategy interface {
	rest.RESTCreateStrategy
	rest.RESTUpdateStrategy
}

// Adapt wraps a typed strategy in the same way as generated storage does. The result uses the declarative validation that is
// registered in scheme.
func Adapt[T strategy.Object](scheme *runtime.Scheme, namespaced bool, typed strategy.Interface[T]) Strategy {
	return adapter[T]{rest.DeclarativeValidation{Scheme: scheme}, names.SimpleNameGenerator, namespaced, typed}
}

type adapter[T strategy.Object] struct {
	rest.DeclarativeValidation
	names.NameGenerator
	namespaced bool
	typed      strategy.Interface[T]
}

func (a adapter[T]) NamespaceScoped() bool { return a.namespaced }

func (a adapter[T]) Canonicalize(obj runtime.Object) { a.typed.Canonicalize(obj.(T)) }

func (a adapter[T]) PrepareForCreate(ctx context.Context, obj runtime.Object) {
	a.typed.PrepareForCreate(ctx, obj.(T))
}

func (a adapter[T]) Validate(ctx context.Context, obj runtime.Object) field.ErrorList {
	return a.typed.Validate(ctx, obj.(T))
}

func (a adapter[T]) WarningsOnCreate(ctx context.Context, obj runtime.Object) []string {
	return a.typed.WarningsOnCreate(ctx, obj.(T))
}

func (a adapter[T]) PrepareForUpdate(ctx context.Context, obj, old runtime.Object) {
	a.typed.PrepareForUpdate(ctx, obj.(T), old.(T))
}

func (a adapter[T]) ValidateUpdate(ctx context.Context, obj, old runtime.Object) field.ErrorList {
	return a.typed.ValidateUpdate(ctx, obj.(T), old.(T))
}

func (a adapter[T]) WarningsOnUpdate(ctx context.Context, obj, old runtime.Object) []string {
	return a.typed.WarningsOnUpdate(ctx, obj.(T), old.(T))
}

func (a adapter[T]) AllowCreateOnUpdate(ctx context.Context) bool {
	return a.typed.AllowCreateOnUpdate(ctx)
}

func (a adapter[T]) AllowUnconditionalUpdate(ctx context.Context) bool {
	return a.typed.AllowUnconditionalUpdate(ctx)
}

// TruncateMaps leaves at most one key in every map reachable from v, because upstream reports a map's errors in random order.
func TruncateMaps(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			TruncateMaps(v.Elem())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				TruncateMaps(v.Field(i))
			}
		}
	case reflect.Slice:
		for i := range v.Len() {
			TruncateMaps(v.Index(i))
		}
	case reflect.Map:
		keys := v.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) })
		for i := 1; i < len(keys); i++ {
			v.SetMapIndex(keys[i], reflect.Value{})
		}
	}
}

// SeenErrors is a set of upstream's error messages. It lets a test check that its random input triggers every rule.
type SeenErrors map[string]bool

// Add records the messages of errs.
func (s SeenErrors) Add(errs field.ErrorList) {
	for _, err := range errs {
		s[err.Error()] = true
	}
}

// Require fails the test for each fragment that no recorded message contains.
func (s SeenErrors) Require(t testing.TB, fragments ...string) {
	t.Helper()
	messages := slices.Collect(maps.Keys(s))
	for _, fragment := range fragments {
		if !slices.ContainsFunc(messages, func(message string) bool { return strings.Contains(message, fragment) }) {
			t.Errorf("no random input made upstream return %q", fragment)
		}
	}
}
