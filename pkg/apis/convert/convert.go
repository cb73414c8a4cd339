// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package convert registers conversions that were written for a CustomResourceDefinition. registry-gen generates the calls.
package convert

import (
	"encoding/json"
	"errors"
	"reflect"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/conversion"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	kjson "sigs.k8s.io/json"
)

// Register adds a conversion from In to Out to the scheme, and one between their list types. As in a conversion webhook, convert
// never gets an empty object, and it may modify or retain its input.
func Register[InList, OutList, In, Out runtime.Object](scheme *runtime.Scheme, convert func(In, Out) error) error {
	object := func(in, out any, _ conversion.Scope) error {
		source, target := in.(In).DeepCopyObject().(In), out.(Out)
		source.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
		reflect.ValueOf(target).Elem().SetZero()
		if reflect.ValueOf(source).Elem().IsZero() {
			return nil
		}
		err := convert(source, target)
		target.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
		shareUID(in.(In), target)
		return err
	}
	list := func(in, out any, _ conversion.Scope) error {
		items, err := meta.ExtractList(in.(InList))
		if err != nil {
			return err
		}
		for i, item := range items {
			items[i] = reflect.New(reflect.TypeFor[Out]().Elem()).Interface().(Out)
			if err := object(item, items[i], nil); err != nil {
				return err
			}
		}
		reflect.ValueOf(out).Elem().FieldByName("ListMeta").Set(reflect.ValueOf(in).Elem().FieldByName("ListMeta"))
		return meta.SetList(out.(OutList), items)
	}
	return errors.Join(scheme.AddConversionFunc(*new(In), *new(Out), object), scheme.AddConversionFunc(*new(InList), *new(OutList), list))
}

// shareUID replaces an equal copy of the UID with the original string, by whose address the list cache knows an object.
func shareUID(in, out runtime.Object) {
	from, fromErr := meta.Accessor(in)
	to, toErr := meta.Accessor(out)
	if fromErr == nil && toErr == nil && from.GetUID() == to.GetUID() {
		to.SetUID(from.GetUID())
	}
}

// JSON copies the fields that have the same JSON names, like the conversion strategy None of a CustomResourceDefinition.
func JSON[In, Out runtime.Object](in In, out Out) error {
	data, err := json.Marshal(in)
	if err != nil {
		return err
	}
	return kjson.UnmarshalCaseSensitivePreserveInts(data, out)
}
