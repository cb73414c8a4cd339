// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package gizmo

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	toysv1 "github.com/pinnace-io/pinnace/cmd/registry-gen/internal/generate/testdata/api/v1"
)

// Columns defines the table output.
type Columns struct{}

// NewColumns returns the columns.
func NewColumns() Columns {
	return Columns{}
}

// Definitions returns the columns.
func (Columns) Definitions() []metav1.TableColumnDefinition {
	return []metav1.TableColumnDefinition{{Name: "Name", Type: "string", Format: "name"}}
}

// Cells returns the cells of one object.
func (Columns) Cells(obj *toysv1.Gizmo) []any {
	return []any{obj.Name}
}
