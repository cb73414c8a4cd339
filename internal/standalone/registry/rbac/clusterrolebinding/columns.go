// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package clusterrolebinding

import (
	rbacv1 "k8s.io/api/rbac/v1"
	rbacv1beta1 "k8s.io/api/rbac/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/rbac"
	"github.com/pinnace-io/pinnace/pkg/registry/table"
)

// Columns prints ClusterRoleBindings with kube-apiserver's columns.
type Columns struct {
	clock clock.PassiveClock
}

var _ table.Columns[*rbacv1.ClusterRoleBinding] = Columns{}

// NewColumns returns columns that compute ages from the given clock.
func NewColumns(now clock.PassiveClock) Columns { return Columns{clock: now} }

// Definitions implements table.Columns. Subjects appear only in wide output. As in kube-apiserver, the description of the Role
// column is taken from the v1beta1 API.
func (Columns) Definitions() []metav1.TableColumnDefinition {
	meta := metav1.ObjectMeta{}.SwaggerDoc()
	return []metav1.TableColumnDefinition{
		{Name: "Name", Type: "string", Format: "name", Description: meta["name"]},
		{Name: "Role", Type: "string", Description: rbacv1beta1.ClusterRoleBinding{}.SwaggerDoc()["roleRef"]},
		{Name: "Age", Type: "string", Description: meta["creationTimestamp"]},
		{Name: "Users", Type: "string", Priority: 1, Description: "Users in the clusterRoleBinding"},
		{Name: "Groups", Type: "string", Priority: 1, Description: "Groups in the clusterRoleBinding"},
		{Name: "ServiceAccounts", Type: "string", Priority: 1, Description: "ServiceAccounts in the clusterRoleBinding"},
	}
}

// Cells implements table.Columns.
func (c Columns) Cells(binding *rbacv1.ClusterRoleBinding) []any {
	users, groups, serviceAccounts := rbac.SubjectNames(binding.Subjects)
	role := binding.RoleRef.Kind + "/" + binding.RoleRef.Name
	return []any{binding.Name, role, table.Age(c.clock, binding.CreationTimestamp), users, groups, serviceAccounts}
}
