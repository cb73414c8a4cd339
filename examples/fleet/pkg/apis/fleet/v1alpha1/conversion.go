// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	v1 "example.com/fleet/pkg/apis/fleet/v1"
	"k8s.io/apimachinery/pkg/conversion"
)

// Convert_v1alpha1_ShipSpec_To_v1_ShipSpec renames destination to port.
func Convert_v1alpha1_ShipSpec_To_v1_ShipSpec(in *ShipSpec, out *v1.ShipSpec, s conversion.Scope) error {
	out.Port = in.Destination
	return autoConvert_v1alpha1_ShipSpec_To_v1_ShipSpec(in, out, s)
}

// Convert_v1_ShipSpec_To_v1alpha1_ShipSpec renames port to destination.
func Convert_v1_ShipSpec_To_v1alpha1_ShipSpec(in *v1.ShipSpec, out *ShipSpec, s conversion.Scope) error {
	out.Destination = in.Port
	return autoConvert_v1_ShipSpec_To_v1alpha1_ShipSpec(in, out, s)
}
