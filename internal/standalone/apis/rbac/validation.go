// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac

import (
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/validation"
)

// RegisterValidations registers the group's declarative validation.
func RegisterValidations(scheme *runtime.Scheme) error {
	return validation.RegisterDeclarativeRBAC(scheme)
}

// ValidateName validates the name of a role or binding. Any URL path segment is valid, such as "system:masters".
func ValidateName(name string, _ bool) []string {
	return content.IsPathSegmentName(name)
}

// ValidateRole validates a Role.
func ValidateRole(role *rbacv1.Role) field.ErrorList {
	return validation.Role.Create(role)
}

// ValidateRoleUpdate validates an update of a Role.
func ValidateRoleUpdate(role, old *rbacv1.Role) field.ErrorList {
	return validation.Role.Update(role, old)
}

// ValidateClusterRole validates a new ClusterRole.
func ValidateClusterRole(role *rbacv1.ClusterRole) field.ErrorList {
	return validation.ClusterRole.Create(role)
}

// ValidateClusterRoleUpdate validates an update of a ClusterRole. If the old role already has an invalid aggregation selector,
// invalid label values in the matchExpressions of the new selectors are not reported individually.
func ValidateClusterRoleUpdate(role, old *rbacv1.ClusterRole) field.ErrorList {
	return validation.ClusterRole.Update(role, old)
}

// ValidateRoleBinding validates a RoleBinding.
func ValidateRoleBinding(binding *rbacv1.RoleBinding) field.ErrorList {
	return validation.RoleBinding.Create(binding)
}

// ValidateRoleBindingUpdate validates an update of a RoleBinding.
func ValidateRoleBindingUpdate(binding, old *rbacv1.RoleBinding) field.ErrorList {
	return validation.RoleBinding.Update(binding, old)
}

// ValidateClusterRoleBinding validates a ClusterRoleBinding.
func ValidateClusterRoleBinding(binding *rbacv1.ClusterRoleBinding) field.ErrorList {
	return validation.ClusterRoleBinding.Create(binding)
}

// ValidateClusterRoleBindingUpdate validates an update of a ClusterRoleBinding.
func ValidateClusterRoleBindingUpdate(binding, old *rbacv1.ClusterRoleBinding) field.ErrorList {
	return validation.ClusterRoleBinding.Update(binding, old)
}
