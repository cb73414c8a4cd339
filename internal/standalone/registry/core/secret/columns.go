// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package secret

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/pkg/registry/table"
)

// Columns prints Secrets with kube-apiserver's columns. The Data column shows the number of keys.
type Columns struct {
	clock clock.PassiveClock
}

var _ table.Columns[*corev1.Secret] = Columns{}

// NewColumns returns columns that compute ages with clock.
func NewColumns(clock clock.PassiveClock) Columns {
	return Columns{clock: clock}
}

// Definitions implements table.Columns.
func (Columns) Definitions() []metav1.TableColumnDefinition {
	metadata, fields := metav1.ObjectMeta{}.SwaggerDoc(), corev1.Secret{}.SwaggerDoc()
	return []metav1.TableColumnDefinition{
		{Name: "Name", Type: "string", Format: "name", Description: metadata["name"]},
		{Name: "Type", Type: "string", Description: fields["type"]},
		{Name: "Data", Type: "string", Description: fields["data"]},
		{Name: "Age", Type: "string", Description: metadata["creationTimestamp"]},
	}
}

// Cells implements table.Columns.
func (c Columns) Cells(secret *corev1.Secret) []any {
	return []any{secret.Name, string(secret.Type), int64(len(secret.Data)), table.Age(c.clock, secret.CreationTimestamp)}
}
