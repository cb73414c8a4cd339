// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package strategy

import (
	"context"

	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/kube/privileged"
)

// DeclarativeValidation wraps rest.DeclarativeValidation and keeps at most MaxErrors validation errors. Generated
// strategies embed it.
type DeclarativeValidation struct{ rest.DeclarativeValidation }

// NewDeclarativeValidation returns a DeclarativeValidation that runs the validation functions registered in scheme.
func NewDeclarativeValidation(scheme *runtime.Scheme) DeclarativeValidation {
	return DeclarativeValidation{rest.DeclarativeValidation{Scheme: scheme}}
}

// ValidateDeclaratively implements rest.DeclarativeValidationStrategy. The MaxErrors limit is applied here because errs also
// includes metadata errors, which a strategy's own Validate method never sees. So is --allow-privileged, for a strategy that
// calls the pod validation of k8s.io/kubernetes itself.
func (v DeclarativeValidation) ValidateDeclaratively(
	ctx context.Context, object, old runtime.Object, errs field.ErrorList, kind operation.Type, config rest.DeclarativeValidationConfig,
) field.ErrorList {
	// The object is invalid. Declarative validation would report the dropped errors again, and log each as a mismatch.
	if len(errs) >= MaxErrors {
		return TruncateErrors(errs)
	}
	return TruncateErrors(v.DeclarativeValidation.ValidateDeclaratively(ctx, object, old, privileged.Filter(ctx, errs), kind, config))
}
