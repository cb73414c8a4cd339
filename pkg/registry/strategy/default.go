// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy

import (
	"context"

	"k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/registry/rest"
)

// Object is a pointer to an API type that embeds TypeMeta and ObjectMeta.
type Object interface {
	runtime.Object
	metav1.Object
}

// Interface is implemented by every strategy that embeds Base or Default.
type Interface[T Object] interface {
	PrepareForCreate(ctx context.Context, obj T)
	Validate(ctx context.Context, obj T) field.ErrorList
	WarningsOnCreate(ctx context.Context, obj T) []string
	PrepareForUpdate(ctx context.Context, obj, old T)
	ValidateUpdate(ctx context.Context, obj, old T) field.ErrorList
	WarningsOnUpdate(ctx context.Context, obj, old T) []string
	Canonicalize(obj T)
	AllowCreateOnUpdate(ctx context.Context) bool
	AllowUnconditionalUpdate(ctx context.Context) bool
	DeclarativeValidationConfig() rest.DeclarativeValidationConfig
}

// Default is used for kinds without a hand-written strategy. It extends Base with the name validation of custom resources.
type Default[T Object] struct{ Base[T] }

// Validate validates the metadata. The name must be a DNS subdomain.
func (Default[T]) Validate(_ context.Context, obj T) field.ErrorList {
	// Treat the resource as namespaced if the object has a namespace. This is safe because the store already checks the namespace
	// against the resource's scope. Default does not override ValidateUpdate, because the store validates metadata on update.
	namespaced := obj.GetNamespace() != ""
	return validation.ValidateObjectMetaAccessor(obj, namespaced, validation.NameIsDNSSubdomain, field.NewPath("metadata"))
}
