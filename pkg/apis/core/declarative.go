// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package core

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/api/safe"
	"k8s.io/apimachinery/pkg/api/validate"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/pkg/apis/objectmeta"
)

// RegisterValidations registers the group's declarative validation.
func RegisterValidations(scheme *runtime.Scheme) error {
	objectmeta.RegisterDeclarativeValidation[corev1.Namespace](scheme, "/finalize", "/status")
	objectmeta.RegisterDeclarativeValidation[corev1.Event](scheme)
	objectmeta.RegisterDeclarativeValidation[corev1.ConfigMap](scheme)
	scheme.AddValidationFunc(&corev1.Secret{}, func(ctx context.Context, op operation.Operation, obj, old any) field.ErrorList {
		return validateSecretDeclaratively(ctx, op, obj.(*corev1.Secret), safe.Cast[*corev1.Secret](old))
	})
	return nil
}

// validateSecretDeclaratively validates the metadata and checks that the type has not changed. The old argument is nil on create.
func validateSecretDeclaratively(ctx context.Context, op operation.Operation, secret, old *corev1.Secret) field.ErrorList {
	metadata := field.NewPath("metadata")
	if old == nil {
		return metavalidation.Validate_ObjectMeta(ctx, op, metadata, &secret.ObjectMeta, nil)
	}
	var errs field.ErrorList
	if !equality.Semantic.DeepEqual(&secret.ObjectMeta, &old.ObjectMeta) {
		errs = metavalidation.Validate_ObjectMeta(ctx, op, metadata, &secret.ObjectMeta, &old.ObjectMeta)
	}
	if secret.Type != old.Type {
		errs = append(errs, validate.Immutable(ctx, op, field.NewPath("type"), &secret.Type, &old.Type).MarkAlpha().MarkShortCircuit()...)
	}
	return errs
}
