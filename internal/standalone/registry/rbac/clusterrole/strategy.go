// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package clusterrole

import (
	"context"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/rbac"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements create and update for ClusterRoles. It matches pkg/registry/rbac/clusterrole in
// k8s.io/kubernetes.
type Strategy struct {
	strategy.Base[*rbacv1.ClusterRole]
}

// NewStrategy returns the strategy for ClusterRoles.
func NewStrategy() Strategy { return Strategy{} }

// AllowCreateOnUpdate returns true, so a PUT creates a missing object.
func (Strategy) AllowCreateOnUpdate(context.Context) bool { return true }

// Validate validates a new ClusterRole.
func (Strategy) Validate(_ context.Context, role *rbacv1.ClusterRole) field.ErrorList {
	return rbac.ValidateClusterRole(role)
}

// ValidateUpdate validates an update of a ClusterRole.
func (Strategy) ValidateUpdate(_ context.Context, role, old *rbacv1.ClusterRole) field.ErrorList {
	return rbac.ValidateClusterRoleUpdate(role, old)
}

// AllowUnconditionalUpdate returns true, as in kube-apiserver.
func (Strategy) AllowUnconditionalUpdate(context.Context) bool { return true }
