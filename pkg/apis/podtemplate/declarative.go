// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podtemplate

import (
	"context"
	"reflect"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	upstream "k8s.io/kubernetes/pkg/apis/core/v1"

	"github.com/pinnace-io/pinnace/internal/kube/deepequal"
)

// ValidateDeclaratively runs upstream's declarative validation of a pod template. Each error is marked with its
// stability level, and the caller drops those that are not enforced. old is nil on create.
//
// It wraps Validate_PodTemplateSpec in pkg/apis/core/v1 of k8s.io/kubernetes.
func ValidateDeclaratively(ctx context.Context, op operation.Operation, path *field.Path, t, old *corev1.PodTemplateSpec) field.ErrorList {
	if old != nil {
		old = sharingUnchanged(old, t)
	}
	return upstream.Validate_PodTemplateSpec(ctx, op, path, t, old)
}

// sharingUnchanged returns a copy of old whose unchanged lists are those of t. Upstream compares the templates to skip what has
// not changed, which is slow unless they share memory.
func sharingUnchanged(old, t *corev1.PodTemplateSpec) *corev1.PodTemplateSpec {
	shared := *old
	from, to := reflect.ValueOf(&t.Spec).Elem(), reflect.ValueOf(&shared.Spec).Elem()
	for i := range from.NumField() {
		if deepequal.Identical(from.Field(i), to.Field(i)) {
			to.Field(i).Set(from.Field(i))
		}
	}
	return &shared
}
