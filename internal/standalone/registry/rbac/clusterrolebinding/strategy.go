// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package clusterrolebinding

import (
	"context"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/registry/rest"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/rbac"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements create and update for ClusterRoleBindings. It matches pkg/registry/rbac/clusterrolebinding in
// k8s.io/kubernetes.
type Strategy struct {
	strategy.Base[*rbacv1.ClusterRoleBinding]
}

// NewStrategy returns the strategy for ClusterRoleBindings.
func NewStrategy() Strategy { return Strategy{} }

// AllowCreateOnUpdate returns true, so a PUT creates a missing object.
func (Strategy) AllowCreateOnUpdate(context.Context) bool { return true }

// Validate validates a new ClusterRoleBinding.
func (Strategy) Validate(_ context.Context, binding *rbacv1.ClusterRoleBinding) field.ErrorList {
	return rbac.ValidateClusterRoleBinding(binding)
}

// ValidateUpdate validates an update of a ClusterRoleBinding.
func (Strategy) ValidateUpdate(_ context.Context, binding, old *rbacv1.ClusterRoleBinding) field.ErrorList {
	return rbac.ValidateClusterRoleBindingUpdate(binding, old)
}

// DeclarativeValidationConfig permits one difference between declarative and hand-written validation. Declarative validation
// stops at the error "roleRef is immutable", but hand-written validation also reports errors inside roleRef. Without this
// setting, k8s.io/apiserver would log a mismatch.
func (Strategy) DeclarativeValidationConfig() rest.DeclarativeValidationConfig {
	return rest.DeclarativeValidationConfig{ShortCircuitMismatch: true}
}

// AllowUnconditionalUpdate returns true, as in kube-apiserver.
func (Strategy) AllowUnconditionalUpdate(context.Context) bool { return true }
