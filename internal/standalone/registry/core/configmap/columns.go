// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package configmap

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/pkg/registry/table"
)

// Columns prints ConfigMaps with kube-apiserver's columns. The Data column shows the number of keys.
type Columns struct {
	clock clock.PassiveClock
}

var _ table.Columns[*corev1.ConfigMap] = Columns{}

// NewColumns returns the ConfigMap columns. The clock is used to compute the Age column.
func NewColumns(clock clock.PassiveClock) Columns {
	return Columns{clock: clock}
}

// Definitions implements table.Columns.
func (Columns) Definitions() []metav1.TableColumnDefinition {
	metadata, fields := metav1.ObjectMeta{}.SwaggerDoc(), corev1.ConfigMap{}.SwaggerDoc()
	return []metav1.TableColumnDefinition{
		{Name: "Name", Type: "string", Format: "name", Description: metadata["name"]},
		{Name: "Data", Type: "string", Description: fields["data"]},
		{Name: "Age", Type: "string", Description: metadata["creationTimestamp"]},
	}
}

// Cells implements table.Columns.
func (c Columns) Cells(configMap *corev1.ConfigMap) []any {
	return []any{configMap.Name, int64(len(configMap.Data) + len(configMap.BinaryData)), table.Age(c.clock, configMap.CreationTimestamp)}
}
