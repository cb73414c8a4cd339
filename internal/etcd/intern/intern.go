// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package intern reduces the memory usage of watch caches by making decoded objects share equal strings, string slices, maps and
// managedFields. Objects of one resource often have equal values, such as labels or the username in a CSR.
//
// Sharing is safe for two reasons. First, k8s.io/apiserver deep-copies objects from lists and watches before it modifies their
// maps or slices. Second, the etcd3 store decodes single-object reads with Decoder.Decode, and this package does not intern those
// results.
package intern

import (
	"context"
	"encoding/binary"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/storage/etcd3"
)

const (
	// maxValueBytes is the size limit of an interned value. Larger values rarely repeat.
	maxValueBytes = 256
	// maxFieldsBytes is the size limit of an interned managedFields field set. Objects written by one controller often have equal
	// sets.
	maxFieldsBytes  = 16 << 10
	generationBytes = 1 << 20
	// entryOverhead approximates the fixed size of a pool entry, in bytes. For example, a map with one label takes 336 bytes.
	entryOverhead = 300
)

// Pool holds interned values in two generations. When the young generation is full, it replaces the old generation,
// which evicts the values that were not used in the meantime. The zero value is ready to use.
type Pool struct {
	mu         sync.Mutex
	young, old map[poolKey]reflect.Value // guarded by mu
	size       int                       // guarded by mu: size of young in bytes
	scratch    []byte                    // guarded by mu
}

// poolKey identifies a pooled value. Two values have the same key only if they are equal.
type poolKey struct {
	typ   reflect.Type
	bytes string
}

// intern replaces an object's values with pooled ones, which must not be modified in place afterwards.
func (p *Pool) intern(object runtime.Object) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if v := reflect.ValueOf(object); v.Kind() == reflect.Pointer {
		p.walk(v.Elem())
	}
}

func (p *Pool) walk(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		p.replace(v)
	case reflect.Map:
		p.replace(v)
	case reflect.Slice:
		switch v.Type().Elem().Kind() {
		case reflect.String:
			p.replace(v)
		case reflect.Struct, reflect.Pointer:
			for i := range v.Len() {
				p.walk(v.Index(i))
			}
		}
	case reflect.Pointer:
		if _, ok := reflect.TypeAssert[*metav1.FieldsV1](v); ok {
			p.replace(v)
		} else if v.Type().Elem().Kind() == reflect.Struct && !v.IsNil() {
			// Pointers to scalars are skipped, because they may point to a default value that other objects also use.
			p.walk(v.Elem())
		}
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[metav1.TypeMeta]() {
			return // the address of Kind identifies the object's document; see internal/kube/document
		}
		if m, ok := reflect.TypeAssert[*metav1.ObjectMeta](v.Addr()); ok {
			// Intern only these fields. The other metadata fields are unique to each object.
			for _, field := range [...]any{&m.Namespace, &m.Labels, &m.Annotations, &m.OwnerReferences, &m.Finalizers, &m.ManagedFields} {
				p.walk(reflect.ValueOf(field).Elem())
			}
			return
		}
		for i := range v.NumField() { //nolint:modernize // Fields would describe each field, for every decoded object
			if field := v.Field(i); field.CanSet() {
				p.walk(field)
			}
		}
	}
}

// replace sets v to an equal pooled value, or adds v to the pool.
func (p *Pool) replace(v reflect.Value) {
	if v.IsZero() {
		return
	}
	var ok bool
	if p.scratch, ok = appendKey(p.scratch[:0], v); !ok {
		return
	}
	if found, ok := p.young[poolKey{v.Type(), string(p.scratch)}]; ok { // this string conversion does not copy the bytes
		v.Set(found)
		return
	}
	key := poolKey{v.Type(), string(p.scratch)}
	pooled, ok := p.old[key]
	if ok {
		v.Set(pooled)
	} else {
		pooled = reflect.New(v.Type()).Elem()
		if v.Kind() == reflect.Slice {
			// Limit the capacity to the length, so that a later append copies the slice instead of modifying the shared array.
			v.Set(v.Slice3(0, v.Len(), v.Len()))
		}
		pooled.Set(v)
	}
	size := len(key.bytes) + entryOverhead
	if p.young == nil || p.size+size > generationBytes {
		p.young, p.old, p.size = map[poolKey]reflect.Value{}, p.young, 0
	}
	p.young[key] = pooled
	p.size += size
}

