// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package event implements the REST strategy and table columns for core/v1 Events.
package event

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/pkg/apis/core"
	"github.com/pinnace-io/pinnace/pkg/registry/strategy"
)

// Strategy decides about an Event. PUT creates one that isn't there, and needs no resourceVersion.
//
// Rule: pkg/registry/core/event/strategy.go of k8s.io/kubernetes.
type Strategy struct {
	strategy.Base[*corev1.Event]
}

// NewStrategy returns the strategy, which depends on nothing.
func NewStrategy() Strategy { return Strategy{} }

// AllowCreateOnUpdate is true.
func (Strategy) AllowCreateOnUpdate(context.Context) bool { return true }

// Validate returns what is wrong with a new Event.
func (Strategy) Validate(_ context.Context, event *corev1.Event) field.ErrorList {
	return core.ValidateEvent(event, "reportingComponent")
}

// ValidateUpdate asks no more than Validate: clients of this group may change all of an Event.
func (s Strategy) ValidateUpdate(ctx context.Context, event, _ *corev1.Event) field.ErrorList {
	return s.Validate(ctx, event)
}

// Source is who has reported an Event, by the field of old clients or by that of new ones.
func Source(event *corev1.Event) string {
	if event.Source.Component != "" {
		return event.Source.Component
	}
	return event.ReportingController
}
