// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storageargs

import (
	"errors"
	"reflect"
	"testing"

	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/storagebackend/factory"
)

// nonZero returns a value that is not the zero value of its type.
func nonZero(t reflect.Type) reflect.Value {
	switch t.Kind() {
	case reflect.Func:
		return reflect.MakeFunc(t, nil)
	case reflect.Map:
		return reflect.MakeMap(t)
	case reflect.Pointer:
		return reflect.New(t.Elem())
	default:
		return reflect.ValueOf("text").Convert(t)
	}
}

// A new argument that was added only to the signature would compile, and reach the storage as nil.
func TestEveryArgumentIsPassedOn(t *testing.T) {
	t.Parallel()
	signature := reflect.TypeFor[generic.StorageDecorator]()
	failure := errors.New("from the inner decorator")
	for set := range signature.NumIn() {
		inner := reflect.MakeFunc(signature, func(got []reflect.Value) []reflect.Value {
			for i, value := range got {
				if isSet := !value.IsZero(); isSet != (i == set) {
					t.Errorf("with only argument %d set, argument %d (%s) arrives as %v", set, i, value.Type(), value)
				}
			}
			return []reflect.Value{reflect.Zero(signature.Out(0)), reflect.Zero(signature.Out(1)), reflect.ValueOf(failure)}
		})
		outer := Decorator(func(args Args) (storage.Interface, factory.DestroyFunc, error) {
			return args.Open(inner.Interface().(generic.StorageDecorator))
		})

		var arguments []reflect.Value
		for argument := range signature.Ins() {
			arguments = append(arguments, reflect.Zero(argument))
		}
		arguments[set] = nonZero(signature.In(set))
		results := reflect.ValueOf(outer).Call(arguments)
		if err, _ := reflect.TypeAssert[error](results[2]); !errors.Is(err, failure) {
			t.Errorf("got error %v, want %v", err, failure)
		}
	}
}
