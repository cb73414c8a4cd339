// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// Spin is valid as a request, as a response and as query options.
type Spin struct {
	metav1.TypeMeta `json:",inline"`

	Sizes []Size           `json:"sizes,omitempty"`
	For   *metav1.Duration `json:"for,omitempty"`
}

// DeepCopyObject implements runtime.Object.
func (s *Spin) DeepCopyObject() runtime.Object { return new(*s) }

// OpenAPIModelName returns the name of the type's OpenAPI definition.
func (Spin) OpenAPIModelName() string { return "com.example.toys.v1.Spin" }

// Adoption has a field that cannot be a query parameter.
type Adoption struct {
	metav1.TypeMeta `json:",inline"`

	Parent Parent `json:"parent"`
}

// DeepCopyObject implements runtime.Object.
func (a *Adoption) DeepCopyObject() runtime.Object { return new(*a) }

// OpenAPIModelName returns the name of the type's OpenAPI definition.
func (Adoption) OpenAPIModelName() string { return "com.example.toys.v1.Adoption" }
