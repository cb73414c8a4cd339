// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package event implements the REST strategy for events.k8s.io Events. They share storage, table columns and selectors with
// core/v1 Events.
package event

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/pkg/apis/events"
	"github.com/pinnace-io/pinnace/pkg/registry/core/event"
)

// Strategy decides as that of the core group, but for validation: clients of this group follow stricter rules.
//
// Rule: pkg/registry/core/event/strategy.go of k8s.io/kubernetes.
type Strategy struct {
	event.Strategy
}

// NewStrategy returns the strategy, which depends on nothing.
func NewStrategy() Strategy { return Strategy{} }

// Validate returns what is wrong with a new Event.
func (Strategy) Validate(_ context.Context, event *corev1.Event) field.ErrorList {
	return events.ValidateEvent(event)
}

// ValidateUpdate returns what is wrong with event as the replacement of old.
func (Strategy) ValidateUpdate(_ context.Context, event, old *corev1.Event) field.ErrorList {
	return events.ValidateEventUpdate(event, old)
}

// Source is who has reported an Event.
func Source(e *corev1.Event) string { return event.Source(e) }

// Columns are those of the core group.
type Columns = event.Columns

// NewColumns returns them; ages are told by the clock.
func NewColumns(clock clock.PassiveClock) Columns { return event.NewColumns(clock) }
