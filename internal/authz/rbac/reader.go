// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rbac

import (
	"context"

	rbacv1 "k8s.io/api/rbac/v1"
	metainternalversion "k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/endpoints/request"
)

// reader reads roles and bindings directly from storage. The map is keyed by resource name.
type reader struct {
	stored map[string]endpoint
}

// GetRole implements validation.RoleGetter.
func (r reader) GetRole(ctx context.Context, namespace, name string) (*rbacv1.Role, error) {
	obj, err := r.stored["roles"].Get(request.WithNamespace(ctx, namespace), name, &metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	return obj.(*rbacv1.Role), nil
}

// GetClusterRole implements validation.ClusterRoleGetter.
func (r reader) GetClusterRole(ctx context.Context, name string) (*rbacv1.ClusterRole, error) {
	obj, err := r.stored["clusterroles"].Get(request.WithNamespace(ctx, metav1.NamespaceNone), name, &metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	return obj.(*rbacv1.ClusterRole), nil
}

// ListRoleBindings implements validation.RoleBindingLister.
func (r reader) ListRoleBindings(ctx context.Context, namespace string) ([]*rbacv1.RoleBinding, error) {
	obj, err := r.stored["rolebindings"].List(request.WithNamespace(ctx, namespace), &metainternalversion.ListOptions{})
	if err != nil {
		return nil, err
	}
	return pointers(obj.(*rbacv1.RoleBindingList).Items), nil
}

// ListClusterRoleBindings implements validation.ClusterRoleBindingLister.
func (r reader) ListClusterRoleBindings(ctx context.Context) ([]*rbacv1.ClusterRoleBinding, error) {
	obj, err := r.stored["clusterrolebindings"].List(request.WithNamespace(ctx, metav1.NamespaceNone), &metainternalversion.ListOptions{})
	if err != nil {
		return nil, err
	}
	return pointers(obj.(*rbacv1.ClusterRoleBindingList).Items), nil
}

func pointers[T any](items []T) []*T {
	out := make([]*T, 0, len(items))
	for i := range items {
		out = append(out, &items[i])
	}
	return out
}
