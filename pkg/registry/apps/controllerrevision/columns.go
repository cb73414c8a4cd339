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

// noController is shown for a revision without a controller owner.
const noController = "<none>"

// Columns prints ControllerRevisions with kube-apiserver's columns.
type Columns struct {
	clock clock.PassiveClock
}

var _ table.Columns[*appsv1.ControllerRevision] = Columns{}

// NewColumns returns columns that compute ages from the given clock.
func NewColumns(now clock.PassiveClock) Columns { return Columns{clock: now} }

// Definitions implements table.Columns. As upstream, Revision is declared as a string although its cells are numbers.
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
	return []any{revision.Name, controller(revision), revision.Revision, table.Age(c.clock, revision.CreationTimestamp)}
}

// controller formats the controller owner, such as "daemonset.apps/name". An unparsable apiVersion is shown as no
// controller. Upstream returns an error instead, but validation rejects such owners anyway.
func controller(revision *appsv1.ControllerRevision) string {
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
