// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package unvalidated provides a type converter that skips schema validation for typed objects, which halves the cost of
// tracking managedFields. The schema is generated from the Go type, so a typed object already conforms to it. Unstructured
// objects, such as apply configurations, are still validated.
package unvalidated

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	smdschema "sigs.k8s.io/structured-merge-diff/v6/schema"
	"sigs.k8s.io/structured-merge-diff/v6/typed"
	"sigs.k8s.io/structured-merge-diff/v6/value"

	"github.com/pinnace-io/pinnace/internal/apiserver/fieldmanager/changes"
	"github.com/pinnace-io/pinnace/internal/kube/document"
)

// Converter is a managedfields.TypeConverter that does not validate typed objects. Create it with New.
type Converter struct {
	managedfields.TypeConverter
	// The types map has an entry for each kind that needs no validation. The value is an empty TypedValue that provides the kind's
	// schema.
	types map[schema.GroupVersionKind]*typed.TypedValue
}

// New returns a Converter that wraps the upstream converter. The objects map must hold an empty object of each kind, with
// apiVersion and kind set. Kinds whose Go type can violate the schema are still validated.
func New(upstream managedfields.TypeConverter, objects map[schema.GroupVersionKind]runtime.Object) (*Converter, error) {
	c := &Converter{TypeConverter: upstream, types: map[schema.GroupVersionKind]*typed.TypedValue{}}
	for kind, object := range objects {
		empty, err := upstream.ObjectToTyped(object)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", kind, err)
		}
		if !mayLackKeys(reflect.TypeOf(object), empty.Schema(), empty.TypeRef(), map[reflect.Type]bool{}) {
			c.types[kind] = empty
		}
	}
	return c, nil
}

// ObjectToTyped implements managedfields.TypeConverter. It omits managedFields, because the field manager would decode them and
// then discard them.
func (c *Converter) ObjectToTyped(object runtime.Object, options ...typed.ValidationOptions) (*typed.TypedValue, error) {
	// An apply configuration, which comes without AllowDuplicates, must be validated as the client sent it.
	if document, ok := object.(*unstructured.Unstructured); ok && slices.Contains(options, typed.AllowDuplicates) {
		return c.TypeConverter.ObjectToTyped(documentWithoutManagedFields(document), options...)
	}
	empty, known := c.types[object.GetObjectKind().GroupVersionKind()]
	isTyped := document.ObjectMeta(object) != nil
	// Validate if the caller did not pass AllowDuplicates, because it then relies on validation to detect duplicate keys.
	if !known || !isTyped || !slices.Contains(options, typed.AllowDuplicates) {
		return c.TypeConverter.ObjectToTyped(object, options...)
	}
	object = withoutManagedFields(object)
	content, err := value.NewValueReflect(object)
	if err != nil {
		return nil, err
	}
	content = changes.Only(content, object)
	return typed.AsTypedUnvalidated(content, empty.Schema(), empty.TypeRef()), nil //nolint:staticcheck // validation is still half the cost of tracking an update
}

// mayLackKeys reports whether a value of type t can contain an associative list item that is null or has none of its key
// fields. Validation rejects such an object.
func mayLackKeys(t reflect.Type, s *smdschema.Schema, ref smdschema.TypeRef, seen map[reflect.Type]bool) bool {
	atom, known := s.Resolve(ref)
	switch {
	case t.Kind() == reflect.Pointer:
		return mayLackKeys(t.Elem(), s, ref, seen)
	case seen[t] || !known:
		return false
	case atom.Map != nil && t.Kind() == reflect.Map:
		return mayLackKeys(t.Elem(), s, atom.Map.ElementType, seen)
	case atom.Map != nil && isPlainStruct(t):
		seen[t] = true
		empty := reflect.New(t).Elem()
		for name, field := range value.TypeReflectEntryOf(t).Fields() {
			if in, ok := atom.Map.FindField(name); ok && mayLackKeys(field.GetFrom(empty).Type(), s, in.Type, seen) {
				return true
			}
		}
	case atom.List != nil && t.Kind() == reflect.Slice:
		return (atom.List.ElementRelationship == smdschema.Associative && !alwaysHasKey(t.Elem(), s, atom.List)) ||
			mayLackKeys(t.Elem(), s, atom.List.ElementType, seen)
	}
	return false
}

// alwaysHasKey reports whether a list item of type t always has a key. It does if a key field is always serialized or has a
// default. In a list of type "set", the item itself is the key.
func alwaysHasKey(t reflect.Type, s *smdschema.Schema, list *smdschema.List) bool {
	if len(list.Keys) == 0 {
		return t.Kind() == reflect.String || t.Kind() == reflect.Bool || t.ConvertibleTo(reflect.TypeFor[float64]())
	}
	item, known := s.Resolve(list.ElementType)
	if !known || item.Map == nil || !isPlainStruct(t) {
		return false
	}
	empty, fields := reflect.New(t).Elem(), value.TypeReflectEntryOf(t).Fields()
	return slices.ContainsFunc(list.Keys, func(key string) bool {
		field, ok := fields[key]
		in, _ := item.Map.FindField(key)
		return in.Default != nil || (ok && !field.CanOmit(field.GetFrom(empty)))
	})
}

func isPlainStruct(t reflect.Type) bool {
	return t.Kind() == reflect.Struct && !value.TypeReflectEntryOf(t).CanConvertToUnstructured()
}

func withoutManagedFields(object runtime.Object) runtime.Object {
	out := reflect.New(reflect.TypeOf(object).Elem())
	out.Elem().Set(reflect.ValueOf(object).Elem())
	document.ObjectMeta(out.Interface().(runtime.Object)).ManagedFields = nil
	return out.Interface().(runtime.Object)
}

func documentWithoutManagedFields(document *unstructured.Unstructured) *unstructured.Unstructured {
	metadata, _ := document.Object["metadata"].(map[string]any)
	if metadata["managedFields"] == nil {
		return document
	}
	content, metadata := maps.Clone(document.Object), maps.Clone(metadata)
	delete(metadata, "managedFields")
	content["metadata"] = metadata
	return &unstructured.Unstructured{Object: content}
}
