// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package port computes Ports, which are not stored.
package port

import (
	"context"

	fleetv1 "example.com/fleet/pkg/apis/fleet/v1"
	"example.com/fleet/pkg/harbor"

	"github.com/pinnace-io/pinnace/pkg/registry/handlers"
)

// Handlers is the source of Ports.
type Handlers struct{ office *harbor.Office }

// NewHandlers receives the office from main.go.
func NewHandlers(office *harbor.Office) Handlers { return Handlers{office: office} }

// List returns all Ports. The server applies selectors and paging, and also uses List to get one Port.
func (h Handlers) List(context.Context, handlers.Query) ([]fleetv1.Port, error) {
	var ports []fleetv1.Port
	for _, name := range h.office.Ports() {
		ports = append(ports, fleetv1.Port{Name: name, Open: !h.office.IsClosed(name)})
	}
	return ports, nil
}
