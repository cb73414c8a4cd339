// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package itemcount measures an encoded object without decoding it. The length says little about the memory that decoding
// needs, because two bytes can become a whole struct.
//
// A malformed document is counted at least as far as a decoder would read it. Reporting it is left to the decoder.
package itemcount

import (
	"bytes"
	"reflect"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

const (
	// maxDepth is the nesting limit of the JSON, YAML and CBOR decoders.
	maxDepth = 10_000
	// anyStruct is the size that is assumed for a struct whose type is not known. It is a little more than that of a container.
	anyStruct = 512
	// An entry counts as at least this large, because a string can have as many validation errors as a struct. A map also has keys.
	minListEntry = 128
	minMapEntry  = 512
)

// Count describes a document. It is about the same in every media type.
type Count struct {
	// Items is the number of values, including lists and objects. Keys do not count, but the values in those of managedFields do.
	Items int64
	// KeyItems is how many of the items are in keys. Only the field manager decodes them.
	KeyItems int64
	// Bytes is the length of the document, with YAML aliases expanded.
	Bytes int64
	// StructBytes is the size of the Go values that the entries of its lists and maps decode to.
	StructBytes int64
	// Indents is the sum of the nesting levels of all items.
	Indents int64
}

func (c *Count) addItem(depth int, structBytes int64) {
	c.Items++
	c.Indents += int64(depth)
	c.StructBytes += structBytes
}

// Densest returns the most that a JSON document of this length can count, apart from its nesting.
func Densest(length int64) Count {
	items := length / int64(len("{},"))
	return Count{Items: items, Bytes: length, StructBytes: items * anyStruct}
}

// Counter counts documents. It is safe for concurrent use.
type Counter struct {
	schemes []*runtime.Scheme
	// entrySizes maps a JSON field name to the largest entries that a field of that name has in any kind.
	entrySizes func() map[string]entrySize
	// messages maps a reflect.Type to its message.
	messages sync.Map
}

// entrySize is the size of a field's entries if it is a list, and if it is a map.
type entrySize struct{ inList, inMap int64 }

// anyField is for a field whose name is not known.
func anyField() entrySize { return entrySize{inList: anyStruct, inMap: minMapEntry} }

// NewCounter returns a Counter that knows the kinds of the schemes.
func NewCounter(schemes ...*runtime.Scheme) *Counter {
	return &Counter{schemes: schemes, entrySizes: sync.OnceValue(func() map[string]entrySize {
		sizes, seen := map[string]entrySize{}, map[reflect.Type]bool{}
		for _, scheme := range schemes {
			for _, kind := range scheme.AllKnownTypes() {
				addEntrySizes(sizes, kind, seen)
			}
		}
		return sizes
	})}
}

func addEntrySizes(sizes map[string]entrySize, t reflect.Type, seen map[reflect.Type]bool) {
	if seen[t] {
		return
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		addEntrySizes(sizes, t.Elem(), seen)
	case reflect.Struct:
		for field := range t.Fields() {
			addEntrySizes(sizes, field.Type, seen)
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			size, entry := sizes[name], structBytes(field.Type)
			if name == "" || entry == 0 {
				continue
			}
			if field.Type.Kind() == reflect.Map {
				size.inMap = max(size.inMap, entry)
			} else {
				size.inList = max(size.inList, entry)
			}
			sizes[name] = size
		}
	}
}

// structBytes returns the size of an entry of t, or 0 unless t is a list or a map.
func structBytes(t reflect.Type) int64 {
	switch {
	case t.Kind() == reflect.Map:
		return max(int64(indirect(t.Elem()).Size()), minMapEntry)
	case t.Kind() == reflect.Slice && !isBytes(t):
		return max(int64(indirect(t.Elem()).Size()), minListEntry)
	}
	return 0
}

func indirect(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}

// Versioned converts an object of an internal type, such as that of CRDs, whose own JSON would have every empty field as an item.
func (c *Counter) Versioned(object runtime.Object) runtime.Object {
	for _, scheme := range c.schemes {
		kinds, _, err := scheme.ObjectKinds(object)
		if err != nil || len(kinds) > 1 || kinds[0].Version != runtime.APIVersionInternal {
			continue
		}
		if converted, err := scheme.ConvertToVersion(object, schema.GroupVersions(scheme.PrioritizedVersionsForGroup(kinds[0].Group))); err == nil {
			return converted
		}
	}
	return object
}

// typeOf returns the Go type of a kind, or nil.
func (c *Counter) typeOf(kind schema.GroupVersionKind) reflect.Type {
	for _, scheme := range c.schemes {
		if t := scheme.AllKnownTypes()[kind]; t != nil {
			return t
		}
	}
	return nil
}

// Stored counts an object as etcd stores it, before encryption.
func (c *Counter) Stored(data []byte) Count {
	switch {
	case bytes.HasPrefix(data, []byte(protobufPrefix)):
		return c.Protobuf(data)
	case bytes.HasPrefix(data, []byte(cborPrefix)):
		return c.CBOR(data)
	}
	return c.JSON(data)
}
