// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package ship has the action, the stream and the view of Ships.
package ship

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"

	fleetv1 "example.com/fleet/pkg/apis/fleet/v1"
	fleetapply "example.com/fleet/pkg/generated/applyconfiguration/fleet/v1"
	"example.com/fleet/pkg/generated/clientset/versioned"
	"example.com/fleet/pkg/harbor"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/rest"
)

const (
	// covertLabel hides a Ship if its value is "true".
	covertLabel = "fleet.example.com/covert"
	// officers is the group of users who see everything.
	officers = "fleet:officers"
)

// Handlers has a method for each action and stream marker of Ship, and View.
type Handlers struct {
	office *harbor.Office
	client versioned.Interface
}

// NewHandlers receives the office from main.go, and a config with full access to this server.
func NewHandlers(office *harbor.Office, config *rest.Config) (Handlers, error) {
	client, err := versioned.NewForConfig(config)
	return Handlers{office: office, client: client}, err
}

// View hides covert ships, and the cargo of all ships, from users who are neither officers nor administrators.
func (Handlers) View(_ context.Context, u user.Info, ship *fleetv1.Ship) *fleetv1.Ship {
	if slices.Contains(u.GetGroups(), officers) || slices.Contains(u.GetGroups(), user.SystemPrivilegedGroup) {
		return ship
	}
	if ship.Labels[covertLabel] == "true" {
		return nil
	}
	ship.Spec.Cargo = nil
	return ship
}

// Dock serves POST ships/NAME/dock. It moves the ship to a berth in its port.
func (h Handlers) Dock(ctx context.Context, ship *fleetv1.Ship, request *fleetv1.DockRequest) (*fleetv1.DockResult, error) {
	if h.office.IsClosed(ship.Spec.Port) {
		ships := schema.GroupResource{Group: fleetv1.GroupName, Resource: "ships"}
		return nil, apierrors.NewConflict(ships, ship.Name, fmt.Errorf("the port of %s is closed", ship.Spec.Port))
	}
	position := fmt.Sprintf("%s, berth %d", ship.Spec.Port, request.Berth)
	docked := fleetapply.Ship(ship.Name, ship.Namespace).WithUID(ship.UID).WithStatus(fleetapply.ShipStatus().WithPosition(position))
	if _, err := h.client.FleetV1().Ships(ship.Namespace).ApplyStatus(ctx, docked, metav1.ApplyOptions{FieldManager: "dock", Force: true}); err != nil {
		return nil, err
	}
	return &fleetv1.DockResult{Position: position}, h.office.Record(ship.UID, fmt.Sprintf("docked at %q", position))
}

// Log serves GET ships/NAME/log. It streams the ship's entries in the logbook.
func (h Handlers) Log(_ context.Context, ship *fleetv1.Ship, options *fleetv1.LogOptions) (http.Handler, error) {
	lines, more, err := h.office.Entries(ship.UID)
	if err != nil {
		return nil, err
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusOK)
		for sent := 0; err == nil; lines, more, err = h.office.Entries(ship.UID) {
			for ; sent < len(lines); sent++ {
				if _, err := io.WriteString(w, lines[sent]); err != nil {
					return
				}
			}
			if !options.Follow {
				return
			}
			select {
			case <-more:
			case <-r.Context().Done():
				return
			}
		}
	}), nil
}
