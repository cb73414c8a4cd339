// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllerrevision

import (
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/pkg/registry/table"
)

const noController = "<none>"

// Columns prints ControllerRevisions with kube-apiserver's columns.
type Columns struct {
	clock clock.PassiveClock
}

var _ table.Columns[*appsv1.ControllerRevision] = Columns{}

// NewColumns returns columns that compute ages from the given clock.
func NewColumns(now clock.PassiveClock) Columns { return Columns{clock: now} }

// Definitions implements table.Columns. To match upstream, the Revision column has the type "string" although it holds numbers.
func (Columns) Definitions() []metav1.TableColumnDefinition {
	meta := metav1.ObjectMeta{}.SwaggerDoc()
	return []metav1.TableColumnDefinition{
		{Name: "Name", Type: "string", Format: "name", Description: meta["name"]},
		{Name: "Controller", Type: "string", Description: "Controller of the object"},
		{Name: "Revision", Type: "string", Description: appsv1.ControllerRevision{}.SwaggerDoc()["revision"]},
		{Name: "Age", Type: "string", Description: meta["creationTimestamp"]},
	}
}

// Cells implements table.Columns.
func (c Columns) Cells(revision *appsv1.ControllerRevision) []any {
	return []any{revision.Name, formatController(revision), revision.Revision, table.Age(c.clock, revision.CreationTimestamp)}
}

// formatController formats the revision's controlling owner, such as "daemonset.apps/name". If the owner's apiVersion is invalid,
// it returns "<none>". Upstream returns an error instead, but validation rejects such owners anyway.
func formatController(revision *appsv1.ControllerRevision) string {
	owner := metav1.GetControllerOfNoCopy(revision)
	if owner == nil {
		return noController
	}
	gv, err := schema.ParseGroupVersion(owner.APIVersion)
	if err != nil {
		return noController
	}
	kind := schema.GroupKind{Group: gv.Group, Kind: owner.Kind}
	if kind.Empty() {
		return owner.Name
	}
	return strings.ToLower(kind.String()) + "/" + owner.Name
}
