// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package event

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/core"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy implements create and update for core/v1 Events. It matches pkg/registry/core/event in k8s.io/kubernetes.
type Strategy struct {
	strategy.Base[*corev1.Event]
}

// NewStrategy returns the strategy for Events.
func NewStrategy() Strategy { return Strategy{} }

// AllowCreateOnUpdate returns true, so a PUT creates a missing object.
func (Strategy) AllowCreateOnUpdate(context.Context) bool { return true }

// Validate validates a new Event.
func (Strategy) Validate(_ context.Context, event *corev1.Event) field.ErrorList {
	return core.ValidateEvent(event, "reportingComponent")
}

// ValidateUpdate applies the same rules as Validate, because every field is mutable in core/v1.
func (s Strategy) ValidateUpdate(ctx context.Context, event, _ *corev1.Event) field.ErrorList {
	return s.Validate(ctx, event)
}

// AllowUnconditionalUpdate returns true, as in kube-apiserver.
func (Strategy) AllowUnconditionalUpdate(context.Context) bool { return true }

// Source is the value of the "source" field selector: source.component or, if that is empty, reportingComponent.
func Source(event *corev1.Event) string {
	if event.Source.Component != "" {
		return event.Source.Component
	}
	return event.ReportingController
}
