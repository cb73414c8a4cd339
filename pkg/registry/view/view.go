// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package view hides objects and fields from some users. registry-gen generates the calls for a resource whose Handlers type has
// a View method.
//
// This package is meant for import by other modules.
package view

import (
	"context"
	"errors"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/kube/document"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// View decides what the user of a request sees of an object. T is a pointer to the hub type.
type View[T strategy.Object] struct {
	scheme *runtime.Scheme
	method func(context.Context, user.Info, T) T
}

// New returns a View. The method receives a copy of an object, and returns what the user may see, or nil to hide the object.
// The scheme converts T to its API versions.
func New[T strategy.Object](scheme *runtime.Scheme, method func(context.Context, user.Info, T) T) View[T] {
	return View[T]{scheme: scheme, method: method}
}

// Apply returns what the user in ctx may see of obj, which it does not modify. Whatever the method hides is also removed from
// managedFields and from kubectl's last-applied annotation.
func (v View[T]) Apply(ctx context.Context, obj T) (seen T, visible bool, err error) {
	if seesEverything(ctx) {
		return obj, true, nil
	}
	p, err := v.project(ctx, obj)
	if err != nil || !p.visible {
		return seen, false, err
	}
	return v.response(ctx, p), true, nil
}

// projection is an object together with the method's result for it.
type projection[T strategy.Object] struct {
	whole, seen T
	// visible is false if seen is nil. partial is true if seen is nil or differs from whole.
	visible, partial bool
}

// project returns what the user in ctx may see of obj.
func (v View[T]) project(ctx context.Context, obj T) (projection[T], error) {
	p, err := v.call(ctx, obj)
	if err != nil || !p.visible || document.OriginOf(p.seen) == nil {
		return p, err
	}
	return v.hideDocumentFields(ctx, p)
}

// call calls the method.
func (v View[T]) call(ctx context.Context, obj T) (p projection[T], err error) {
	u, ok := request.UserFrom(ctx)
	if !ok {
		return p, apierrors.NewInternalError(errors.New("a resource with a View cannot be accessed without a user"))
	}
	// Watches and deletecollection run in goroutines in which a panic would end the process. The response omits the reason,
	// which could quote the object.
	defer func() {
		if reason := recover(); reason != nil {
			klog.FromContext(ctx).Error(nil, "View panicked", "object", klog.KObj(obj), "reason", reason, "stack", string(debug.Stack()))
			p, err = projection[T]{}, apierrors.NewInternalError(errors.New("the resource's View failed; see the server's log"))
		}
	}()
	argument := clone(obj)
	seen := v.method(ctx, u, argument)
	if reflect.ValueOf(seen).IsNil() {
		return projection[T]{whole: obj, partial: true}, nil
	}
	if runtime.Object(seen) != runtime.Object(argument) {
		seen = clone(seen) // the method may have retained it
	}
	copyIdentity(seen, obj)
	// A new object lacks the document of a kind with a CRD schema, and so the fields that only the document has.
	partial := !reflect.DeepEqual(seen, obj) || document.OriginOf(seen) != document.OriginOf(obj)
	return projection[T]{whole: obj, seen: seen, visible: true, partial: partial}, nil
}

// response returns a visible object without the copies of hidden data that its metadata holds. It does not modify p.
func (v View[T]) response(ctx context.Context, p projection[T]) T {
	seen := clone(p.seen)
	if p.partial {
		seen.SetManagedFields(v.visibleManagedFields(p))
	}
	if applied, ok := lastApplied(seen); ok {
		applied, ok = v.visibleLastApplied(ctx, p, applied)
		setLastApplied(seen, applied, ok)
	}
	return seen
}

// seesEverything reports whether the user is this server, or a controller of the host cluster that must see all objects. A garbage
// collector would otherwise delete the dependents of a hidden owner, and a namespace would leave its hidden objects behind.
func seesEverything(ctx context.Context) bool {
	u, ok := request.UserFrom(ctx)
	if !ok {
		return false
	}
	switch u.GetName() {
	case user.APIServerUser:
		return requestctx.IsServerUser(u)
	case user.KubeControllerManager,
		"system:serviceaccount:kube-system:generic-garbage-collector",
		"system:serviceaccount:kube-system:namespace-controller",
		"system:serviceaccount:kube-system:resourcequota-controller",
		"system:serviceaccount:kube-system:storage-version-migrator-controller":
		// Any certificate can have such a name. With a custom group, its access may not be meant for a controller.
		isCustom := func(group string) bool { return group != "" && !strings.HasPrefix(group, "system:") }
		// The cluster around a standalone server does not manage its objects.
		return !slices.ContainsFunc(u.GetGroups(), isCustom) && u.GetExtra()[requestctx.PodLoginKey] == nil
	}
	return false
}

func clone[T strategy.Object](obj T) T { return obj.DeepCopyObject().(T) }

func empty[T strategy.Object]() T { return reflect.New(reflect.TypeFor[T]().Elem()).Interface().(T) }

// identityOf returns the object that stands in for one that has become hidden.
func identityOf[T strategy.Object](obj T) T {
	identity := empty[T]()
	copyIdentity(identity, obj)
	return identity
}

// copyIdentity copies the fields that clients need to address an object and to follow its changes.
func copyIdentity(to, from strategy.Object) {
	to.SetName(from.GetName())
	to.SetNamespace(from.GetNamespace())
	to.SetUID(from.GetUID())
	to.SetResourceVersion(from.GetResourceVersion())
}
