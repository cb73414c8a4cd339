// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podtemplate

import (
	corev1 "k8s.io/api/core/v1"
	core "k8s.io/kubernetes/pkg/apis/core"
	upstream "k8s.io/kubernetes/pkg/apis/core/v1"
)

// SetDefaults applies the pod template defaults in place.
//
// It uses upstream's defaulter for the PodTemplate kind, which defaults only the template. Every kind that embeds a
// template, including DaemonSet, gets the same defaults.
func SetDefaults(t *corev1.PodTemplateSpec) {
	wrapper := corev1.PodTemplate{Template: *t}
	upstream.SetObjectDefaults_PodTemplate(&wrapper)
	*t = wrapper.Template
}

// Normalize converts t to kube-apiserver's internal type and back. Afterwards, further conversions succeed and change nothing.
// Normalize overwrites *t, but does not modify the maps, slices and pointers inside it, which may be shared.
//
// In Kubernetes v1.37 the round trip changes nothing. Conversion used to handle the deprecated serviceAccount field and the init
// container annotations, but defaulting and DropDisabledFields now do that. Normalize still converts, in case a later release
// differs, because the cost is only two struct copies.
func Normalize(t *corev1.PodTemplateSpec) error {
	var internal core.PodTemplateSpec
	if err := upstream.Convert_v1_PodTemplateSpec_To_core_PodTemplateSpec(t, &internal, nil); err != nil {
		return err
	}
	return upstream.Convert_core_PodTemplateSpec_To_v1_PodTemplateSpec(&internal, t, nil)
}
