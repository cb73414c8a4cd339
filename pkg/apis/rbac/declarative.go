// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac

import (
	"context"
	"fmt"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/operation"
	declarative "k8s.io/apimachinery/pkg/api/validate"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// RegisterValidations registers the group's declarative validation. It checks metadata, requires verbs in rules and
// names in subjects and roleRef, and makes roleRef immutable. It runs after the hand-written validation, and an error
// from a beta rule replaces the hand-written error with the same type, field and origin.
//
// It matches pkg/apis/rbac/v1/zz_generated.validations.go in k8s.io/kubernetes.
func RegisterValidations(scheme *runtime.Scheme) error {
	for _, kind := range []runtime.Object{&rbacv1.Role{}, &rbacv1.RoleBinding{}, &rbacv1.ClusterRole{}, &rbacv1.ClusterRoleBinding{}} {
		scheme.AddValidationFunc(kind, func(ctx context.Context, op operation.Operation, obj, old any) field.ErrorList {
			if path := op.Request.SubresourcePath(); path != "/" {
				return field.ErrorList{field.InternalError(nil, fmt.Errorf("no validation found for %T, subresource: %v", obj, path))}
			}
			return validateDeclaratively(ctx, op, partsOf(obj), partsOf(old))
		})
	}
	return nil
}

// parts holds the fields of an RBAC object that declarative validation checks. Each kind has only some of these fields.
type parts struct {
	meta     *metav1.ObjectMeta
	rules    []rbacv1.PolicyRule
	subjects []rbacv1.Subject
	role     *rbacv1.RoleRef
}

// partsOf returns the fields of obj that are validated. It returns empty fields for nil, which is the old object of a create.
func partsOf(obj any) parts {
	switch obj := obj.(type) {
	case *rbacv1.Role:
		return parts{meta: &obj.ObjectMeta, rules: obj.Rules}
	case *rbacv1.ClusterRole:
		return parts{meta: &obj.ObjectMeta, rules: obj.Rules}
	case *rbacv1.RoleBinding:
		return parts{meta: &obj.ObjectMeta, subjects: obj.Subjects, role: &obj.RoleRef}
	case *rbacv1.ClusterRoleBinding:
		return parts{meta: &obj.ObjectMeta, subjects: obj.Subjects, role: &obj.RoleRef}
	}
	return parts{}
}

// validateDeclaratively applies the declarative rules to obj. On update, it skips the fields that have not changed.
func validateDeclaratively(ctx context.Context, op operation.Operation, obj, old parts) field.ErrorList {
	changed := func(part, oldPart any) bool {
		return op.Type != operation.Update || !equality.Semantic.DeepEqual(part, oldPart)
	}
	var errs field.ErrorList
	if changed(obj.meta, old.meta) {
		errs = metav1validation.Validate_ObjectMeta(ctx, op, field.NewPath("metadata"), obj.meta, old.meta)
	}
	if changed(obj.rules, old.rules) {
		for i := range obj.rules {
			path := field.NewPath("rules").Index(i).Child("verbs")
			errs = append(errs, declarative.RequiredSlice(ctx, op, path, obj.rules[i].Verbs, nil).MarkBeta().MarkShortCircuit()...)
		}
	}
	if changed(obj.subjects, old.subjects) {
		for i := range obj.subjects {
			path := field.NewPath("subjects").Index(i).Child("name")
			errs = append(errs, declarative.RequiredValue(ctx, op, path, &obj.subjects[i].Name, nil).MarkBeta().MarkShortCircuit()...)
		}
	}
	if obj.role != nil && changed(obj.role, old.role) {
		errs = append(errs, validateRoleRefDeclaratively(ctx, op, obj.role, old.role)...)
	}
	return errs
}

// validateRoleRefDeclaratively validates roleRef. If an update changes roleRef, only the immutability error is returned.
func validateRoleRefDeclaratively(ctx context.Context, op operation.Operation, role, old *rbacv1.RoleRef) field.ErrorList {
	path := field.NewPath("roleRef")
	if errs := declarative.Immutable(ctx, op, path, role, old).MarkAlpha().MarkShortCircuit(); len(errs) > 0 {
		return errs
	}
	return declarative.RequiredValue(ctx, op, path.Child("name"), &role.Name, nil).MarkBeta().MarkShortCircuit()
}
