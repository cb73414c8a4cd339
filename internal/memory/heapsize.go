// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package memory

import (
	"reflect"
	"time"
)

// SizeOf estimates the memory that an API object uses, which can be many times its encoded size. A shared value is counted once
// for each reference to it.
func SizeOf(object any) int64 { return ReferencedSize(reflect.ValueOf(object)) }

// ReferencedSize returns the bytes that v references through pointers, strings, slices and maps, excluding v itself.
func ReferencedSize(v reflect.Value) (size int64) {
	switch v.Kind() {
	case reflect.String:
		return int64(v.Len())
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			return int64(v.Elem().Type().Size()) + ReferencedSize(v.Elem())
		}
	case reflect.Slice:
		element := v.Type().Elem()
		size = int64(v.Len()) * int64(element.Size())
		if element.Kind() != reflect.Uint8 {
			for i := range v.Len() {
				size += ReferencedSize(v.Index(i))
			}
		}
	case reflect.Map:
		size = 2 * int64(v.Len()) * int64(v.Type().Key().Size()+v.Type().Elem().Size()) // maps are about half full
		for entry := v.MapRange(); entry.Next(); {
			size += ReferencedSize(entry.Key()) + ReferencedSize(entry.Value())
		}
	case reflect.Struct:
		if v.Type() != reflect.TypeFor[time.Time]() { // a time.Time points only to a shared Location
			for i := range v.NumField() { //nolint:modernize // Fields would describe each field, for every object that is measured
				size += ReferencedSize(v.Field(i))
			}
		}
	}
	return size
}
