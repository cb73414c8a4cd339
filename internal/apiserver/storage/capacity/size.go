// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package capacity

import (
	"reflect"
	"time"
)

// heapSize estimates the memory that an API object uses, which can be many times its encoded size. A shared value is counted once
// for each reference to it.
func heapSize(object any) int64 { return referencedSize(reflect.ValueOf(object)) }

// referencedSize returns the bytes that v references through pointers, strings, slices and maps, excluding v itself.
func referencedSize(v reflect.Value) (size int64) {
	switch v.Kind() {
	case reflect.String:
		return int64(v.Len())
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			return int64(v.Elem().Type().Size()) + referencedSize(v.Elem())
		}
	case reflect.Slice:
		element := v.Type().Elem()
		size = int64(v.Len()) * int64(element.Size())
		if element.Kind() != reflect.Uint8 {
			for i := range v.Len() {
				size += referencedSize(v.Index(i))
			}
		}
	case reflect.Map:
		size = 2 * int64(v.Len()) * int64(v.Type().Key().Size()+v.Type().Elem().Size()) // maps are about half full
		for entry := v.MapRange(); entry.Next(); {
			size += referencedSize(entry.Key()) + referencedSize(entry.Value())
		}
	case reflect.Struct:
		if v.Type() != reflect.TypeFor[time.Time]() { // a time.Time points only to a shared Location
			for i := range v.NumField() {
				size += referencedSize(v.Field(i))
			}
		}
	}
	return size
}
