// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package event

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/events"
	"github.com/pinnace-io/pinnace/internal/standalone/registry/core/event"
)

// Strategy is the core/v1 Event strategy with the stricter validation of events.k8s.io. It matches
// pkg/registry/core/event in k8s.io/kubernetes.
type Strategy struct {
	event.Strategy
}

// NewStrategy returns the strategy for Events.
func NewStrategy() Strategy { return Strategy{} }

// Validate validates a new Event.
func (Strategy) Validate(_ context.Context, event *corev1.Event) field.ErrorList {
	return events.ValidateEvent(event)
}

// ValidateUpdate validates an update of an Event.
func (Strategy) ValidateUpdate(_ context.Context, event, old *corev1.Event) field.ErrorList {
	return events.ValidateEventUpdate(event, old)
}

// Source returns the component that reported an Event.
func Source(e *corev1.Event) string { return event.Source(e) }

// Columns prints the same columns as for core/v1 Events.
type Columns = event.Columns

// NewColumns returns columns that compute ages from the given clock.
func NewColumns(clock clock.PassiveClock) Columns { return event.NewColumns(clock) }
