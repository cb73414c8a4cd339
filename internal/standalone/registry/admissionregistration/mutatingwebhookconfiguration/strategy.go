// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package mutatingwebhookconfiguration implements the REST strategy and table columns for MutatingWebhookConfigurations.
package mutatingwebhookconfiguration

import (
	"context"
	"reflect"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/admissionregistration"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

type configuration = admissionregistration.MutatingWebhookConfiguration

// Strategy matches pkg/registry/admissionregistration/mutatingwebhookconfiguration in k8s.io/kubernetes.
type Strategy struct {
	strategy.Base[*admissionregistration.MutatingWebhookConfiguration]
}

// NewStrategy returns the strategy.
func NewStrategy() Strategy { return Strategy{} }

// PrepareForCreate sets the first generation.
func (Strategy) PrepareForCreate(_ context.Context, c *configuration) { c.Generation = 1 }

// PrepareForUpdate increments the generation if the webhooks change.
func (Strategy) PrepareForUpdate(_ context.Context, c, old *configuration) {
	if !reflect.DeepEqual(c.Webhooks, old.Webhooks) {
		c.Generation = old.Generation + 1
	}
}

// Validate validates a new configuration.
func (Strategy) Validate(_ context.Context, c *configuration) field.ErrorList {
	return admissionregistration.ValidateMutating(c, nil)
}

// ValidateUpdate validates an update of a configuration.
func (Strategy) ValidateUpdate(_ context.Context, c, old *configuration) field.ErrorList {
	return admissionregistration.ValidateMutating(c, old)
}

// WarningsOnCreate warns about a reserved name and about rules that have no effect.
func (Strategy) WarningsOnCreate(_ context.Context, c *configuration) []string {
	return admissionregistration.MutatingWarnings(c)
}

// WarningsOnUpdate returns the same warnings as WarningsOnCreate.
func (Strategy) WarningsOnUpdate(_ context.Context, c, _ *configuration) []string {
	return admissionregistration.MutatingWarnings(c)
}
