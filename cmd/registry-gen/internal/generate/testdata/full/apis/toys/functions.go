// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package toys

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	toysv1 "github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate/testdata/api/v1"
)

// RegisterConversions is a no-op.
func RegisterConversions(*runtime.Scheme, schema.GroupVersion) error {
	return nil
}

// RegisterDefaults is a stub for the output of defaulter-gen.
func RegisterDefaults(*runtime.Scheme) error {
	return nil
}

// RegisterValidations is a no-op.
func RegisterValidations(*runtime.Scheme) error {
	return nil
}

// NormalizeWidget is a no-op.
func NormalizeWidget(*toysv1.Widget) error {
	return nil
}

// NewWidget returns an empty Widget.
func NewWidget() *toysv1.Widget {
	return &toysv1.Widget{}
}

// MetadataOfWidget returns its argument.
func MetadataOfWidget(widget *toysv1.Widget) *toysv1.Widget {
	return widget
}

// MetadataOfGizmo returns its argument.
func MetadataOfGizmo(gizmo *toysv1.Gizmo) *toysv1.Gizmo {
	return gizmo
}