// Verify returns an error if a pooled value was modified in place, which corrupts every object that shares it.
func (p *Pool) Verify() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, generation := range []map[poolKey]reflect.Value{p.young, p.old} {
		for key, value := range generation {
			if now, ok := appendKey(nil, value); !ok || string(now) != key.bytes {
				return fmt.Errorf("an interned %s was modified in place: was %q, is %v", key.typ, key.bytes, value)
			}
		}
	}
	return nil
}

// appendKey appends a length-prefixed encoding of v and reports whether v can be interned.
func appendKey(dst []byte, v reflect.Value) ([]byte, bool) {
	switch v.Kind() {
	case reflect.String:
		return appendString(dst, v.String())
	case reflect.Slice:
		if v.IsNil() != (v.Len() == 0) || v.Len() > maxValueBytes {
			return dst, false
		}
		dst = binary.AppendUvarint(dst, uint64(v.Len()))
		for i := range v.Len() {
			var ok bool
			if dst, ok = appendKey(dst, v.Index(i)); !ok {
				return dst, false
			}
		}
	case reflect.Map:
		if v.Type().Key().Kind() != reflect.String || v.IsNil() != (v.Len() == 0) || v.Len() > maxValueBytes/2 || v.Type().Elem().Kind() == reflect.Struct {
			return dst, false
		}
		dst = binary.AppendUvarint(dst, uint64(v.Len()))
		if one, ok := reflect.TypeAssert[map[string]string](v); ok && len(one) == 1 {
			// This fast path for a map with one entry avoids reflection, which would allocate.
			for key, value := range one {
				if dst, ok = appendString(dst, key); ok {
					dst, ok = appendString(dst, value)
				}
			}
			return dst, ok
		}
		keys := v.MapKeys()
		slices.SortFunc(keys, func(x, y reflect.Value) int { return strings.Compare(x.String(), y.String()) })
		for _, key := range keys {
			var ok bool
			if dst, ok = appendKey(dst, key); !ok {
				return dst, false
			}
			if dst, ok = appendKey(dst, v.MapIndex(key)); !ok {
				return dst, false
			}
		}
	case reflect.Pointer:
		fields, ok := reflect.TypeAssert[*metav1.FieldsV1](v)
		size := len(fields.GetRawBytes()) // 0 for nil
		if !ok || size == 0 || size > maxFieldsBytes {
			return dst, false
		}
		return append(binary.AppendUvarint(dst, uint64(size)), fields.GetRawBytes()...), true
	default:
		return dst, false
	}
	return dst, len(dst) <= maxValueBytes
}

func appendString(dst []byte, s string) ([]byte, bool) {
	if len(s) > maxValueBytes {
		return dst, false
	}
	dst = append(binary.AppendUvarint(dst, uint64(len(s))), s...)
	return dst, len(dst) <= maxValueBytes
}

// Wrap returns a codec and a decoder for etcd3.New that intern the objects of watch events and lists.
func (p *Pool) Wrap(codec runtime.Codec, decoder etcd3.Decoder) (runtime.Codec, etcd3.Decoder) {
	return watchCodec{codec, p}, listDecoder{decoder, p}
}

// watchCodec interns the objects of watch events. The etcd3 store decodes only watch events with its codec.
type watchCodec struct {
	runtime.Codec
	pool *Pool
}

func (c watchCodec) Decode(data []byte, defaults *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	object, kind, err := c.Codec.Decode(data, defaults, into)
	if err == nil {
		c.pool.intern(object)
	}
	return object, kind, err
}

// listDecoder interns list items. It does not intern the results of single-object reads, because callers may modify those.
type listDecoder struct {
	etcd3.Decoder
	pool *Pool
}

func (d listDecoder) DecodeListItem(ctx context.Context, data []byte, revision uint64, newItem func() runtime.Object) (runtime.Object, error) {
	object, err := d.Decoder.DecodeListItem(ctx, data, revision, newItem)
	if err == nil {
		d.pool.intern(object)
	}
	return object, err
}
