// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package fieldmanager

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pinnace-io/pinnace/internal/kube/document"
)

// HideFromPatches wraps the convertor that prepares an object for a strategic merge patch, which would decode all managedFields
// and encode them again. c must not return its argument.
func HideFromPatches(c runtime.ObjectConvertor) runtime.ObjectConvertor {
	return placeholderConvertor{c}
}

type placeholderConvertor struct{ runtime.ObjectConvertor }

func (c placeholderConvertor) ConvertToVersion(object runtime.Object, gv runtime.GroupVersioner) (runtime.Object, error) {
	converted, err := c.ObjectConvertor.ConvertToVersion(object, gv)
	if target, ok := gv.(schema.GroupVersion); !ok || target.Version == runtime.APIVersionInternal {
		return converted, err
	}
	// The field manager uses the stored entries instead of invalid ones. A patch would treat an absent list differently.
	if metadata := document.ObjectMeta(converted); metadata != nil && len(metadata.ManagedFields) > 0 {
		metadata.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "placeholder"}}
	}
	return converted, err
}
