// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package v1

import appsv1 "k8s.io/api/apps/v1"

// The generated protobuf methods forward to the native types through these conversions.

func (m *DaemonSet) toNative() *appsv1.DaemonSet { return (*appsv1.DaemonSet)(m) }

func (m *DaemonSet) fromNative(native *appsv1.DaemonSet) { *m = DaemonSet(*native) }

func (m *ControllerRevision) toNative() *appsv1.ControllerRevision {
	return (*appsv1.ControllerRevision)(m)
}

func (m *ControllerRevision) fromNative(native *appsv1.ControllerRevision) {
	*m = ControllerRevision(*native)
}
