// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
)

type Widget struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
	Spec              WidgetSpec   `json:"spec,omitempty"`
	Status            WidgetStatus `json:"status,omitempty"`
}

type WidgetSpec struct {
	Color    string               `json:"color"`
	Enabled  bool                 `json:"enabled,omitempty"`
	Replicas int32                `json:"replicas,omitempty"`
	Serial   string               `json:"serial,omitempty"`
	Interval metav1.Duration      `json:"interval,omitempty"`
	Surge    intstr.IntOrString   `json:"surge,omitempty"`
	Note     *string              `json:"note,omitempty"`
	Tags     []string             `json:"tags"`
	Ports    []Port               `json:"ports,omitempty"`
	Limits   map[string]int64     `json:"limits,omitempty"`
	Config   runtime.RawExtension `json:"config,omitempty"`
	Template runtime.RawExtension `json:"template,omitempty"`
	Open     Open                 `json:"open,omitempty"`
}

type Port struct {
	Name   string `json:"name"`
	Number int32  `json:"number,omitempty"`
}

// Open has fewer fields than its schema allows.
type Open struct {
	Known string `json:"known,omitempty"`
}

type WidgetStatus struct {
	Phase    string `json:"phase,omitempty"`
	Replicas int32  `json:"replicas"`
	Selector string `json:"selector,omitempty"`
}

type WidgetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Widget `json:"items"`
}
