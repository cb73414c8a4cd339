// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package closedports is an admission plugin that keeps ships from sailing to a closed port.
package closedports

import (
	"context"
	"fmt"
	"io"

	fleetv1 "example.com/fleet/pkg/apis/fleet/v1"
	"k8s.io/apiserver/pkg/admission"
)

const closedPort = "Atlantis"

type plugin struct{ *admission.Handler }

var _ admission.ValidationInterface = plugin{}

// New returns the plugin, which has no configuration.
func New(io.Reader) (admission.Interface, error) {
	return plugin{admission.NewHandler(admission.Create, admission.Update)}, nil
}

// Validate rejects a Ship that is sent to the closed port. The server first converts every Ship to the hub version, v1.
func (plugin) Validate(_ context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	ship, ok := a.GetObject().(*fleetv1.Ship)
	if !ok || ship.Spec.Port != closedPort {
		return nil
	}
	// A ship that left before the port closed can still be updated.
	if old, ok := a.GetOldObject().(*fleetv1.Ship); ok && old.Spec.Port == closedPort {
		return nil
	}
	return admission.NewForbidden(a, fmt.Errorf("the port of %s is closed", closedPort))
}
