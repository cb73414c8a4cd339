// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package v1 has the layout of a kubebuilder project.
// +kubebuilder:object:generate=true
// +groupName=lights.example.com
package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

type LampSpec struct {
	// +kubebuilder:default=true
	On bool `json:"on,omitempty"`
	// +kubebuilder:validation:Maximum=100
	Watts int32            `json:"watts,omitempty"`
	Timer *metav1.Duration `json:"timer,omitempty"`
}

type LampStatus struct {
	Hours int64 `json:"hours,omitempty"`
}

// +kubebuilder:object:root=true
// +kubebuilder:subresource:status

type Lamp struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   LampSpec   `json:"spec,omitempty"`
	Status LampStatus `json:"status,omitempty"`
}

// +kubebuilder:object:root=true

type LampList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Lamp `json:"items"`
}
