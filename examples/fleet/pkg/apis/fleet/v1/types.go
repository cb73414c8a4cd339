// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package v1 contains the types of fleet.example.com/v1.
package v1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Ship carries cargo to a port.
type Ship struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec is the desired state of the ship.
	Spec ShipSpec `json:"spec,omitempty"`
	// status is the observed state of the ship.
	Status ShipStatus `json:"status,omitempty"`
}

// ShipSpec is the desired state of a Ship.
type ShipSpec struct {
	// port is where the ship is going.
	// +required
	// +k8s:required
	Port string `json:"port,omitempty"`
	// crew is the desired number of sailors.
	// +default=1
	// +k8s:minimum=0
	// +k8s:maximum=100
	Crew *int32 `json:"crew,omitempty"`
	// cargo is the quantity of each commodity on board.
	Cargo corev1.ResourceList `json:"cargo,omitempty"`
}

// ShipStatus is the observed state of a Ship.
type ShipStatus struct {
	// observedGeneration is the metadata.generation that the controller last acted on.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// position is where the ship was last seen.
	Position string `json:"position,omitempty"`
	// crew is the number of sailors on board.
	// +k8s:minimum=0
	Crew int32 `json:"crew,omitempty"`
	// conditions report whether the ship is Ready to sail.
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// ShipList is a list of Ships.
type ShipList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Ship `json:"items"`
}

// DockRequest is the body of a request to a Ship's dock subresource.
type DockRequest struct {
	metav1.TypeMeta `json:",inline"`

	// berth is the number of a berth in the ship's port.
	// +k8s:minimum=1
	Berth int32 `json:"berth"`
}

// DockResult is the response to a DockRequest.
type DockResult struct {
	metav1.TypeMeta `json:",inline"`

	// position is the ship's new position.
	Position string `json:"position"`
}

// LogOptions are the query parameters of a Ship's log subresource.
type LogOptions struct {
	metav1.TypeMeta `json:",inline"`

	// follow keeps the stream open for new entries.
	Follow bool `json:"follow,omitempty"`
}

// Port is a place where ships dock.
type Port struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// open reports whether ships can sail to the port.
	Open bool `json:"open"`
}

// PortList is a list of Ports.
type PortList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Port `json:"items"`
}
