// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package role

import (
	"context"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/rbac"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements create and update for Roles. It matches pkg/registry/rbac/role in k8s.io/kubernetes.
type Strategy struct {
	strategy.Base[*rbacv1.Role]
}

// NewStrategy returns the strategy for Roles.
func NewStrategy() Strategy { return Strategy{} }

// AllowCreateOnUpdate returns true, so a PUT creates a missing object.
func (Strategy) AllowCreateOnUpdate(context.Context) bool { return true }

// Validate validates a new Role.
func (Strategy) Validate(_ context.Context, role *rbacv1.Role) field.ErrorList {
	return rbac.ValidateRole(role)
}

// ValidateUpdate validates an update of a Role.
func (Strategy) ValidateUpdate(_ context.Context, role, old *rbacv1.Role) field.ErrorList {
	return rbac.ValidateRoleUpdate(role, old)
}

// AllowUnconditionalUpdate returns true, as in kube-apiserver.
func (Strategy) AllowUnconditionalUpdate(context.Context) bool { return true }
