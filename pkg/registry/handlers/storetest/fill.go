// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storetest

import (
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// filled returns a copy of sample in which all fields outside the metadata have values that derive from n.
// With an index, only that field has.
func filled[T runtime.Object](sample T, n int, index ...int) T {
	obj := sample.DeepCopyObject().(T)
	fill(reflect.ValueOf(obj).Elem().FieldByIndex(index), n, nil)
	return obj
}

// fieldIndexes returns the fields of an object's spec and status, and its other fields outside the metadata.
func fieldIndexes(object reflect.Type) (indexes [][]int) {
	for field := range object.Fields() {
		isSection := field.Name == "Spec" || field.Name == "Status"
		switch {
		case isSection && field.Type.Kind() == reflect.Struct:
			for inner := range field.Type.Fields() {
				indexes = append(indexes, slices.Concat(field.Index, inner.Index))
			}
		case field.Name != "TypeMeta" && field.Name != "ObjectMeta":
			indexes = append(indexes, field.Index)
		}
	}
	return indexes
}

// fill leaves out the types with an encoding of their own that it does not know. parents ends a recursive type.
func fill(v reflect.Value, n int, parents []reflect.Type) {
	if !v.CanSet() || slices.Contains(parents, v.Type()) {
		return
	}
	switch value := v.Addr().Interface().(type) {
	case *metav1.Time:
		*value = metav1.Unix(1e9+int64(n), 0)
	case *metav1.Duration:
		value.Duration = time.Duration(n) * time.Second
	case *resource.Quantity:
		*value = *resource.NewQuantity(int64(n), resource.DecimalSI)
	case *runtime.RawExtension:
		*value = runtime.RawExtension{Raw: []byte(`{"value":` + strconv.Itoa(n) + "}")}
	case *intstr.IntOrString:
		*value = intstr.FromInt(n)
	case *metav1.TypeMeta, *metav1.ObjectMeta, json.Marshaler, encoding.TextMarshaler:
	default:
		fillByKind(v, n, append(parents, v.Type()))
	}
}

func fillByKind(v reflect.Value, n int, parents []reflect.Type) {
	newValue := func(t reflect.Type) reflect.Value {
		value := reflect.New(t).Elem()
		fill(value, n, parents)
		return value
	}
	switch kind := v.Kind(); {
	case v.CanInt():
		v.SetInt(int64(n))
	case v.CanUint():
		v.SetUint(uint64(n))
	case v.CanFloat():
		v.SetFloat(float64(n))
	case kind == reflect.Bool:
		v.SetBool(n%2 == 1)
	case kind == reflect.String:
		v.SetString("value" + strconv.Itoa(n))
	case kind == reflect.Pointer:
		v.Set(newValue(v.Type().Elem()).Addr())
	case kind == reflect.Slice:
		v.Set(reflect.Append(reflect.Zero(v.Type()), newValue(v.Type().Elem())))
	case kind == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(newValue(v.Type().Key()), newValue(v.Type().Elem()))
	case kind == reflect.Struct:
		for _, field := range v.Fields() {
			fill(field, n, parents)
		}
	}
}
