// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package table_test

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/pkg/registry/table"
)

func ExampleFieldColumns() {
	created := metav1.Unix(1000, 0)
	columns := table.FieldColumns(clocktesting.NewFakePassiveClock(created.Add(5*time.Minute)), table.Field[*corev1.Pod]{
		Definition: metav1.TableColumnDefinition{Name: "Node", Type: "string"},
		Value:      func(pod *corev1.Pod) any { return pod.Spec.NodeName },
	})

	cells := columns.Cells(&corev1.Pod{Name: "web", CreationTimestamp: created, Spec: corev1.PodSpec{NodeName: "node-1"}})
	for i, column := range columns.Definitions() {
		fmt.Printf("%s: %v\n", column.Name, cells[i])
	}
	// Output:
	// Name: web
	// Node: node-1
	// Age: 5m
}
