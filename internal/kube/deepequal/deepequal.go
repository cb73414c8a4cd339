// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package deepequal compares API objects. They are trees, so it needs none of the bookkeeping for cycles that makes up most of the
// cost of reflect.DeepEqual and equality.Semantic.
package deepequal

import (
	"bytes"
	"reflect"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/conversion"
)

// Semantic returns the same result as equality.Semantic.DeepEqual.
func Semantic[T any](a, b *T) bool {
	return comparer{rules: equality.Semantic, emptyIsNil: true}.equal(reflect.ValueOf(a), reflect.ValueOf(b))
}

// Identical reports whether two values of one type have the same content, also in unexported fields.
func Identical(a, b reflect.Value) bool { return comparer{}.equal(a, b) }

type comparer struct {
	// rules compare the struct types that have an equality of their own.
	rules      conversion.Equalities
	emptyIsNil bool
}

func (c comparer) equal(a, b reflect.Value) bool {
	switch a.Kind() {
	case reflect.String:
		return a.String() == b.String()
	case reflect.Pointer:
		if a.IsNil() || b.IsNil() {
			return a.IsNil() == b.IsNil()
		}
		return a.Pointer() == b.Pointer() || c.equal(a.Elem(), b.Elem())
	case reflect.Struct:
		return c.equalStructs(a, b)
	case reflect.Slice:
		return c.sameLength(a, b) && c.equalItems(a, b)
	case reflect.Map:
		return c.sameLength(a, b) && c.equalEntries(a, b)
	case reflect.Interface:
		if a.IsNil() || b.IsNil() {
			return a.IsNil() == b.IsNil()
		}
		return a.Elem().Type() == b.Elem().Type() && c.equal(a.Elem(), b.Elem())
	case reflect.Array:
		return c.equalItems(a, b)
	case reflect.Func:
		return a.IsNil() && b.IsNil()
	default:
		return a.Equal(b)
	}
}

func (c comparer) equalStructs(a, b reflect.Value) bool {
	if rule, found := c.rules.Equalities[a.Type()]; found {
		return Identical(a, b) || rule.Call([]reflect.Value{a, b})[0].Bool()
	}
	for i := range a.NumField() {
		if !c.equal(a.Field(i), b.Field(i)) {
			return false
		}
	}
	return true
}

func (c comparer) sameLength(a, b reflect.Value) bool {
	return a.Len() == b.Len() && (c.emptyIsNil || a.IsNil() == b.IsNil())
}

func (c comparer) equalItems(a, b reflect.Value) bool {
	if a.Kind() == reflect.Slice && a.Type().Elem().Kind() == reflect.Uint8 {
		return bytes.Equal(a.Bytes(), b.Bytes())
	}
	for i := range a.Len() {
		if !c.equal(a.Index(i), b.Index(i)) {
			return false
		}
	}
	return true
}

func (c comparer) equalEntries(a, b reflect.Value) bool {
	if a.Len() == 0 {
		return true
	}
	for entries := a.MapRange(); entries.Next(); {
		if other := b.MapIndex(entries.Key()); !other.IsValid() || !c.equal(entries.Value(), other) {
			return false
		}
	}
	return true
}
