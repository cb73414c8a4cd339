// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package daemonset

import (
	"context"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/pkg/apis/apps"
)

// StatusStrategy implements updates to /status, which can change the status and metadata but not the spec.
type StatusStrategy struct {
	Strategy
}

// NewStatusStrategy returns the strategy for /status.
func NewStatusStrategy(strategy Strategy) StatusStrategy { return StatusStrategy{Strategy: strategy} }

// PrepareForUpdate restores the stored spec and template generation.
func (StatusStrategy) PrepareForUpdate(_ context.Context, ds, old *appsv1.DaemonSet) {
	ds.Spec = old.Spec
	apps.SetTemplateGeneration(ds, apps.TemplateGeneration(old))
	apps.HideTemplateGeneration(ds)
}

// ValidateUpdate validates the updated metadata and status.
func (StatusStrategy) ValidateUpdate(_ context.Context, ds, old *appsv1.DaemonSet) field.ErrorList {
	return apps.ValidateDaemonSetStatusUpdate(ds, old)
}

// WarningsOnUpdate returns no warnings, because a status update cannot fix the pod template.
func (StatusStrategy) WarningsOnUpdate(context.Context, *appsv1.DaemonSet, *appsv1.DaemonSet) []string {
	return nil
}
