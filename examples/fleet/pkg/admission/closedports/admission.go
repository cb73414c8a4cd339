// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package closedports is an admission plugin that keeps ships from sailing to a closed port.
package closedports

import (
	"context"
	"fmt"

	fleetv1 "example.com/fleet/pkg/apis/fleet/v1"
	"example.com/fleet/pkg/harbor"
	"k8s.io/apiserver/pkg/admission"
)

type plugin struct {
	*admission.Handler
	office *harbor.Office
}

var _ admission.ValidationInterface = plugin{}

// New returns the plugin. It receives the office from main.go.
func New(office *harbor.Office) (admission.Interface, error) {
	return plugin{admission.NewHandler(admission.Create, admission.Update), office}, nil
}

// Validate rejects a Ship that is sent to a closed port. The server first converts every Ship to the hub version, v1.
func (p plugin) Validate(_ context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	ship, ok := a.GetObject().(*fleetv1.Ship)
	if !ok || !p.office.IsClosed(ship.Spec.Port) {
		return nil
	}
	// A ship that left before the port closed can still be updated.
	if old, ok := a.GetOldObject().(*fleetv1.Ship); ok && old.Spec.Port == ship.Spec.Port {
		return nil
	}
	return admission.NewForbidden(a, fmt.Errorf("the port of %s is closed", ship.Spec.Port))
}
