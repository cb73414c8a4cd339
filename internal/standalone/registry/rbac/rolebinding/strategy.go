// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package rolebinding

import (
	"context"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/rbac"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements create and update for RoleBindings. It matches pkg/registry/rbac/rolebinding in
// k8s.io/kubernetes.
type Strategy struct {
	strategy.Base[*rbacv1.RoleBinding]
}

// NewStrategy returns the strategy for RoleBindings.
func NewStrategy() Strategy { return Strategy{} }

// AllowCreateOnUpdate returns true, so a PUT creates a missing object.
func (Strategy) AllowCreateOnUpdate(context.Context) bool { return true }

// Validate validates a new RoleBinding.
func (Strategy) Validate(_ context.Context, binding *rbacv1.RoleBinding) field.ErrorList {
	return rbac.ValidateRoleBinding(binding)
}

// ValidateUpdate validates an update of a RoleBinding.
func (Strategy) ValidateUpdate(_ context.Context, binding, old *rbacv1.RoleBinding) field.ErrorList {
	return rbac.ValidateRoleBindingUpdate(binding, old)
}

// DeclarativeValidationConfig stops k8s.io/apiserver from logging an expected mismatch. Declarative validation stops at the error
// "roleRef is immutable", but hand-written validation also reports errors inside roleRef.
func (Strategy) DeclarativeValidationConfig() rest.DeclarativeValidationConfig {
	return rest.DeclarativeValidationConfig{ShortCircuitMismatch: true}
}

// AllowUnconditionalUpdate returns true, as in kube-apiserver.
func (Strategy) AllowUnconditionalUpdate(context.Context) bool { return true }
