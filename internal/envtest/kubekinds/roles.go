// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac/bootstrappolicy"
)

// createNamespaceRoles creates the Roles of the system namespaces, such as the one that extension API servers bind.
func (k *kinds) createNamespaceRoles(ctx context.Context) error {
	for _, namespace := range []string{metav1.NamespaceSystem, metav1.NamespacePublic} {
		// Admission would sleep if it did not know the namespace yet.
		if _, err := k.Informers.Core().V1().Namespaces().Lister().Get(namespace); err != nil {
			return err
		}
	}
	// A stored webhook can refuse the creation before its test has started it, and must not keep the server from starting.
	report := func(name string, err error) {
		if err != nil && !apierrors.IsAlreadyExists(err) && ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "Failed to create an initial Role or RoleBinding", "name", name)
		}
	}
	for namespace, roles := range bootstrappolicy.NamespaceRoles() {
		for _, role := range roles {
			_, err := k.client.RbacV1().Roles(namespace).Create(ctx, &role, metav1.CreateOptions{})
			report(role.Name, err)
		}
	}
	for namespace, bindings := range bootstrappolicy.NamespaceRoleBindings() {
		for _, binding := range bindings {
			_, err := k.client.RbacV1().RoleBindings(namespace).Create(ctx, &binding, metav1.CreateOptions{})
			report(binding.Name, err)
		}
	}
	return nil
}
