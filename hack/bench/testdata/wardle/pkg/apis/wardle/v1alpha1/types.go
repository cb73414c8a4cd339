// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package v1alpha1 declares the sample's older Flunder as a spoke version, whose kinds must be defined in this directory.
package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/conversion"
	"k8s.io/sample-apiserver/pkg/apis/wardle"
	older "k8s.io/sample-apiserver/pkg/apis/wardle/v1alpha1"
	"k8s.io/sample-apiserver/pkg/apis/wardle/v1beta1"
)

// Flunder has the sample's spec and status.
type Flunder struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   older.FlunderSpec   `json:"spec,omitempty"`
	Status older.FlunderStatus `json:"status,omitempty"`
}

// FlunderList is a list of Flunders.
type FlunderList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Flunder `json:"items"`
}

// SetDefaults_Flunder applies the sample's defaults.
func SetDefaults_Flunder(flunder *Flunder) { older.SetDefaults_FlunderSpec(&flunder.Spec) }

// Convert_v1alpha1_FlunderSpec_To_v1beta1_FlunderSpec uses the sample's conversions, which go through its internal type.
func Convert_v1alpha1_FlunderSpec_To_v1beta1_FlunderSpec(in *older.FlunderSpec, out *v1beta1.FlunderSpec, s conversion.Scope) error {
	var internal wardle.FlunderSpec
	if err := older.Convert_v1alpha1_FlunderSpec_To_wardle_FlunderSpec(in, &internal, s); err != nil {
		return err
	}
	return v1beta1.Convert_wardle_FlunderSpec_To_v1beta1_FlunderSpec(&internal, out, s)
}

// Convert_v1beta1_FlunderSpec_To_v1alpha1_FlunderSpec is the reverse.
func Convert_v1beta1_FlunderSpec_To_v1alpha1_FlunderSpec(in *v1beta1.FlunderSpec, out *older.FlunderSpec, s conversion.Scope) error {
	var internal wardle.FlunderSpec
	if err := v1beta1.Convert_v1beta1_FlunderSpec_To_wardle_FlunderSpec(in, &internal, s); err != nil {
		return err
	}
	return older.Convert_wardle_FlunderSpec_To_v1alpha1_FlunderSpec(&internal, out, s)
}

// Convert_v1alpha1_FlunderStatus_To_v1beta1_FlunderStatus converts a type without fields.
func Convert_v1alpha1_FlunderStatus_To_v1beta1_FlunderStatus(in *older.FlunderStatus, out *v1beta1.FlunderStatus, _ conversion.Scope) error {
	*out = v1beta1.FlunderStatus(*in)
	return nil
}

// Convert_v1beta1_FlunderStatus_To_v1alpha1_FlunderStatus is the reverse.
func Convert_v1beta1_FlunderStatus_To_v1alpha1_FlunderStatus(in *v1beta1.FlunderStatus, out *older.FlunderStatus, _ conversion.Scope) error {
	*out = older.FlunderStatus(*in)
	return nil
}
