// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package table converts objects and lists to the meta.k8s.io Tables that kubectl get prints.
//
// This package is meant for import by other modules.
//
// A resource implements [Columns], or builds them from field accessors with [FieldColumns]. [NewConvertor] adds the
// row objects, list metadata and the noHeaders option, as pkg/printers in k8s.io/kubernetes does.
package table

import (
	"context"
	"fmt"
	"reflect"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/utils/clock"
)

// Columns defines the table output of one kind. T is a pointer to the kind's Go type.
type Columns[T runtime.Object] interface {
	// Definitions returns all columns in order, including those with a non-zero priority, which kubectl shows with "-o
	// wide". Callers must not modify the result.
	Definitions() []metav1.TableColumnDefinition
	// Cells returns one value for each column of one object. Values are strings, int64, bool, or nil.
	Cells(obj T) []any
}

// MetadataView is an optional interface that a Columns implementation can provide to change the metadata in each row.
//
// Unless a client sets includeObject=Object, a row carries only the object's metadata. kube-apiserver takes that metadata from
// its internal type, where it can differ from the served version. For example, a DaemonSet's template generation is an annotation
// in v1 but a spec field in the internal type, so rows omit the annotation.
type MetadataView[T runtime.Object] interface {
	// Metadata returns the object whose metadata to show. It must not modify obj, which may be shared.
	Metadata(obj T) T
}

// NewConvertor returns a table convertor that accepts a T or a list of T. For any other type, or if columns is nil, the convertor
// returns the same error as kube-apiserver does for a type without a printer.
//
// Table options must be nil or *metav1.TableOptions. NoHeaders omits the column definitions. IncludeObject only decides whether a
// row holds the object or its MetadataView. The request handler later removes the parts that the client did not ask for.
func NewConvertor[T runtime.Object](columns Columns[T]) rest.TableConvertor {
	return convertor[T]{columns: columns}
}

// Age formats the time elapsed since a timestamp as kubectl does, such as "5m12s" or "3d". The zero time is shown as "<unknown>".
func Age(now clock.PassiveClock, moment metav1.Time) string {
	if moment.IsZero() {
		return "<unknown>"
	}
	return duration.HumanDuration(now.Since(moment.Time))
}

type convertor[T runtime.Object] struct {
	columns Columns[T]
}

// ConvertToTable implements rest.TableConvertor.
func (c convertor[T]) ConvertToTable(_ context.Context, obj, tableOptions runtime.Object) (*metav1.Table, error) {
	var options metav1.TableOptions
	if tableOptions != nil {
		given, ok := tableOptions.(*metav1.TableOptions)
		if !ok {
			return nil, fmt.Errorf("unrecognized type %T for table options, can't display tabular output", tableOptions)
		}
		if given != nil {
			options = *given
		}
	}

	rows, err := c.rows(obj, options.IncludeObject)
	if err != nil {
		return nil, err
	}
	table := &metav1.Table{ListMeta: listMeta(obj), Rows: rows}
	if !options.NoHeaders {
		table.ColumnDefinitions = c.columns.Definitions()
	}
	return table, nil
}

// rows returns a non-nil slice on success, so that an empty list encodes as [] and not null.
func (c convertor[T]) rows(obj runtime.Object, include metav1.IncludeObjectPolicy) ([]metav1.TableRow, error) {
	if c.columns == nil {
		return nil, noHandler(obj)
	}
	if one, ok := obj.(T); ok {
		return []metav1.TableRow{c.row(one, include)}, nil
	}
	if !isListOf[T](obj) {
		return nil, noHandler(obj)
	}

	rows := make([]metav1.TableRow, 0, meta.LenList(obj))
	err := meta.EachListItem(obj, func(item runtime.Object) error {
		rows = append(rows, c.row(item.(T), include)) // isListOf checked the type
		return nil
	})
	if err != nil {
		return nil, err
	}
	return rows, nil
}

func (c convertor[T]) row(obj T, include metav1.IncludeObjectPolicy) metav1.TableRow {
	shown := obj
	// Apply the MetadataView even with includeObject=None. With that option, a watch still sends metadata in the bookmark event
	// that follows the initial events.
	if view, ok := c.columns.(MetadataView[T]); ok && include != metav1.IncludeObject {
		shown = view.Metadata(obj)
	}
	return metav1.TableRow{Cells: c.columns.Cells(obj), Object: runtime.RawExtension{Object: shown}}
}

// isListOf reports whether obj is a list whose item type is T. This works even if the list is empty.
func isListOf[T runtime.Object](obj runtime.Object) bool {
	items, err := meta.GetItemsPtr(obj)
	if err != nil {
		return false
	}
	item, want := reflect.TypeOf(items).Elem().Elem(), reflect.TypeFor[T]()
	return item == want || reflect.PointerTo(item) == want
}

func listMeta(obj runtime.Object) metav1.ListMeta {
	if list, err := meta.ListAccessor(obj); err == nil {
		return metav1.ListMeta{
			ResourceVersion:    list.GetResourceVersion(),
			Continue:           list.GetContinue(),
			RemainingItemCount: list.GetRemainingItemCount(),
		}
	}
	if one, err := meta.CommonAccessor(obj); err == nil {
		return metav1.ListMeta{ResourceVersion: one.GetResourceVersion()}
	}
	return metav1.ListMeta{}
}

func noHandler(obj runtime.Object) error {
	return fmt.Errorf("no table handler registered for this type %T", obj)
}
