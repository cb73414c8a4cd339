// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package v1 contains small API types for tests, in the style of k8s.io/api.
package v1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// Widget has the valid and invalid field types that tests refer to in markers.
type Widget struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   WidgetSpec   `json:"spec,omitempty"`
	Status WidgetStatus `json:"status,omitempty"`
}

// Size is a named string type.
type Size string

// Inlined is embedded with json:",inline".
type Inlined struct {
	Finish string `json:"finish,omitempty"`
}

// WidgetSpec is the desired state of a Widget.
type WidgetSpec struct {
	Inlined `json:",inline"`

	Color  string   `json:"color,omitempty"`
	Size   Size     `json:"size,omitempty"`
	Count  int32    `json:"count,omitempty"`
	Label  *string  `json:"label,omitempty"`
	Parent *Parent  `json:"parent,omitempty"`
	Tags   []string `json:"tags,omitempty"`
}

// Parent is the type of a pointer field.
type Parent struct {
	Name string `json:"name,omitempty"`
}

// WidgetStatus is the observed state of a Widget.
type WidgetStatus struct {
	Phase string `json:"phase,omitempty"`
}

// WidgetList is a list of widgets.
type WidgetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Widget `json:"items"`
}

// OpenAPIModelName returns the schema name.
func (Widget) OpenAPIModelName() string { return "com.example.toys.v1.Widget" }

// DeepCopyObject implements runtime.Object.
func (in *Widget) DeepCopyObject() runtime.Object {
	out := *in
	in.ObjectMeta.DeepCopyInto(&out.ObjectMeta)
	return &out
}

// DeepCopyObject implements runtime.Object.
func (in *WidgetList) DeepCopyObject() runtime.Object {
	out := *in
	return &out
}

// Gadget has JSON field names that are not valid Go identifiers.
type Gadget struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Type   string       `json:"type,omitempty"`
	MadeIn string       `json:"made-in,omitempty"`
	Status WidgetStatus `json:"status,omitempty"`
}

// GadgetList is a list of Gadgets.
type GadgetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Gadget `json:"items"`
}

// OpenAPIModelName returns the schema name.
func (Gadget) OpenAPIModelName() string { return "com.example.toys.v1.Gadget" }

// DeepCopyObject implements runtime.Object.
func (in *Gadget) DeepCopyObject() runtime.Object {
	out := *in
	in.ObjectMeta.DeepCopyInto(&out.ObjectMeta)
	return &out
}

// DeepCopyObject implements runtime.Object.
func (in *GadgetList) DeepCopyObject() runtime.Object {
	out := *in
	return &out
}

// Gizmo is a third kind.
type Gizmo struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Status WidgetStatus `json:"status,omitempty"`
}

// GizmoList is a list of Gizmos.
type GizmoList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Gizmo `json:"items"`
}

// OpenAPIModelName returns the schema name.
func (Gizmo) OpenAPIModelName() string { return "com.example.toys.v1.Gizmo" }

// DeepCopyObject implements runtime.Object.
func (in *Gizmo) DeepCopyObject() runtime.Object {
	out := *in
	in.ObjectMeta.DeepCopyInto(&out.ObjectMeta)
	return &out
}

// DeepCopyObject implements runtime.Object.
func (in *GizmoList) DeepCopyObject() runtime.Object {
	out := *in
	return &out
}

// Box has metadata only.
type Box struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
}

// BoxList is a list of Boxes.
type BoxList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Box `json:"items"`
}

// OpenAPIModelName returns the schema name.
func (Box) OpenAPIModelName() string { return "com.example.toys.v1.Box" }

// DeepCopyObject implements runtime.Object.
func (in *Box) DeepCopyObject() runtime.Object {
	out := *in
	in.ObjectMeta.DeepCopyInto(&out.ObjectMeta)
	return &out
}

// DeepCopyObject implements runtime.Object.
func (in *BoxList) DeepCopyObject() runtime.Object {
	out := *in
	return &out
}

// Lonely is a kind without a list type.
type Lonely struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
}

// OpenAPIModelName returns the schema name.
func (Lonely) OpenAPIModelName() string { return "com.example.toys.v1.Lonely" }

// DeepCopyObject implements runtime.Object.
func (in *Lonely) DeepCopyObject() runtime.Object {
	out := *in
	in.ObjectMeta.DeepCopyInto(&out.ObjectMeta)
	return &out
}

// Part is a struct that is not an API object.
type Part struct {
	Name string `json:"name"`
}

// Nameless is a kind without an OpenAPIModelName method.
type Nameless struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`
}

// NamelessList is a list of Nameless objects.
type NamelessList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Nameless `json:"items"`
}

// DeepCopyObject implements runtime.Object.
func (in *Nameless) DeepCopyObject() runtime.Object {
	out := *in
	in.ObjectMeta.DeepCopyInto(&out.ObjectMeta)
	return &out
}

// DeepCopyObject implements runtime.Object.
func (in *NamelessList) DeepCopyObject() runtime.Object {
	out := *in
	return &out
}
