// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package events

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/pinnace-io/pinnace/internal/standalone/apis/validation"
)

// ValidateEvent validates an Event that is created through events.k8s.io.
func ValidateEvent(event *corev1.Event) field.ErrorList {
	return validation.Event.Create(event)
}

// ValidateEventUpdate validates an update through events.k8s.io, which can change only the series and metadata.
func ValidateEventUpdate(event, old *corev1.Event) field.ErrorList {
	return validation.Event.Update(event, old)
}
