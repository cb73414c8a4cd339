// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package handlers serves the methods of a resource's Handlers type as actions, streams and computed resources. Authors use
// [Query], [Change], [Store], [Codec] and [IsDryRun]; generated code calls the constructors.
//
// This package is meant for import by other modules.
package handlers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"runtime/debug"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/operation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Object is a pointer to the Go type of a kind.
type Object interface {
	runtime.Object
	metav1.Object
}

// Pointer is an Object that points to Item.
type Pointer[Item any] interface {
	*Item
	Object
}

// ViewFunc returns obj as the request's user may see it, and false if it is hidden. It does not modify obj.
type ViewFunc[T Object] func(ctx context.Context, obj T) (T, bool, error)

// apply calls view, which may be nil.
func (view ViewFunc[T]) apply(ctx context.Context, obj T) (T, bool, error) {
	if view == nil {
		return obj, true, nil
	}
	return view(ctx, obj)
}

// Parent describes the resource that an action or a stream belongs to.
type Parent[T Object] struct {
	// Scheme contains the request types, with their validations.
	Scheme *runtime.Scheme
	// Resource is the served group, the hub version and the plural name.
	Resource schema.GroupVersionResource
	// Getter reads complete objects.
	Getter rest.Getter
	// View is optional. The subresources of a hidden object do not exist.
	View ViewFunc[T]
	// Authorizer decides who may upgrade the connection of a stream. Without it, nobody may.
	Authorizer authorizer.Authorizer
}

// get returns the object as the request's user sees it, so that a method cannot reveal a hidden field by accident.
func (p Parent[T]) get(ctx context.Context, name string) (T, error) {
	var none T
	obj, err := p.Getter.Get(ctx, name, &metav1.GetOptions{})
	if err != nil {
		return none, err
	}
	seen, visible, err := p.View.apply(ctx, obj.(T))
	if err == nil && !visible {
		err = apierrors.NewNotFound(p.Resource.GroupResource(), name)
	}
	return seen, err
}

// validate applies the validation tags of the request's version and of the hub to a request body or to query options.
func (p Parent[T]) validate(ctx context.Context, name string, input runtime.Object) error {
	// Generated validation rejects a subresource that its type does not declare, and input is not the parent's type.
	ctx = request.WithRequestInfo(ctx, &request.RequestInfo{APIGroup: p.Resource.Group, APIVersion: p.requestVersion(ctx)})
	rules := strategy.NewGeneratedValidation(p.Scheme, p.Resource.Version)
	errs := rules.ValidateDeclaratively(ctx, input, nil, nil, operation.Create, rest.DeclarativeValidationConfig{})
	if len(errs) == 0 {
		return nil
	}
	kind := schema.GroupKind{Group: p.Resource.Group, Kind: reflect.TypeOf(input).Elem().Name()}
	return apierrors.NewInvalid(kind, name, strategy.TruncateErrors(errs))
}

func (p Parent[T]) requestVersion(ctx context.Context) string {
	if info, ok := request.RequestInfoFrom(ctx); ok {
		return info.APIVersion
	}
	return p.Resource.Version
}

// call runs an author's method. It turns an error or a panic into a Status for the client.
func call[R any](ctx context.Context, method func() (R, error)) (result R, err error) {
	defer func() {
		if reason := recover(); reason != nil {
			klog.FromContext(ctx).Error(nil, "Handler panicked", "path", requestPath(ctx), "panic", fmt.Sprint(reason), "stack", string(debug.Stack()))
			err = apierrors.NewInternalError(errors.New("the handler panicked; see the server's log"))
		}
	}()
	result, err = method()
	var status apierrors.APIStatus
	switch {
	case err == nil:
		return result, nil
	case errors.Is(err, ErrConflict):
		return result, failure(http.StatusConflict, metav1.StatusReasonConflict, err.Error())
	case errors.Is(err, ErrExpired):
		return result, apierrors.NewResourceExpired(err.Error())
	case errors.As(err, &status): // k8s.io/apiserver does not unwrap errors
		return result, &apierrors.StatusError{ErrStatus: status.Status()}
	case ctx.Err() == nil && isUnavailable(err):
		klog.FromContext(ctx).Error(err, "Handler's backend is unavailable", "path", requestPath(ctx))
		return result, apierrors.NewServiceUnavailable(ErrUnavailable.Error() + "; see the server's log")
	case errors.Is(err, context.DeadlineExceeded), ctx.Err() != nil:
		// The error of an interrupted connection attempt also names the backend.
		klog.FromContext(ctx).V(2).Info("Handler was interrupted", "path", requestPath(ctx), "err", err)
		return result, apierrors.NewTimeoutError(cmp.Or(ctx.Err(), context.DeadlineExceeded).Error(), 0)
	}
	klog.FromContext(ctx).Error(err, "Handler failed", "path", requestPath(ctx))
	return result, apierrors.NewInternalError(err)
}

func failure(code int32, reason metav1.StatusReason, message string) error {
	status := metav1.Status{Status: metav1.StatusFailure, Code: code, Reason: reason, Message: message}
	return &apierrors.StatusError{ErrStatus: status}
}

func requestPath(ctx context.Context) string {
	if info, ok := request.RequestInfoFrom(ctx); ok {
		return info.Path
	}
	return ""
}

func newObject[T runtime.Object]() T {
	return reflect.New(reflect.TypeFor[T]().Elem()).Interface().(T)
}
