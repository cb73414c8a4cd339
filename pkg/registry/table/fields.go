// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package table

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/clock"
)

type object interface {
	runtime.Object
	metav1.Object
}

// Field is a column that shows one field of an object.
type Field[T runtime.Object] struct {
	Definition metav1.TableColumnDefinition
	// Value returns a string, int64, float64, bool, metav1.Time, metav1.Duration, resource.Quantity or intstr.IntOrString, or nil if
	// the field is not set.
	Value func(obj T) any
}

// FieldColumns returns a Name column, a column for each field, and an Age column.
func FieldColumns[T object](now clock.PassiveClock, fields ...Field[T]) Columns[T] {
	docs := metav1.ObjectMeta{}.SwaggerDoc()
	definitions := []metav1.TableColumnDefinition{{Name: "Name", Type: "string", Format: "name", Description: docs["name"]}}
	for _, f := range fields {
		definitions = append(definitions, f.Definition)
	}
	definitions = append(definitions, metav1.TableColumnDefinition{Name: "Age", Type: "date", Description: docs["creationTimestamp"]})
	return fieldColumns[T]{now: now, fields: fields, definitions: definitions}
}

type fieldColumns[T object] struct {
	now         clock.PassiveClock
	fields      []Field[T]
	definitions []metav1.TableColumnDefinition
}

func (c fieldColumns[T]) Definitions() []metav1.TableColumnDefinition { return c.definitions }

func (c fieldColumns[T]) Cells(obj T) []any {
	cells := append(make([]any, 0, len(c.definitions)), obj.GetName())
	for _, f := range c.fields {
		cells = append(cells, c.cell(f.Value(obj)))
	}
	return append(cells, Age(c.now, obj.GetCreationTimestamp()))
}

func (c fieldColumns[T]) cell(value any) any {
	switch v := value.(type) {
	case metav1.Time:
		if v.IsZero() {
			return nil
		}
		return Age(c.now, v)
	case metav1.Duration:
		return v.Duration.String()
	case resource.Quantity:
		return v.String()
	case intstr.IntOrString:
		return v.String()
	}
	return value
}
