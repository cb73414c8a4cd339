// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package table_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/pkg/registry/table"
)

func TestFieldColumns(t *testing.T) {
	created := metav1.Unix(1000, 0)
	var fields []table.Field[*metav1.PartialObjectMetadata]
	for _, value := range []any{nil, int64(3), created, metav1.Time{}, metav1.Duration{Duration: time.Second}, resource.MustParse("1Gi"), intstr.FromInt32(80)} {
		fields = append(fields, table.Field[*metav1.PartialObjectMetadata]{Value: func(*metav1.PartialObjectMetadata) any { return value }})
	}
	columns := table.FieldColumns(clocktesting.NewFakePassiveClock(created.Add(5*time.Minute)), fields...)
	cells := columns.Cells(&metav1.PartialObjectMetadata{Name: "a", CreationTimestamp: created})
	if diff := cmp.Diff([]any{"a", nil, int64(3), "5m", nil, "1s", "1Gi", "80", "5m"}, cells); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	if got := len(columns.Definitions()); got != len(cells) {
		t.Errorf("got %d columns for %d cells", got, len(cells))
	}
}
