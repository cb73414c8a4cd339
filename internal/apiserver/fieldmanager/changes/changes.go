// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package changes lets the field manager skip the unchanged parts of an update. Comparing Go values is many times cheaper than its
// own comparison, which builds a path for every field.
package changes

import (
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/structured-merge-diff/v6/value"

	"github.com/pinnace-io/pinnace/internal/kube/deepequal"
)

// Only wraps content, which value.NewValueReflect has made from object. When two such values are zipped, they omit the struct
// fields that are identical in both. So compare them with each other, but do not merge them. With any other value, the result
// behaves like content.
func Only(content value.Value, object runtime.Object) value.Value {
	return node{content, reflect.ValueOf(object)}
}

// node is a value, with the Go value that it stands for.
type node struct {
	value.Value
	source reflect.Value
}

// plain returns the source, and whether it has the given kind and no JSON encoding of its own.
func (n node) plain(kind reflect.Kind) (reflect.Value, bool) {
	source := reflect.Indirect(n.source)
	return source, source.Kind() == kind && !value.TypeReflectEntryOf(source.Type()).CanConvertToUnstructured()
}

func (n node) AsMapUsing(a value.Allocator) value.Map {
	content := n.Value.AsMapUsing(a)
	if source, ok := n.plain(reflect.Struct); ok {
		return structNode{content, source}
	}
	return content
}

func (n node) AsListUsing(a value.Allocator) value.List {
	content := n.Value.AsListUsing(a)
	if source, ok := n.plain(reflect.Slice); ok {
		return sliceNode{content, source}
	}
	return content
}

type sliceNode struct {
	value.List
	source reflect.Value
}

func (n sliceNode) At(i int) value.Value { return node{n.List.At(i), n.source.Index(i)} }

// EqualsUsing unwraps other, because a value tells empty from absent fields only in another of its own type.
func (n sliceNode) EqualsUsing(a value.Allocator, other value.List) bool {
	if peer, ok := other.(sliceNode); ok {
		other = peer.List
	}
	return n.List.EqualsUsing(a, other)
}

type structNode struct {
	value.Map
	source reflect.Value
}

func (n structNode) EqualsUsing(a value.Allocator, other value.Map) bool {
	if peer, ok := other.(structNode); ok {
		other = peer.Map
	}
	return n.Map.EqualsUsing(a, other)
}

func (n structNode) ZipUsing(a value.Allocator, other value.Map, order value.MapTraverseOrder, visit func(string, value.Value, value.Value) bool) bool {
	peer, ok := other.(structNode)
	if !ok || peer.source.Type() != n.source.Type() {
		return n.Map.ZipUsing(a, other, order, visit)
	}
	fields := value.TypeReflectEntryOf(n.source.Type()).Fields()
	return n.Map.ZipUsing(a, peer.Map, order, func(name string, left, right value.Value) bool {
		if left == nil || right == nil {
			return visit(name, left, right)
		}
		ours, theirs := fields[name].GetFrom(n.source), fields[name].GetFrom(peer.source)
		return deepequal.Identical(ours, theirs) || visit(name, node{left, ours}, node{right, theirs})
	})
}
