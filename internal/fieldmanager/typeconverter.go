// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package fieldmanager provides the type converter that tracks managedFields, and bounds the cost of tracking them.
package fieldmanager

import (
	"fmt"
	"reflect"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	openapibuilder3 "k8s.io/kube-openapi/pkg/builder3"
	"k8s.io/kube-openapi/pkg/common"
	openapiutil "k8s.io/kube-openapi/pkg/util"
	structure "sigs.k8s.io/structured-merge-diff/v6/schema"
	"sigs.k8s.io/structured-merge-diff/v6/typed"
	"sigs.k8s.io/structured-merge-diff/v6/value"

	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/server/patchcost"
)

// trusting is a type converter that takes objects of Go types as they are, where the library holds each against its schema first, at half the
// cost of a write. They can't be of another structure than the schema that was made from their types. What isn't of a Go type (a configuration that
// is applied) is held against the schema.
type trusting struct {
	managedfields.TypeConverter
	// types are empty values by kind: they know schema and type.
	types map[schema.GroupVersionKind]*typed.TypedValue
}

// newTrusting trusts the kinds of objects, but for those that the library might refuse.
func newTrusting(library managedfields.TypeConverter, objects map[schema.GroupVersionKind]runtime.Object) (*trusting, error) {
	t := &trusting{TypeConverter: library, types: map[schema.GroupVersionKind]*typed.TypedValue{}}
	for kind, object := range objects {
		empty, err := library.ObjectToTyped(object)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", kind, err)
		}
		if !mayLackKeys(reflect.TypeOf(object), empty.Schema(), empty.TypeRef(), map[reflect.Type]bool{}) {
			t.types[kind] = empty
		}
	}
	return t, nil
}

// ObjectToTyped implements managedfields.TypeConverter. The managedFields of the object are left out: nobody owns those, so that the library
// would decode them only to throw them away.
func (t *trusting) ObjectToTyped(object runtime.Object, options ...typed.ValidationOptions) (*typed.TypedValue, error) {
	empty, known := t.types[object.GetObjectKind().GroupVersionKind()]
	_, ofGoType := object.(metav1.ObjectMetaAccessor)
	// Who doesn't allow that a list has an item twice is to be told of it.
	if !known || !ofGoType || !slices.Contains(options, typed.AllowDuplicates) {
		return t.TypeConverter.ObjectToTyped(object, options...)
	}
	content, err := value.NewValueReflect(WithoutManagedFields(object))
	if err != nil {
		return nil, err
	}
	return typed.AsTypedUnvalidated(content, empty.Schema(), empty.TypeRef()), nil //nolint:staticcheck // deprecated since validation has become cheap; it still is half of an update
}

// mayLackKeys tells whether a list in a value of type t may have an item that can't be told from others: without any of the fields that are the keys of
// the list, or null. The library refuses objects with such a one.
func mayLackKeys(t reflect.Type, s *structure.Schema, ref structure.TypeRef, seen map[reflect.Type]bool) bool {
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
		return atom.List.ElementRelationship == structure.Associative && !writesKey(t.Elem(), s, atom.List) ||
			mayLackKeys(t.Elem(), s, atom.List.ElementType, seen)
	}
	return false
}

// writesKey tells whether each item of an associative list, which is of type t, has one of its keys, or a default for it. An item of a set is its own key.
func writesKey(t reflect.Type, s *structure.Schema, list *structure.List) bool {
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
		return in.Default != nil || ok && !field.CanOmit(field.GetFrom(empty))
	})
}

func isPlainStruct(t reflect.Type) bool {
	return t.Kind() == reflect.Struct && !value.TypeReflectEntryOf(t).CanConvertToUnstructured()
}

// NewTypeConverter returns what tells managedFields the structure of the kinds of some groups, made from the OpenAPI schemas.
func NewTypeConverter(config *common.OpenAPIV3Config, s *scheme.Scheme, groups []scheme.Served, costs *patchcost.Estimator) (managedfields.TypeConverter, error) {
	var names []string
	objects := map[schema.GroupVersionKind]runtime.Object{}
	for _, a := range groups {
		for _, resource := range a.Resources {
			kind := a.As.WithKind(resource.Kind)
			served, err := s.New(kind) // the hub may have another type
			if err != nil {
				return nil, fmt.Errorf("could not build the OpenAPI models: %w", err)
			}
			names = append(names, openapiutil.GetCanonicalTypeName(served))
			served.GetObjectKind().SetGroupVersionKind(kind)
			objects[kind] = served
		}
	}
	models, err := openapibuilder3.BuildOpenAPIDefinitionsForResources(config, names...)
	if err != nil {
		return nil, fmt.Errorf("could not build the OpenAPI models: %w", err)
	}
	converter, err := managedfields.NewTypeConverter(models, false)
	if err != nil {
		return nil, fmt.Errorf("could not build the type converter of managedFields: %w", err)
	}
	trusting, err := newTrusting(converter, objects)
	if err != nil {
		return nil, fmt.Errorf("could not build the type converter of managedFields: %w", err)
	}
	for _, empty := range objects {
		if err := costs.Register(converter, empty); err != nil {
			return nil, err
		}
	}
	return briefly{trusting, costs}, nil
}

// WithoutManagedFields returns a copy of an object without managedFields. The rest is shared.
func WithoutManagedFields(object runtime.Object) runtime.Object {
	out := reflect.New(reflect.TypeOf(object).Elem())
	out.Elem().Set(reflect.ValueOf(object).Elem())
	out.Interface().(metav1.ObjectMetaAccessor).GetObjectMeta().SetManagedFields(nil)
	return out.Interface().(runtime.Object)
}
