// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package namespace

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/pkg/registry/table"
)

// Columns prints Namespaces with kube-apiserver's columns.
type Columns struct {
	clock clock.PassiveClock
}

var _ table.Columns[*corev1.Namespace] = Columns{}

// NewColumns returns columns that compute ages from the given clock.
func NewColumns(clock clock.PassiveClock) Columns {
	return Columns{clock: clock}
}

// Definitions implements table.Columns.
func (Columns) Definitions() []metav1.TableColumnDefinition {
	doc := metav1.ObjectMeta{}.SwaggerDoc()
	return []metav1.TableColumnDefinition{
		{Name: "Name", Type: "string", Format: "name", Description: doc["name"]},
		{Name: "Status", Type: "string", Description: "The status of the namespace"},
		{Name: "Age", Type: "string", Description: doc["creationTimestamp"]},
	}
}

// Cells implements table.Columns.
func (c Columns) Cells(ns *corev1.Namespace) []any {
	return []any{ns.Name, string(ns.Status.Phase), table.Age(c.clock, ns.CreationTimestamp)}
}
