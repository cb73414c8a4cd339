// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy

import (
	"context"

	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/registry/rest"
)

// DeclaredRules runs declarative validation.
//
// Deprecated: Use DeclarativeValidation. Running registry-gen again updates generated code.
type DeclaredRules struct{ rest.DeclarativeValidation }

// NewDeclaredRules returns the declarative validation registered in scheme. The other arguments are ignored.
//
// Deprecated: Use NewDeclarativeValidation.
func NewDeclaredRules(scheme *runtime.Scheme, _ schema.GroupVersion, _ runtime.Object) DeclaredRules {
	return DeclaredRules(NewDeclarativeValidation(scheme))
}

// ValidateDeclaratively implements rest.DeclarativeValidationStrategy.
func (r DeclaredRules) ValidateDeclaratively(
	ctx context.Context, object, old runtime.Object, errs field.ErrorList, kind operation.Type, config rest.DeclarativeValidationConfig,
) field.ErrorList {
	return DeclarativeValidation(r).ValidateDeclaratively(ctx, object, old, errs, kind, config)
}

// Question provides defaults for the strategy of a review resource.
//
// Deprecated: Use ReviewBase.
type Question[T any] struct{ ReviewBase[T] }

// MostErrors is the maximum number of hand-written validation errors returned to a client.
//
// Deprecated: Use MaxErrors.
const MostErrors = MaxErrors

// Foremost returns the first MaxErrors of errs.
//
// Deprecated: Use TruncateErrors. Running registry-gen again updates generated code.
func Foremost(errs field.ErrorList) field.ErrorList { return TruncateErrors(errs) }
