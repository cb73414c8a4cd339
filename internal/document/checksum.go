// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package document

import (
	"encoding"
	"encoding/json"
	"hash/maphash"
	"math"
	"reflect"
)

// Checksummer reveals whether Go code has changed an object since it was decoded from its document. It is several times faster than
// hashing the object's JSON. Values with different JSON have different sums; the reverse need not hold.
type Checksummer struct {
	seed maphash.Seed
	root *layout
}

// layout holds what reflection would otherwise look up for each value of a type.
type layout struct {
	// encodes is true if only the JSON encoding says what a value means.
	encodes bool
	// key and elem are set as in reflect.Type. fields has an entry for each field of a struct, which is nil if JSON omits it.
	key, elem *layout
	fields    []*layout
}

// NewChecksummer returns a Checksummer for the values of one type. Its sums are valid only in this process.
func NewChecksummer(t reflect.Type) Checksummer {
	return Checksummer{maphash.MakeSeed(), layoutOf(t, map[reflect.Type]*layout{})}
}

func layoutOf(t reflect.Type, known map[reflect.Type]*layout) *layout {
	if l, ok := known[t]; ok {
		return l
	}
	pointer := reflect.PointerTo(t)
	l := &layout{encodes: pointer.Implements(reflect.TypeFor[json.Marshaler]()) || pointer.Implements(reflect.TypeFor[encoding.TextMarshaler]())}
	known[t] = l
	switch t.Kind() {
	case reflect.Map:
		l.key, l.elem = layoutOf(t.Key(), known), layoutOf(t.Elem(), known)
	case reflect.Pointer, reflect.Slice, reflect.Array:
		l.elem = layoutOf(t.Elem(), known)
	case reflect.Struct:
		l.fields = make([]*layout, t.NumField())
		for i := range l.fields {
			if field := t.Field(i); (field.IsExported() || field.Anonymous) && field.Tag.Get("json") != "-" {
				l.fields[i] = layoutOf(field.Type, known)
			}
		}
	case reflect.Interface:
		l.encodes = true
	}
	return l
}

// Sum returns the checksum of the value that a pointer refers to. It fails if a custom JSON encoding does.
func (c Checksummer) Sum(pointer any) (uint64, error) {
	walk := checksumWalk{seed: c.seed}
	sum := walk.sum(reflect.ValueOf(pointer).Elem(), c.root)
	return sum, walk.err
}

type checksumWalk struct {
	seed maphash.Seed
	err  error
}

func (w *checksumWalk) mix(a, b uint64) uint64 { return maphash.Comparable(w.seed, [2]uint64{a, b}) }

func (w *checksumWalk) sum(v reflect.Value, l *layout) (sum uint64) {
	switch kind := v.Kind(); {
	case l.encodes && v.CanInterface():
		return w.encoded(v)
	case kind == reflect.String:
		return maphash.String(w.seed, v.String())
	case kind == reflect.Bool && v.Bool():
		return 1
	case v.CanInt():
		return uint64(v.Int())
	case v.CanUint():
		return v.Uint()
	case v.CanFloat():
		return math.Float64bits(v.Float())
	case kind == reflect.Pointer && !v.IsNil():
		return w.mix(1, w.sum(v.Elem(), l.elem))
	case kind == reflect.Struct:
		for i, field := range l.fields {
			if field != nil {
				sum = w.mix(sum, w.sum(v.Field(i), field))
			}
		}
	case kind == reflect.Slice && !v.IsNil() && v.Type().Elem().Kind() == reflect.Uint8 && !l.elem.encodes:
		return maphash.Bytes(w.seed, v.Bytes())
	case kind == reflect.Slice && !v.IsNil(), kind == reflect.Array:
		sum = 1
		for i := range v.Len() {
			sum = w.mix(sum, w.sum(v.Index(i), l.elem))
		}
	case kind == reflect.Map && !v.IsNil():
		sum = 1
		for entry := v.MapRange(); entry.Next(); {
			sum += w.mix(w.sum(entry.Key(), l.key), w.sum(entry.Value(), l.elem)) // in any order
		}
	}
	return sum
}

func (w *checksumWalk) encoded(v reflect.Value) uint64 {
	if v.IsZero() {
		return 0
	}
	if v.CanAddr() {
		v = v.Addr()
	}
	text, err := json.Marshal(v.Interface())
	if err != nil {
		w.err = err
	}
	return maphash.Bytes(w.seed, text)
}
