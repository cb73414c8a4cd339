// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package namespace

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/core"
)

// StatusStrategy implements updates to /status, which holds the phase and the deletion conditions.
type StatusStrategy struct {
	Strategy
}

// NewStatusStrategy returns the strategy for /status.
func NewStatusStrategy(main Strategy) StatusStrategy {
	return StatusStrategy{Strategy: main}
}

// PrepareForUpdate discards any change to the spec.
func (StatusStrategy) PrepareForUpdate(_ context.Context, ns, old *corev1.Namespace) {
	ns.Spec = old.Spec
}

// ValidateUpdate checks that the phase is consistent with deletionTimestamp.
func (StatusStrategy) ValidateUpdate(_ context.Context, ns, old *corev1.Namespace) field.ErrorList {
	return core.ValidateNamespaceStatusUpdate(ns, old)
}
