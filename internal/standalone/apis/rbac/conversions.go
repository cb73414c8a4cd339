// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac

import (
	"errors"

	rbacv1 "k8s.io/api/rbac/v1"
	rbacv1alpha1 "k8s.io/api/rbac/v1alpha1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
)

const allAuthenticated = "system:authenticated"

// RegisterConversions registers v1alpha1 under the served group name.
func RegisterConversions(scheme *runtime.Scheme, gv schema.GroupVersion) error {
	old := schema.GroupVersion{Group: gv.Group, Version: "v1alpha1"}
	return errors.Join(
		builtin.RegisterOldVersion(scheme, old, func(old *rbacv1alpha1.Role, role *rbacv1.Role) {
			role.ObjectMeta, role.Rules = old.ObjectMeta, rulesFromV1alpha1(old.Rules)
		}),
		builtin.RegisterOldVersion(scheme, old, func(old *rbacv1alpha1.ClusterRole, role *rbacv1.ClusterRole) {
			role.ObjectMeta, role.Rules = old.ObjectMeta, rulesFromV1alpha1(old.Rules)
			role.AggregationRule = (*rbacv1.AggregationRule)(old.AggregationRule)
		}),
		builtin.RegisterOldVersion(scheme, old, func(old *rbacv1alpha1.RoleBinding, binding *rbacv1.RoleBinding) {
			binding.ObjectMeta, binding.Subjects, binding.RoleRef = old.ObjectMeta, subjectsFromV1alpha1(old.Subjects), rbacv1.RoleRef(old.RoleRef)
			SetDefaults_RoleBinding(binding)
		}),
		builtin.RegisterOldVersion(scheme, old, func(old *rbacv1alpha1.ClusterRoleBinding, binding *rbacv1.ClusterRoleBinding) {
			binding.ObjectMeta, binding.Subjects, binding.RoleRef = old.ObjectMeta, subjectsFromV1alpha1(old.Subjects), rbacv1.RoleRef(old.RoleRef)
			SetDefaults_ClusterRoleBinding(binding)
		}),
	)
}

func rulesFromV1alpha1(old []rbacv1alpha1.PolicyRule) []rbacv1.PolicyRule {
	if old == nil {
		return nil
	}
	rules := make([]rbacv1.PolicyRule, 0, len(old))
	for _, rule := range old {
		rules = append(rules, rbacv1.PolicyRule(rule))
	}
	return rules
}

// subjectsFromV1alpha1 converts subjects, which have an apiVersion in v1alpha1 and an apiGroup in v1. The apiVersion
// of a known kind is ignored, and the user "*" becomes the group system:authenticated.
//
// It matches Convert_v1alpha1_Subject_To_rbac_Subject in pkg/apis/rbac/v1alpha1 of k8s.io/kubernetes.
func subjectsFromV1alpha1(old []rbacv1alpha1.Subject) []rbacv1.Subject {
	if old == nil {
		return nil
	}
	subjects := make([]rbacv1.Subject, 0, len(old))
	for _, from := range old {
		subject := rbacv1.Subject{Kind: from.Kind, Name: from.Name, Namespace: from.Namespace}
		switch from.Kind {
		case rbacv1.ServiceAccountKind:
		case rbacv1.UserKind, rbacv1.GroupKind:
			subject.APIGroup = rbacv1.GroupName
		default:
			if gv, err := schema.ParseGroupVersion(from.APIVersion); err == nil {
				subject.APIGroup = gv.Group
			}
		}
		if from.Kind == rbacv1.UserKind && from.Name == "*" {
			subject.Kind, subject.Name = rbacv1.GroupKind, allAuthenticated
		}
		subjects = append(subjects, subject)
	}
	return subjects
}
