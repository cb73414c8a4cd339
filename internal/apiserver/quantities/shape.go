// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package quantities

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	"k8s.io/apimachinery/pkg/api/resource"
)

// shape describes where a Go type has quantities. It omits the fields that have none.
type shape struct {
	isQuantity, isMap bool
	// entries is set for a list or a map.
	entries *shape
	// named and inlined have the fields of a struct in JSON, and numbered has them in protobuf.
	named    map[string]*shape
	inlined  []*shape
	numbered map[protowire.Number]*shape
}

// shapeOf returns nil if t has no quantities.
func shapeOf(t reflect.Type, known map[reflect.Type]*shape) *shape {
	if t.Kind() == reflect.Pointer {
		return shapeOf(t.Elem(), known)
	}
	if s, ok := known[t]; ok {
		return s
	}
	if !hasQuantity(t, map[reflect.Type]bool{}) {
		known[t] = nil
		return nil
	}
	s := &shape{isQuantity: t == reflect.TypeFor[resource.Quantity](), isMap: t.Kind() == reflect.Map}
	known[t] = s
	if t.Kind() != reflect.Struct {
		s.entries = shapeOf(t.Elem(), known)
		return s
	}
	s.named, s.numbered = map[string]*shape{}, map[protowire.Number]*shape{}
	for field := range t.Fields() {
		if child := shapeOf(field.Type, known); child != nil {
			s.addField(field, child)
		}
	}
	return s
}

func (s *shape) addField(field reflect.StructField, child *shape) {
	if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name == "" && field.Anonymous {
		s.inlined = append(s.inlined, child)
	} else {
		s.named[cmp.Or(name, field.Name)] = child
	}
	_, options, _ := strings.Cut(field.Tag.Get("protobuf"), ",")
	digits, _, _ := strings.Cut(options, ",")
	if n, err := strconv.ParseInt(digits, 10, 32); err == nil {
		s.numbered[protowire.Number(n)] = child
	}
}

func hasQuantity(t reflect.Type, seen map[reflect.Type]bool) bool {
	if t == reflect.TypeFor[resource.Quantity]() {
		return true
	}
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return hasQuantity(t.Elem(), seen)
	case reflect.Struct:
		for field := range t.Fields() {
			if hasQuantity(field.Type, seen) {
				return true
			}
		}
	}
	return false
}

// position has the shapes that a place in a document has in any kind. The URL does not settle the kind: the decoder uses the one
// that the body names, and the handler refuses it only afterwards.
type position []*shape

// with adds a shape, which can be nil, and those that it inlines.
func (p position) with(s *shape) position {
	if s == nil || slices.Contains(p, s) {
		return p
	}
	p = append(p, s)
	for _, inlined := range s.inlined {
		p = p.with(inlined)
	}
	return p
}

// child returns the position of a field or an entry.
func (p position) child(key string) position {
	var children position
	for _, s := range p {
		children = children.with(s.entries).with(s.named[key])
	}
	return children
}

func (p position) isQuantity() bool {
	return slices.ContainsFunc(p, func(s *shape) bool { return s.isQuantity })
}
