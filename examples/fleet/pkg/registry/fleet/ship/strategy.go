// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package ship implements the strategies for Ships.
package ship

import (
	"context"

	fleetv1 "example.com/fleet/pkg/apis/fleet/v1"
	"k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/pkg/apis/objectmeta"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy decides about a Ship as a whole. Its status is for /status.
type Strategy struct{ strategy.Base[*fleetv1.Ship] }

// NewStrategy returns the strategy.
func NewStrategy() Strategy { return Strategy{} }

// PrepareForCreate empties the status.
func (Strategy) PrepareForCreate(_ context.Context, ship *fleetv1.Ship) {
	ship.Status = fleetv1.ShipStatus{}
}

// PrepareForUpdate keeps the status.
func (Strategy) PrepareForUpdate(_ context.Context, ship, old *fleetv1.Ship) {
	ship.Status = old.Status
}

// Validate returns what is wrong with a new Ship.
func (Strategy) Validate(_ context.Context, ship *fleetv1.Ship) field.ErrorList {
	errs := objectmeta.Validate(&ship.ObjectMeta, true, validation.NameIsDNSSubdomain, field.NewPath("metadata"))
	if ship.Spec.Port == "" {
		errs = append(errs, field.Required(field.NewPath("spec", "port"), "every ship goes somewhere"))
	}
	return errs
}

// ValidateUpdate returns what is wrong with a changed Ship.
func (s Strategy) ValidateUpdate(ctx context.Context, ship, old *fleetv1.Ship) field.ErrorList {
	return append(objectmeta.ValidateUpdate(&ship.ObjectMeta, &old.ObjectMeta, field.NewPath("metadata")), s.Validate(ctx, ship)...)
}

// StatusStrategy decides about /status.
type StatusStrategy struct{ strategy.Base[*fleetv1.Ship] }

// NewStatusStrategy returns the strategy.
func NewStatusStrategy() StatusStrategy { return StatusStrategy{} }

// PrepareForUpdate keeps everything else.
func (StatusStrategy) PrepareForUpdate(_ context.Context, ship, old *fleetv1.Ship) {
	ship.Spec = old.Spec
}

// ValidateUpdate returns what is wrong with changed metadata.
func (StatusStrategy) ValidateUpdate(_ context.Context, ship, old *fleetv1.Ship) field.ErrorList {
	return objectmeta.ValidateUpdate(&ship.ObjectMeta, &old.ObjectMeta, field.NewPath("metadata"))
}
