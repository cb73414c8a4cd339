// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package etcd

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
	// longestAlike is how many bytes a value may have that objects share: longer ones are hardly ever the same.
	longestAlike = 256
	// longestFields is the same for the names of fields in managedFields. Those that a controller has are the same in all its objects.
	longestFields = 4 << 10
	// alikeBytes is how many a generation of such values has.
	alikeBytes = 1 << 20
	// perValue is about what a value takes beside its bytes: a map of one label has 336.
	perValue = 300
)

// alike has objects that are kept share what they have in common. A watch cache holds all objects of a resource, and in most of them much is the
// same: who asked, with which groups, the labels, the names of fields that a manager has.
//
// There are two generations of such values: when the young one is full, what was in no object since goes with the one before.
type alike struct {
	mu         sync.Mutex
	young, old map[content]reflect.Value // guarded by mu
	size       int                       // guarded by mu: of the young, in bytes
	scratch    []byte                    // guarded by mu
}

// content is what a value has, and two that are alike have the same.
type content struct {
	of    reflect.Type
	bytes string
}

// share replaces values in an object by equal ones that others have, too. Nobody may change it in place any more.
func (a *alike) share(object runtime.Object) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if v := reflect.ValueOf(object); v.Kind() == reflect.Pointer {
		a.walk(v.Elem())
	}
}

func (a *alike) walk(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		a.replace(v)
	case reflect.Map:
		a.replace(v)
	case reflect.Slice:
		switch v.Type().Elem().Kind() {
		case reflect.String:
			a.replace(v)
		case reflect.Struct, reflect.Pointer:
			for i := range v.Len() {
				a.walk(v.Index(i))
			}
		}
	case reflect.Pointer:
		if _, ok := v.Interface().(*metav1.FieldsV1); ok {
			a.replace(v)
		} else if v.Type().Elem().Kind() == reflect.Struct && !v.IsNil() {
			// Other pointers may be to a default that all have already.
			a.walk(v.Elem())
		}
	case reflect.Struct:
		if m, ok := v.Addr().Interface().(*metav1.ObjectMeta); ok {
			// What is left out no other object has.
			for _, field := range [...]any{&m.Namespace, &m.Labels, &m.Annotations, &m.OwnerReferences, &m.Finalizers, &m.ManagedFields} {
				a.walk(reflect.ValueOf(field).Elem())
			}
			return
		}
		for i := range v.NumField() {
			if field := v.Field(i); field.CanSet() {
				a.walk(field)
			}
		}
	}
}

// replace puts a value that is there already in the place of an equal one, or keeps this one for those to come.
func (a *alike) replace(v reflect.Value) {
	if v.IsZero() {
		return
	}
	var ok bool
	if a.scratch, ok = appendContent(a.scratch[:0], v); !ok {
		return
	}
	if found, ok := a.young[content{v.Type(), string(a.scratch)}]; ok { // no copy of the bytes is made
		v.Set(found)
		return
	}
	key := content{v.Type(), string(a.scratch)}
	kept, ok := a.old[key]
	if ok {
		v.Set(kept)
	} else {
		kept = reflect.New(v.Type()).Elem()
		if v.Kind() == reflect.Slice {
			// Whoever appends to it gets one of his own.
			v.Set(v.Slice3(0, v.Len(), v.Len()))
		}
		kept.Set(v)
	}
	size := len(key.bytes) + perValue
	if a.young == nil || a.size+size > alikeBytes {
		a.young, a.old, a.size = map[content]reflect.Value{}, a.young, 0
	}
	a.young[key] = kept
	a.size += size
}

// check returns an error if somebody has changed a value in place. Other objects have changed with it.
func (a *alike) check() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, generation := range []map[content]reflect.Value{a.young, a.old} {
		for key, value := range generation {
			if now, ok := appendContent(nil, value); !ok || string(now) != key.bytes {
				return fmt.Errorf("a %s of objects in memory was changed in place: it had %q and has %v", key.of, key.bytes, value)
			}
		}
	}
	return nil
}

// appendContent appends what a value has, each part with its length, and tells whether it may be shared.
func appendContent(to []byte, v reflect.Value) ([]byte, bool) {
	switch v.Kind() {
	case reflect.String:
		return appendString(to, v.String())
	case reflect.Slice:
		if v.IsNil() != (v.Len() == 0) || v.Len() > longestAlike {
			return to, false
		}
		to = binary.AppendUvarint(to, uint64(v.Len()))
		for i := range v.Len() {
			var ok bool
			if to, ok = appendContent(to, v.Index(i)); !ok {
				return to, false
			}
		}
	case reflect.Map:
		if v.Type().Key().Kind() != reflect.String || v.IsNil() != (v.Len() == 0) || v.Len() > longestAlike/2 || v.Type().Elem().Kind() == reflect.Struct {
			return to, false
		}
		to = binary.AppendUvarint(to, uint64(v.Len()))
		if one, ok := v.Interface().(map[string]string); ok && len(one) == 1 {
			// Most are labels like this, and reflection would allocate for each part.
			for key, value := range one {
				if to, ok = appendString(to, key); ok {
					to, ok = appendString(to, value)
				}
			}
			return to, ok
		}
		keys := v.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) })
		for _, key := range keys {
			var ok bool
			if to, ok = appendContent(to, key); !ok {
				return to, false
			}
			if to, ok = appendContent(to, v.MapIndex(key)); !ok {
				return to, false
			}
		}
	case reflect.Pointer:
		fields, ok := v.Interface().(*metav1.FieldsV1)
		size := len(fields.GetRawBytes()) // none when it's nil, too
		if !ok || size == 0 || size > longestFields {
			return to, false
		}
		return append(binary.AppendUvarint(to, uint64(size)), fields.GetRawBytes()...), true
	default:
		return to, false
	}
	return to, len(to) <= longestAlike
}

func appendString(to []byte, s string) ([]byte, bool) {
	if len(s) > longestAlike {
		return to, false
	}
	to = append(binary.AppendUvarint(to, uint64(len(s))), s...)
	return to, len(to) <= longestAlike
}

// alikeCodec decodes the events of watches.
type alikeCodec struct {
	runtime.Codec
	alike *alike
}

// Decode implements runtime.Decoder.
func (c alikeCodec) Decode(data []byte, defaults *schema.GroupVersionKind, into runtime.Object) (runtime.Object, *schema.GroupVersionKind, error) {
	object, kind, err := c.Codec.Decode(data, defaults, into)
	if err == nil {
		c.alike.share(object)
	}
	return object, kind, err
}

// alikeDecoder decodes the objects of lists. One that is read by itself may be changed.
type alikeDecoder struct {
	etcd3.Decoder
	alike *alike
}

// DecodeListItem implements etcd3.Decoder.
func (d alikeDecoder) DecodeListItem(ctx context.Context, data []byte, revision uint64, newItem func() runtime.Object) (runtime.Object, error) {
	object, err := d.Decoder.DecodeListItem(ctx, data, revision, newItem)
	if err == nil {
		d.alike.share(object)
	}
	return object, err
}
