// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package lease implements the REST strategy and table columns for Leases.
package lease

import (
	"context"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/pkg/apis/coordination"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy decides about a Lease. PUT creates one that isn't there, and needs the resourceVersion of one that is: two who want the same
// Lease can't both get it.
//
// The fields of coordinated leader election are dropped, since the gate CoordinatedLeaderElection of kube-apiserver is off by default;
// who has set one while it was on may change it.
//
// Rule: pkg/registry/coordination/lease/strategy.go of k8s.io/kubernetes.
type Strategy struct {
	strategy.Base[*coordinationv1.Lease]
}

// NewStrategy returns the strategy, which depends on nothing.
func NewStrategy() Strategy { return Strategy{} }

// PrepareForCreate drops the fields of coordinated leader election.
func (Strategy) PrepareForCreate(_ context.Context, lease *coordinationv1.Lease) {
	lease.Spec.Strategy, lease.Spec.PreferredHolder = nil, nil
}

// PrepareForUpdate drops those that old doesn't have.
func (Strategy) PrepareForUpdate(_ context.Context, lease, old *coordinationv1.Lease) {
	if old.Spec.Strategy == nil {
		lease.Spec.Strategy = nil
	}
	if old.Spec.PreferredHolder == nil {
		lease.Spec.PreferredHolder = nil
	}
}

// AllowCreateOnUpdate is true.
func (Strategy) AllowCreateOnUpdate(context.Context) bool { return true }

// AllowUnconditionalUpdate is false.
func (Strategy) AllowUnconditionalUpdate(context.Context) bool { return false }

// Validate returns what is wrong with a new Lease.
func (Strategy) Validate(_ context.Context, lease *coordinationv1.Lease) field.ErrorList {
	return coordination.ValidateLease(lease)
}

// ValidateUpdate returns what is wrong with lease as the replacement of old.
func (Strategy) ValidateUpdate(_ context.Context, lease, old *coordinationv1.Lease) field.ErrorList {
	return coordination.ValidateLeaseUpdate(lease, old)
}
