// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package builtin

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/operation"
	"k8s.io/apimachinery/pkg/api/safe"
	"k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// ValidateMetadata validates the metadata of a new object. The name argument is the function that validates metadata.name. Validate
// matches ValidateObjectMeta in pkg/apis/core/validation of k8s.io/kubernetes.
func ValidateMetadata(meta *metav1.ObjectMeta, namespaced bool, name validation.ValidateNameFunc, path *field.Path) field.ErrorList {
	errs := validation.ValidateObjectMeta(meta, namespaced, name, path)
	return append(errs, validateFinalizers(meta.Finalizers, path.Child("finalizers"))...)
}

// ValidateMetadataUpdate validates a metadata update. It matches ValidateObjectMetaUpdate in pkg/apis/core/validation of
// k8s.io/kubernetes.
func ValidateMetadataUpdate(newMeta, oldMeta *metav1.ObjectMeta, path *field.Path) field.ErrorList {
	errs := validation.ValidateObjectMetaUpdate(newMeta, oldMeta, path)
	return append(errs, validateFinalizers(newMeta.Finalizers, path.Child("finalizers"))...)
}

func validateFinalizers(finalizers []string, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	for i, name := range finalizers {
		if !strings.Contains(name, "/") && !standardFinalizer(name) {
			errs = append(errs, field.Invalid(path.Index(i), name, "name is neither a standard finalizer name nor is it fully qualified"))
		}
	}
	return errs
}

func standardFinalizer(name string) bool {
	switch name {
	case string(corev1.FinalizerKubernetes), metav1.FinalizerOrphanDependents, metav1.FinalizerDeleteDependents:
		return true
	}
	return false
}

// Object is a type constraint for an API object of type *T.
type Object[T any] interface {
	*T
	runtime.Object
	metav1.ObjectMetaAccessor
}

// RegisterDeclarativeValidation registers declarative validation for a kind that has rules only for its metadata. The
// rules are alpha: k8s.io/apiserver compares their errors with the hand-written ones and counts mismatches, but does
// not enforce them. subresources lists the paths besides the main endpoint that validate objects, such as "/status".
//
// It matches pkg/apis/<group>/v1/zz_generated.validations.go in k8s.io/kubernetes.
func RegisterDeclarativeValidation[T any, O Object[T]](scheme *runtime.Scheme, subresources ...string) {
	scheme.AddValidationFunc(O(new(T)), func(ctx context.Context, op operation.Operation, obj, old any) field.ErrorList {
		if path := op.Request.SubresourcePath(); path != "/" && !slices.Contains(subresources, path) {
			return field.ErrorList{field.InternalError(nil, fmt.Errorf("no validation found for %T, subresource: %v", obj, path))}
		}
		meta := func(obj O) *metav1.ObjectMeta { return obj.GetObjectMeta().(*metav1.ObjectMeta) }
		oldMeta := safe.Field(safe.Cast[*T](old), func(old *T) *metav1.ObjectMeta { return meta(old) })
		if op.Type == operation.Update && oldMeta != nil && equality.Semantic.DeepEqual(meta(obj.(O)), oldMeta) {
			return nil // unchanged metadata is not validated again
		}
		return metavalidation.Validate_ObjectMeta(ctx, op, field.NewPath("metadata"), meta(obj.(O)), oldMeta)
	})
}
