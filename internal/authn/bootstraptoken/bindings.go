// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package bootstraptoken

import (
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	bootstrapapi "k8s.io/cluster-bootstrap/token/api"
)

// NodeGroup is the group of the tokens that are meant for kubelets. "kubeadm token create" uses it by default.
const NodeGroup = "system:bootstrappers:kubeadm:default-node-token"

// NodeBindings returns the bindings that kubeadm creates for TLS bootstrapping. Nodes also get the role that creates CSRs, because
// there is no Node authorizer. The other two roles have an effect only through a signer's approval rules.
func NodeBindings() []rbacv1.ClusterRoleBinding {
	const approval = "system:certificates.k8s.io:certificatesigningrequests:"
	return []rbacv1.ClusterRoleBinding{
		binding("pinnace:kubelet-bootstrap", "system:node-bootstrapper", bootstrapapi.BootstrapDefaultGroup, user.NodesGroup),
		binding("pinnace:node-autoapprove-bootstrap", approval+"nodeclient", NodeGroup),
		binding("pinnace:node-autoapprove-certificate-rotation", approval+"selfnodeclient", user.NodesGroup),
	}
}

func binding(name, role string, groups ...string) rbacv1.ClusterRoleBinding {
	result := rbacv1.ClusterRoleBinding{
		Name:        name,
		Labels:      map[string]string{"kubernetes.io/bootstrapping": "rbac-defaults"},
		Annotations: map[string]string{rbacv1.AutoUpdateAnnotationKey: "true"},
		RoleRef:     rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role},
	}
	for _, group := range groups {
		result.Subjects = append(result.Subjects, rbacv1.Subject{APIGroup: rbacv1.GroupName, Kind: rbacv1.GroupKind, Name: group})
	}
	return result
}
