// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package apps

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/api/safe"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/pkg/apis/podtemplate"
)

// RegisterValidations registers the declarative validation of DaemonSets, their status, and ControllerRevisions. Declarative
// validation runs after the hand-written validation. Most of its rules are alpha, so they are not enforced: their errors are only
// compared with the hand-written ones.
//
// It matches pkg/apis/apps/v1/zz_generated.validations.go in k8s.io/kubernetes.
func RegisterValidations(scheme *runtime.Scheme) error {
	builtin.RegisterDeclarativeValidation[appsv1.ControllerRevision](scheme)
	scheme.AddValidationFunc(&appsv1.DaemonSet{}, func(ctx context.Context, op operation.Operation, obj, old any) field.ErrorList {
		switch op.Request.SubresourcePath() {
		case "/", "/status":
			return validateDaemonSetDeclaratively(ctx, op, obj.(*appsv1.DaemonSet), safe.Cast[*appsv1.DaemonSet](old))
		}
		// An unknown subresource is a bug in the server, not a client error.
		return field.ErrorList{field.InternalError(nil, fmt.Errorf("no validation found for %T, subresource: %v", obj, op.Request.SubresourcePath()))}
	})
	return nil
}

// validateDaemonSetDeclaratively validates the metadata and the pod template. Unlike upstream, it does not first check whether
// the DaemonSet has changed, because both validators already skip unchanged fields.
func validateDaemonSetDeclaratively(ctx context.Context, op operation.Operation, ds, old *appsv1.DaemonSet) field.ErrorList {
	oldMeta := safe.Field(old, func(ds *appsv1.DaemonSet) *metav1.ObjectMeta { return &ds.ObjectMeta })
	oldTemplate := safe.Field(old, func(ds *appsv1.DaemonSet) *corev1.PodTemplateSpec { return &ds.Spec.Template })

	errs := metav1validation.Validate_ObjectMeta(ctx, op, field.NewPath("metadata"), &ds.ObjectMeta, oldMeta)
	if requestctx.HasHostGates(ctx) {
		return errs
	}
	return append(errs, podtemplate.ValidateDeclaratively(ctx, op, field.NewPath("spec", "template"), &ds.Spec.Template, oldTemplate)...)
}
