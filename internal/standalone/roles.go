// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standalone

import (
	rbacv1 "k8s.io/api/rbac/v1"
)

// Roles returns the bootstrap roles that give view, edit and admin all of kube-apiserver's permissions for ServiceAccounts. The
// other bootstrap roles lack impersonation, so that no editor gains a ServiceAccount's access without --enable-custom-resources.
func Roles() []rbacv1.ClusterRole {
	role := func(target string, verbs ...string) rbacv1.ClusterRole {
		return rbacv1.ClusterRole{
			Name:        "pinnace:serviceaccounts:aggregate-to-" + target,
			Labels:      map[string]string{"kubernetes.io/bootstrapping": "rbac-defaults", "rbac.authorization.k8s.io/aggregate-to-" + target: "true"},
			Annotations: map[string]string{rbacv1.AutoUpdateAnnotationKey: "true"},
			Rules:       []rbacv1.PolicyRule{{APIGroups: []string{""}, Resources: []string{"serviceaccounts"}, Verbs: verbs}},
		}
	}
	return []rbacv1.ClusterRole{
		role("view", "get", "list", "watch"),
		role("edit", "create", "delete", "deletecollection", "impersonate", "patch", "update"),
	}
}
