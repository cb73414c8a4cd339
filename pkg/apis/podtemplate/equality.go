// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package podtemplate

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/pinnace-io/pinnace/internal/kube/deepequal"
)

// Equal reports whether two templates are equal according to Semantic.DeepEqual, which treats empty lists as absent
// and compares quantities by value. It is faster, because every update compares templates several times.
func Equal(a, b *corev1.PodTemplateSpec) bool { return deepequal.Semantic(a, b) }
