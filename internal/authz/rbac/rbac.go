// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac

import (
	rbacinformers "k8s.io/client-go/informers/rbac/v1"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac"
)

// Authorizer implements authorizer.Authorizer and authorizer.RuleResolver.
type Authorizer = rbac.RBACAuthorizer

// New returns an authorizer that reads roles and bindings from informers, which the caller must start. Until they have synced, it may
// deny requests that the roles allow.
func New(informers rbacinformers.Interface) *Authorizer {
	return rbac.New(
		&rbac.RoleGetter{Lister: informers.Roles().Lister()},
		&rbac.RoleBindingLister{Lister: informers.RoleBindings().Lister()},
		&rbac.ClusterRoleGetter{Lister: informers.ClusterRoles().Lister()},
		&rbac.ClusterRoleBindingLister{Lister: informers.ClusterRoleBindings().Lister()},
	)
}
