// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podtemplate

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	upstream "k8s.io/kubernetes/pkg/apis/core/v1"
)

// ValidateDeclaratively runs upstream's declarative validation of a pod template. Each error is marked with its
// stability level, and the caller drops those that are not enforced. old is nil on create.
//
// It wraps Validate_PodTemplateSpec in pkg/apis/core/v1 of k8s.io/kubernetes.
func ValidateDeclaratively(ctx context.Context, op operation.Operation, path *field.Path, t, old *corev1.PodTemplateSpec) field.ErrorList {
	if old != nil && op.Type == operation.Update && sameEncoding(t, old) {
		return nil // upstream also skips an unchanged template, but uses a slower comparison
	}
	return upstream.Validate_PodTemplateSpec(ctx, op, path, t, old)
}
