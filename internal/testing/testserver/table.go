// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testserver

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// AcceptTable is the Accept header that requests a Table.
const AcceptTable = "application/json;as=Table;v=v1;g=meta.k8s.io"

// Descriptions of the columns that all kinds have.
const (
	NameDescription = "Name must be unique within a namespace. Is required when creating resources, although some resources may allow a client to request " +
		"the generation of an appropriate name automatically. Name is primarily intended for creation idempotence and configuration definition. " +
		"Cannot be updated. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names#names"
	AgeDescription = "CreationTimestamp is a timestamp representing the server time when this object was created. It is not guaranteed to be set in " +
		"happens-before order across separate operations. Clients may not set this value. It is represented in RFC3339 form and is in UTC.\n\n" +
		"Populated by the system. Read-only. Null for lists. More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#metadata"
)

// Column returns an expected column definition.
func Column(name, columnType, format string, priority float64, description string) any {
	return map[string]any{"name": name, "type": columnType, "format": format, "description": description, "priority": priority}
}

// Row returns an expected table row.
func Row(object any, cells ...any) any {
	return map[string]any{"cells": cells, "object": object}
}

// WantTable compares a whole Table. In each row, the cell at index ageAt must be an age in seconds. It is replaced with "AGE"
// before the comparison.
func WantTable(t *testing.T, table map[string]any, columns []any, ageAt int, rows ...any) {
	t.Helper()
	got := ToObject(t, table)
	ScrubField(t, got["metadata"].(map[string]any), "resourceVersion", AnyVersion, VersionPattern.MatchString)
	gotRows, _ := got["rows"].([]any)
	for _, row := range gotRows {
		cells := row.(map[string]any)["cells"].([]any)
		if age, _ := cells[ageAt].(string); len(age) < 2 || age[len(age)-1] != 's' {
			t.Errorf("the age cell is %v, want an age in seconds", cells[ageAt])
		}
		cells[ageAt] = "AGE"
	}
	if rows == nil {
		rows = []any{}
	}
	want := map[string]any{
		"kind": "Table", "apiVersion": "meta.k8s.io/v1", "metadata": map[string]any{"resourceVersion": AnyVersion}, "columnDefinitions": columns, "rows": rows,
	}
	if columns == nil {
		want["columnDefinitions"] = nil
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the table differs (-want +got):\n%s", diff)
	}
}

// PartialMetadata returns object as PartialObjectMetadata. It omits a DaemonSet's template generation annotation, because
// kube-apiserver takes the metadata from its internal DaemonSet type, which does not have that annotation.
func PartialMetadata(t *testing.T, object map[string]any) map[string]any {
	t.Helper()
	metadata := ToObject(t, object)["metadata"].(map[string]any)
	if annotations, ok := metadata["annotations"].(map[string]any); ok {
		delete(annotations, TemplateGeneration)
		if len(annotations) == 0 {
			delete(metadata, "annotations")
		}
	}
	return map[string]any{"kind": "PartialObjectMetadata", "apiVersion": "meta.k8s.io/v1", "metadata": metadata}
}
