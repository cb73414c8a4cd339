// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package sourcetable shows in the table of renamed DaemonSets that a source is stalled. The columns stay those of kube-apiserver.
package sourcetable

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/pkg/registry/apps/daemonset"
	daemonsetstorage "github.com/pinnace-io/pinnace/pkg/registry/apps/daemonset/storage"
	"github.com/pinnace-io/pinnace/pkg/registry/table"
)

const stalled = "Stalled"

// Extend changes the tables of the DaemonSet endpoints in a renamed group's storage, if it has any.
func Extend(storage map[string]rest.Storage, c clock.PassiveClock) {
	native := daemonset.NewColumns(c)
	ready := slices.IndexFunc(native.Definitions(), func(column metav1.TableColumnDefinition) bool { return column.Name == "Ready" })
	convertor := table.NewConvertor[*appsv1.DaemonSet](columns{Columns: native, ready: ready})
	for name, endpoint := range storage {
		switch generated := endpoint.(type) {
		case *daemonsetstorage.REST:
			generated.TableConvertor = convertor
		case *daemonsetstorage.StatusREST:
			storage[name] = statusEndpoint{StatusREST: generated, convertor: convertor}
		}
	}
}

type statusEndpoint struct {
	*daemonsetstorage.StatusREST
	convertor rest.TableConvertor
}

// ConvertToTable implements rest.TableConvertor.
func (e statusEndpoint) ConvertToTable(ctx context.Context, obj, options runtime.Object) (*metav1.Table, error) {
	return e.convertor.ConvertToTable(ctx, obj, options)
}

type columns struct {
	daemonset.Columns
	// ready is the index of the column with the number of ready pods.
	ready int
}

// Cells implements table.Columns. Nothing updates the counters of a stalled source.
func (c columns) Cells(ds *appsv1.DaemonSet) []any {
	cells := c.Columns.Cells(ds)
	for _, condition := range ds.Status.Conditions {
		// A DaemonSet that has only ever been stored keeps kube-apiserver's row, whose zeros are right.
		onlyStored := condition.Reason == "NamespaceNotEnabled" && ds.Status.DesiredNumberScheduled == 0
		if condition.Type == stalled && condition.Status == corev1.ConditionTrue && !onlyStored {
			cells[c.ready] = stalled
		}
	}
	return cells
}
