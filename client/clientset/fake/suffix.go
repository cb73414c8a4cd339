// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package fake has a clientset that keeps its objects in memory, for tests.
package fake

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/testing"

	"github.com/pinnace-io/pinnace/client/internal/apiversion"
)

// anySuffix accepts apply configurations for a server with another --api-group-suffix. The tracker knows only the default.
type anySuffix struct{ testing.ObjectTracker }

func (t anySuffix) Apply(resource schema.GroupVersionResource, applied runtime.Object, namespace string, options ...metav1.PatchOptions) error {
	if kind := applied.GetObjectKind().GroupVersionKind(); apiversion.Matches(kind.GroupVersion().String(), resource.GroupVersion()) {
		applied.GetObjectKind().SetGroupVersionKind(resource.GroupVersion().WithKind(kind.Kind))
	}
	return t.ObjectTracker.Apply(resource, applied, namespace, options...)
}
