// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package v1 has the same fields and rules as api/v1, with the tags of the Kubernetes generators.
package v1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// WebApp runs a container image behind a host name.
type WebApp struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   WebAppSpec   `json:"spec"`
	Status WebAppStatus `json:"status,omitzero"`
}

// WebAppSpec is the desired state of a WebApp.
//
// +k8s:validation:cel[0]:rule="self.minReplicas <= self.maxReplicas"
// +k8s:validation:cel[0]:message="minReplicas must not exceed maxReplicas"
type WebAppSpec struct {
	// +k8s:maxLength=512
	Image string `json:"image"`
	// +k8s:maxLength=253
	// +k8s:validation:pattern="^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"
	Host string `json:"host"`
	// +default=1
	// +k8s:minimum=0
	MinReplicas *int32 `json:"minReplicas,omitempty"`
	// +k8s:minimum=1
	// +k8s:maximum=1000
	MaxReplicas int32 `json:"maxReplicas"`
	// +default="Rolling"
	// +k8s:validation:enum=["Rolling","Recreate"]
	Strategy string `json:"strategy,omitempty"`
	// +listType=map
	// +listMapKey=name
	// +k8s:maxItems=16
	Ports []Port `json:"ports,omitempty"`
	// +listType=map
	// +listMapKey=name
	// +k8s:maxItems=64
	Env []Variable `json:"env,omitempty"`
	// +listType=atomic
	Args         []string                     `json:"args,omitempty"`
	Limits       map[string]resource.Quantity `json:"limits,omitempty"`
	NodeSelector map[string]string            `json:"nodeSelector,omitempty"`
	Probe        *Probe                       `json:"probe,omitempty"`
}

// Port is a port of the container.
type Port struct {
	// +k8s:maxLength=15
	Name string `json:"name"`
	// +k8s:minimum=1
	// +k8s:maximum=65535
	Port int32 `json:"port"`
	// +default="TCP"
	// +k8s:validation:enum=["TCP","UDP"]
	Protocol string `json:"protocol,omitempty"`
}

// Variable is an environment variable.
type Variable struct {
	// +k8s:maxLength=253
	Name  string `json:"name"`
	Value string `json:"value,omitempty"`
}

// Probe is a readiness check.
type Probe struct {
	Path string `json:"path"`
	// +default=10
	// +k8s:minimum=1
	PeriodSeconds *int32 `json:"periodSeconds,omitempty"`
}

// WebAppStatus is the observed state of a WebApp.
type WebAppStatus struct {
	ReadyReplicas int32 `json:"readyReplicas,omitempty"`
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// WebAppList is a list of WebApps.
type WebAppList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []WebApp `json:"items"`
}
