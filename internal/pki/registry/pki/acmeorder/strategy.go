// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package acmeorder

import (
	"context"

	"k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy gives an order at most one outcome.
type Strategy struct {
	strategy.Default[*pkiv1alpha1.ACMEOrder]
}

// NewStrategy returns the strategy.
func NewStrategy() Strategy { return Strategy{} }

// ValidateUpdate rejects changes to the spec, and to a status that is set.
func (Strategy) ValidateUpdate(_ context.Context, order, old *pkiv1alpha1.ACMEOrder) field.ErrorList {
	errs := validation.ValidateImmutableField(order.Spec, old.Spec, field.NewPath("spec"))
	if old.Status != (pkiv1alpha1.ACMEOrderStatus{}) {
		errs = append(errs, validation.ValidateImmutableField(order.Status, old.Status, field.NewPath("status"))...)
	}
	return errs
}
