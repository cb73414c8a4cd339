// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac

import rbacv1 "k8s.io/api/rbac/v1"

// The defaults in this file match pkg/apis/rbac/v1/defaults.go in k8s.io/kubernetes.

// SetDefaults_RoleBinding defaults roleRef.apiGroup to rbac.authorization.k8s.io.
func SetDefaults_RoleBinding(binding *rbacv1.RoleBinding) {
	setRoleGroup(&binding.RoleRef.APIGroup)
}

// SetDefaults_ClusterRoleBinding defaults roleRef.apiGroup to rbac.authorization.k8s.io.
func SetDefaults_ClusterRoleBinding(binding *rbacv1.ClusterRoleBinding) {
	setRoleGroup(&binding.RoleRef.APIGroup)
}

// SetDefaults_Subject defaults the apiGroup of users and groups to rbac.authorization.k8s.io. Service accounts keep
// the empty name of the core group.
func SetDefaults_Subject(subject *rbacv1.Subject) {
	if subject.APIGroup == "" && (subject.Kind == rbacv1.UserKind || subject.Kind == rbacv1.GroupKind) {
		subject.APIGroup = rbacv1.GroupName
	}
}

func setRoleGroup(group *string) {
	if *group == "" {
		*group = rbacv1.GroupName
	}
}
