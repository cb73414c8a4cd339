// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package events

import (
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/pinnace-io/pinnace/internal/kube/builtin"
)

// RegisterValidations registers the group's declarative validation, which covers only metadata.
func RegisterValidations(scheme *runtime.Scheme) error {
	builtin.RegisterDeclarativeValidation[eventsv1.Event](scheme)
	return nil
}
