// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package scheme

import (
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// registerScale registers the Scale kind if r has a scale subresource. Its v1 type also serves as its internal type.
func registerScale(scheme *runtime.Scheme, r resource.Resource) {
	for _, subresource := range r.Subresources {
		if subresource.Name == "scale" {
			scheme.AddKnownTypes(autoscalingv1.SchemeGroupVersion, &autoscalingv1.Scale{})
			scheme.AddKnownTypes(schema.GroupVersion{Group: autoscalingv1.GroupName, Version: runtime.APIVersionInternal}, &autoscalingv1.Scale{})
		}
	}
}
