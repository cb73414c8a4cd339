// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package document

import (
	"reflect"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// ObjectMeta returns the ObjectMeta that an object embeds, or nil. It does not call GetObjectMeta, which a kind can
// redefine with another result.
func ObjectMeta(object runtime.Object) *metav1.ObjectMeta { return embedded[metav1.ObjectMeta](object) }

// TypeMeta returns the TypeMeta that an object embeds, or nil.
func TypeMeta(object runtime.Object) *metav1.TypeMeta {
	if typeMeta, ok := object.GetObjectKind().(*metav1.TypeMeta); ok {
		return typeMeta
	}
	return embedded[metav1.TypeMeta](object)
}

func embedded[T any](object runtime.Object) *T {
	pointer := reflect.ValueOf(object)
	if pointer.Kind() != reflect.Pointer || pointer.Elem().Kind() != reflect.Struct {
		return nil
	}
	v := pointer.Elem()
	for i := range v.NumField() {
		if field := v.Field(i); field.Type() == reflect.TypeFor[T]() && v.Type().Field(i).Anonymous {
			return field.Addr().Interface().(*T)
		}
	}
	return nil
}
