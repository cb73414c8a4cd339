// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package requestctx reads and sets what a request's context carries: whether it comes from the server's own controllers, and the
// values that the server and the registries pass down because the interfaces of k8s.io/apiserver have no parameters for them.
package requestctx

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
)

// Schemas has the schemas of the served kinds. It is set for updates of out-of-tree resources.
type Schemas struct{ managedfields.TypeConverter }

// ListOptions holds the typed query options of a computed resource, in the hub version.
type ListOptions struct{ runtime.Object }

// Selection returns an object as the client gets it, and false if the request does not select it.
type Selection func(runtime.Object) (runtime.Object, bool, error)

// SelectedWatch is implemented by a watch that has applied the Selection of its context.
type SelectedWatch interface{ AppliesSelection() }

// ListView offers a storage to apply a view to a list itself, before it decides what fits in memory.
type ListView struct {
	Selection Selection
	// Limit is the client's.
	Limit int64
	// Applied is set by a storage whose result is final.
	Applied bool
}

// CreationFilter hides objects from a list or watch by their creation time. It is an offer to a storage whose result cannot be
// filtered afterwards.
type CreationFilter struct {
	// Hides must not be called concurrently.
	Hides func(created time.Time) (bool, error)
	// Applied is set by a storage that calls Hides.
	Applied bool
}

// HostGates marks the write of a DaemonSet that runs in another cluster. That cluster alone judges the pod template, because its
// version, feature gates and Pod Security configuration can differ from this server's.
type HostGates struct{}

// HasHostGates reports whether ctx has that mark.
func HasHostGates(ctx context.Context) bool {
	_, found := From[HostGates](ctx)
	return found
}

// Value is one of the values that this package defines.
type Value interface {
	Schemas | ListOptions | Selection | *ListView | *CreationFilter | HostGates
}

type key[T Value] struct{}

// With returns a context that has value.
func With[T Value](ctx context.Context, value T) context.Context {
	return context.WithValue(ctx, key[T]{}, value)
}

// From returns the value of type T, and false if ctx has none.
func From[T Value](ctx context.Context) (T, bool) {
	value, ok := ctx.Value(key[T]{}).(T)
	return value, ok
}
