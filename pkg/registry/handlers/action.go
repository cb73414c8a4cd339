// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"context"
	"fmt"
	"reflect"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/util/dryrun"
	"k8s.io/apiserver/pkg/warning"
)

type dryRunKey struct{}

// IsDryRun reports whether an action must not change anything. It can be true only for an action declared with dryRun=true.
func IsDryRun(ctx context.Context) bool { return ctx.Value(dryRunKey{}) != nil }

// ActionOptions holds the options of a +pinnace:action marker.
type ActionOptions struct {
	// DryRun makes a dry run call the method, which must then check IsDryRun.
	DryRun bool
}

// NewAction returns a subresource that calls method for each POST request.
func NewAction[T Object, Request, Response runtime.Object](
	parent Parent[T], method func(context.Context, T, Request) (Response, error), options ActionOptions,
) rest.Storage {
	return &action[T, Request, Response]{parent: parent, method: method, options: options}
}

type action[T Object, Request, Response runtime.Object] struct {
	parent  Parent[T]
	method  func(context.Context, T, Request) (Response, error)
	options ActionOptions
}

// New implements rest.Storage.
func (*action[T, Request, Response]) New() runtime.Object { return newObject[Request]() }

// Destroy implements rest.Storage. The parent owns the store.
func (*action[T, Request, Response]) Destroy() {}

// Create implements rest.NamedCreater. Mutating admission has already run.
func (a *action[T, Request, Response]) Create(
	ctx context.Context, name string, body runtime.Object, admit rest.ValidateObjectFunc, options *metav1.CreateOptions,
) (runtime.Object, error) {
	obj, err := a.parent.get(ctx, name)
	if err != nil {
		return nil, err
	}
	if metadata, ok := body.(metav1.Object); ok {
		if given := metadata.GetName(); given != "" && given != name {
			return nil, apierrors.NewBadRequest(fmt.Sprintf("the name in the request (%q) does not match the name in the URL (%q)", given, name))
		}
		metadata.SetName(name)
	}
	if err := a.parent.validate(ctx, name, body); err != nil {
		return nil, err
	}
	if admit != nil {
		if err := admit(ctx, body.DeepCopyObject()); err != nil {
			return nil, err
		}
	}
	if dryrun.IsDryRun(options.DryRun) {
		if !a.options.DryRun {
			warning.AddWarning(ctx, "", "dry run: the request is valid, but the action was not called, so the response does not show its result")
			if unchanged, ok := any(obj).(Response); ok {
				return unchanged, nil
			}
			return newObject[Response](), nil
		}
		ctx = context.WithValue(ctx, dryRunKey{}, true)
	}
	response, err := call(ctx, func() (Response, error) { return a.method(ctx, obj, body.(Request)) })
	if err != nil {
		return nil, err
	}
	return a.respond(ctx, response)
}

// respond returns a copy of response, because the encoder sets apiVersion and kind on an object that the author may share.
func (a *action[T, Request, Response]) respond(ctx context.Context, response Response) (runtime.Object, error) {
	if reflect.ValueOf(response).IsNil() {
		return newObject[Response](), nil
	}
	copied := response.DeepCopyObject()
	obj, ok := copied.(T)
	if !ok {
		return copied, nil
	}
	seen, visible, err := a.parent.View.apply(ctx, obj)
	if err == nil && !visible {
		return &metav1.Status{Status: metav1.StatusSuccess}, nil // the action succeeded, and hid the object from its user
	}
	return seen, err
}
