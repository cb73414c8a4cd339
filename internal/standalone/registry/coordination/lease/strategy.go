// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lease

import (
	"context"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/coordination"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements create and update for Leases. It matches pkg/registry/coordination/lease in k8s.io/kubernetes.
//
// spec.strategy and spec.preferredHolder are dropped unless the stored Lease has them, because the
// CoordinatedLeaderElection feature gate is off by default in kube-apiserver.
type Strategy struct {
	strategy.Base[*coordinationv1.Lease]
}

// NewStrategy returns the strategy for Leases.
func NewStrategy() Strategy { return Strategy{} }

// PrepareForCreate drops the coordinated leader election fields.
func (Strategy) PrepareForCreate(_ context.Context, lease *coordinationv1.Lease) {
	lease.Spec.Strategy, lease.Spec.PreferredHolder = nil, nil
}

// PrepareForUpdate drops each coordinated leader election field that the stored Lease does not set.
func (Strategy) PrepareForUpdate(_ context.Context, lease, old *coordinationv1.Lease) {
	if old.Spec.Strategy == nil {
		lease.Spec.Strategy = nil
	}
	if old.Spec.PreferredHolder == nil {
		lease.Spec.PreferredHolder = nil
	}
}

// AllowCreateOnUpdate returns true, so a PUT creates a missing object.
func (Strategy) AllowCreateOnUpdate(context.Context) bool { return true }

// AllowUnconditionalUpdate returns false. Requiring a resourceVersion keeps two clients from both acquiring a Lease.
func (Strategy) AllowUnconditionalUpdate(context.Context) bool { return false }

// Validate validates a new Lease.
func (Strategy) Validate(_ context.Context, lease *coordinationv1.Lease) field.ErrorList {
	return coordination.ValidateLease(lease)
}

// ValidateUpdate validates an update of a Lease.
func (Strategy) ValidateUpdate(_ context.Context, lease, old *coordinationv1.Lease) field.ErrorList {
	return coordination.ValidateLeaseUpdate(lease, old)
}
