// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package core

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/api/safe"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
	"github.com/pinnace-io/pinnace/internal/standalone/apis/validation"
)

// RegisterValidations registers the group's declarative validation.
func RegisterValidations(scheme *runtime.Scheme) error {
	builtin.RegisterDeclarativeValidation[corev1.Namespace](scheme, "/finalize", "/status")
	builtin.RegisterDeclarativeValidation[corev1.Event](scheme)
	builtin.RegisterDeclarativeValidation[corev1.ConfigMap](scheme)
	builtin.RegisterDeclarativeValidation[corev1.ServiceAccount](scheme)
	secret := func(ctx context.Context, op operation.Operation, obj, old any) field.ErrorList {
		return validation.DeclarativeSecret(ctx, op, nil, obj.(*corev1.Secret), safe.Cast[*corev1.Secret](old))
	}
	scheme.AddValidationFunc(&corev1.Secret{}, secret)
	return nil
}
