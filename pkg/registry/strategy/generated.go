// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
)

// GeneratedValidation is DeclarativeValidation for the output of registry-gen --all. k8s.io/apiserver applies only the rules of the
// request's version. This type also applies those of the hub version, so that they hold for every stored object.
type GeneratedValidation struct {
	DeclarativeValidation
	hub string
}

// NewGeneratedValidation returns a GeneratedValidation that runs the validation functions registered in scheme.
func NewGeneratedValidation(scheme *runtime.Scheme, hubVersion string) GeneratedValidation {
	return GeneratedValidation{NewDeclarativeValidation(scheme), hubVersion}
}

// ValidateDeclaratively implements rest.DeclarativeValidationStrategy. The request's version goes first, because its errors name
// the fields that the client sent.
func (v GeneratedValidation) ValidateDeclaratively(
	ctx context.Context, object, old runtime.Object, errs field.ErrorList, kind operation.Type, config rest.DeclarativeValidationConfig,
) field.ErrorList {
	// The generated rules skip metadata and other imported types, so they must not replace any hand-written error.
	for _, err := range errs {
		err.CoveredByDeclarative = false
	}
	errs = v.validateVersion(ctx, object, old, errs, kind, config)
	info, ok := request.RequestInfoFrom(ctx)
	if len(errs) > 0 || !ok || info.APIVersion == v.hub {
		return errs
	}
	hubInfo := *info
	hubInfo.APIVersion = v.hub
	return v.validateVersion(request.WithRequestInfo(ctx, &hubInfo), object, old, nil, kind, config)
}

// validateVersion applies the rules of the version in ctx. The empty status of a new object counts as absent, as in a custom
// resource, because the client cannot set it.
func (v GeneratedValidation) validateVersion(
	ctx context.Context, object, old runtime.Object, errs field.ErrorList, kind operation.Type, config rest.DeclarativeValidationConfig,
) field.ErrorList {
	errs = v.DeclarativeValidation.ValidateDeclaratively(ctx, object, old, errs, kind, config)
	if status := structField(object, "Status"); kind != operation.Create || !status.IsValid() || !status.IsZero() {
		return errs
	}
	return slices.DeleteFunc(errs, func(err *field.Error) bool { return !err.FromImperative && strings.HasPrefix(err.Field+".", "status.") })
}
