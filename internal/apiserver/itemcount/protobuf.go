// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package itemcount

import (
	"bytes"
	"reflect"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

const protobufPrefix = "k8s\x00"

// message describes the fields of a Go type by their numbers. Only the type tells a nested message from a string.
type message map[protowire.Number]field

type field struct {
	// of is the type of the field or of its entries. For a map, it is the map's type.
	of          reflect.Type
	structBytes int64
	// explicit is true if the field decodes to something even when it is empty. Kubernetes encodes every other field always.
	explicit bool
	// isJSON is true if the field holds a JSON document.
	isJSON bool
	// isFieldSet is true if that document is for the field manager, whose parser goes on after an error.
	isFieldSet bool
}

// Protobuf counts an object in the protobuf envelope of Kubernetes.
func (c *Counter) Protobuf(data []byte) Count {
	count := Count{Items: 1, Bytes: int64(len(data))}
	var envelope runtime.Unknown
	if content, found := bytes.CutPrefix(data, []byte(protobufPrefix)); !found || envelope.Unmarshal(content) != nil {
		return count
	}
	if kind := c.typeOf(envelope.GroupVersionKind()); kind == nil || !c.countMessage(&count, envelope.Raw, kind, 1) {
		return worstMessage(len(data))
	}
	return count
}

// worstMessage is the count of a message that cannot be followed. The decoder may still accept it: it takes a missing kind from
// the URL, and tolerates some encodings that protowire refuses.
func worstMessage(length int) Count {
	items := int64(length / 2)
	return Count{Items: items, Bytes: int64(length), StructBytes: items * anyStruct, Indents: items * min(items/2, maxDepth)}
}

// countMessage reports whether the message is well formed.
func (c *Counter) countMessage(count *Count, data []byte, t reflect.Type, depth int) bool {
	if depth > maxDepth {
		return false
	}
	fields := c.messageOf(t)
	for len(data) > 0 {
		number, wireType, tagLength := protowire.ConsumeTag(data)
		if tagLength < 0 {
			return false
		}
		length := protowire.ConsumeFieldValue(number, wireType, data[tagLength:])
		if length < 0 {
			return false
		}
		value := data[tagLength:][:length]
		data = data[tagLength+length:]
		// The decoder reads the key and the value of a map's entry by their types, whatever their tags say.
		if t.Kind() == reflect.Map && wireType != protowire.BytesType && (number == 1 || !isNumber(t.Elem())) {
			return false
		}
		f, known := fields[number]
		if !known {
			continue
		}
		// A map's entry has been counted, and stands for its key and its value.
		if isEmpty := length == 1 && value[0] == 0; (f.explicit || !isEmpty) && t.Kind() != reflect.Map {
			count.addItem(depth, f.structBytes)
		}
		if wireType != protowire.BytesType {
			continue
		}
		if content, _ := protowire.ConsumeBytes(value); !c.countContent(count, content, f, depth) {
			return false
		}
	}
	return true
}

func (c *Counter) countContent(count *Count, content []byte, f field, depth int) bool {
	switch {
	case f.isJSON:
		inner := c.JSON(content)
		count.Items += inner.Items - 1
		count.KeyItems += inner.KeyItems
		count.Indents += inner.Indents + (inner.Items-inner.KeyItems)*int64(depth)
		if f.isFieldSet {
			count.addKeyItems(max(embeddedItems(content)-inner.Items, 0))
		}
	case isNumber(f.of): // packed, each in at least one byte
		count.Items += int64(len(content))
	case f.of.Kind() != reflect.String && !isBytes(f.of):
		return c.countMessage(count, content, f.of, depth+1)
	}
	return true
}

func (c *Counter) messageOf(t reflect.Type) message {
	if found, ok := c.messages.Load(t); ok {
		return found.(message)
	}
	fields := message{}
	switch {
	case t == reflect.TypeFor[metav1.FieldsV1](): // with a build tag, it has no tagged field
		fields[1] = field{of: reflect.TypeFor[[]byte](), isJSON: true, isFieldSet: true}
	case t.Kind() == reflect.Map: // an entry, whose field 1 is its key
		fields[2] = field{of: indirect(t.Elem())}
	case t.Kind() == reflect.Slice: // a list as the value of a map
		fields[1] = field{of: indirect(t.Elem()), explicit: true}
	case t.Kind() == reflect.Struct:
		for structField := range t.Fields() {
			_, options, _ := strings.Cut(structField.Tag.Get("protobuf"), ",")
			digits, _, _ := strings.Cut(options, ",")
			if number, err := strconv.ParseInt(digits, 10, 32); err == nil {
				f := fieldOf(structField.Type)
				f.isJSON = structField.Name == "Raw"
				fields[protowire.Number(number)] = f
			}
		}
	}
	c.messages.Store(t, fields)
	return fields
}

func fieldOf(t reflect.Type) field {
	f := field{of: indirect(t), structBytes: structBytes(t), explicit: t.Kind() == reflect.Pointer || t.Kind() == reflect.Map}
	if t.Kind() == reflect.Slice && !isBytes(t) {
		f.explicit = true
		// A list with methods for protobuf is a message of its own.
		if _, isMessage := t.MethodByName("Marshal"); !isMessage {
			f.of = indirect(t.Elem())
		}
	}
	return f
}

func isNumber(t reflect.Type) bool { return t.Kind() >= reflect.Bool && t.Kind() <= reflect.Float64 }

func isBytes(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8
}
