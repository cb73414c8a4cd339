// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package lease

import (
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"

	"github.com/pinnace-io/pinnace/pkg/registry/table"
)

// Columns prints Leases with kube-apiserver's columns.
type Columns struct {
	clock clock.PassiveClock
}

var _ table.Columns[*coordinationv1.Lease] = Columns{}

// NewColumns returns columns that compute ages from the given clock.
func NewColumns(clock clock.PassiveClock) Columns {
	return Columns{clock: clock}
}

// Definitions implements table.Columns.
func (Columns) Definitions() []metav1.TableColumnDefinition {
	doc := metav1.ObjectMeta{}.SwaggerDoc()
	return []metav1.TableColumnDefinition{
		{Name: "Name", Type: "string", Format: "name", Description: doc["name"]},
		{Name: "Holder", Type: "string", Description: coordinationv1.LeaseSpec{}.SwaggerDoc()["holderIdentity"]},
		{Name: "Age", Type: "string", Description: doc["creationTimestamp"]},
	}
}

// Cells implements table.Columns.
func (c Columns) Cells(lease *coordinationv1.Lease) []any {
	return []any{lease.Name, ptr.Deref(lease.Spec.HolderIdentity, ""), table.Age(c.clock, lease.CreationTimestamp)}
}
