// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package namespace

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/core"
)

// FinalizeStrategy implements updates to /finalize, the only endpoint that can change spec.finalizers. Removing the
// last finalizer from a terminating namespace deletes it; see ShouldDeleteDuringUpdate.
type FinalizeStrategy struct {
	Strategy
}

// NewFinalizeStrategy returns the strategy for /finalize.
func NewFinalizeStrategy(main Strategy) FinalizeStrategy {
	return FinalizeStrategy{Strategy: main}
}

// PrepareForUpdate discards any change to the status.
func (FinalizeStrategy) PrepareForUpdate(_ context.Context, ns, old *corev1.Namespace) {
	ns.Status = old.Status
}

// ValidateUpdate checks the finalizers.
func (FinalizeStrategy) ValidateUpdate(_ context.Context, ns, old *corev1.Namespace) field.ErrorList {
	return core.ValidateNamespaceFinalizeUpdate(ns, old)
}
