// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac

import (
	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/pinnace-io/pinnace/internal/kube/storagetraits"
)

// Role is a set of permissions in one namespace, which a RoleBinding can grant.
//
// +pinnace:resource=roles
// +pinnace:scope=Namespaced
// +pinnace:decodedVersion=v1beta1
type Role = rbacv1.Role

var _ = storagetraits.Declare[*Role](storagetraits.Traits{Essential: storagetraits.ByServer})

// RoleBinding grants a Role or ClusterRole to users, groups and service accounts within its namespace. roleRef is
// immutable, so that permission to edit the subjects does not allow granting a different role.
//
// +pinnace:resource=rolebindings
// +pinnace:scope=Namespaced
// +pinnace:decodedVersion=v1beta1
// +pinnace:columns
type RoleBinding = rbacv1.RoleBinding

var _ = storagetraits.Declare[*RoleBinding](storagetraits.Traits{Essential: storagetraits.ByServer})

// ClusterRole is a set of permissions that can be granted cluster-wide, or in one namespace by a RoleBinding. If it
// has an aggregationRule, a controller writes its rules.
//
// +pinnace:resource=clusterroles
// +pinnace:scope=Cluster
// +pinnace:decodedVersion=v1beta1
type ClusterRole = rbacv1.ClusterRole

var _ = storagetraits.Declare[*ClusterRole](storagetraits.Traits{Essential: storagetraits.ByServer})

// ClusterRoleBinding grants a ClusterRole to users, groups and service accounts cluster-wide. roleRef is immutable.
//
// +pinnace:resource=clusterrolebindings
// +pinnace:scope=Cluster
// +pinnace:decodedVersion=v1beta1
// +pinnace:columns
type ClusterRoleBinding = rbacv1.ClusterRoleBinding

var _ = storagetraits.Declare[*ClusterRoleBinding](storagetraits.Traits{Essential: storagetraits.ByServer})
