// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package dependency

import (
	"errors"
	"fmt"
	"reflect"
)

// FromSet is an argument of Construct that stands for the provided value of the parameter's type.
type FromSet struct{}

// Construct calls a constructor that returns T or (T, error), with one argument for each parameter. It is for generated code,
// which cannot always name the types of the parameters.
func Construct[T any](s *Set, constructor any, arguments ...any) (result T, _ error) {
	function, want := reflect.ValueOf(constructor), reflect.TypeFor[T]()
	if !constructs(function, want, len(arguments)) {
		return result, fmt.Errorf("the constructor of %s has changed to %T; run registry-gen", want, constructor)
	}
	values := make([]reflect.Value, len(arguments))
	var errs []error
	for i, argument := range arguments {
		var err error
		if values[i], err = s.argument(function.Type().In(i), argument); err != nil {
			errs = append(errs, fmt.Errorf("creating %s: %w", want, err))
		}
	}
	if len(errs) > 0 {
		return result, errors.Join(errs...)
	}
	results := function.Call(values)
	if len(results) == 2 && !results[1].IsNil() {
		return result, fmt.Errorf("creating %s: %w", want, results[1].Interface().(error))
	}
	reflect.ValueOf(&result).Elem().Set(results[0])
	return result, nil
}

func constructs(function reflect.Value, result reflect.Type, parameters int) bool {
	if function.Kind() != reflect.Func {
		return false
	}
	t := function.Type()
	results := t.NumOut() == 1 || (t.NumOut() == 2 && t.Out(1) == reflect.TypeFor[error]())
	return results && t.Out(0) == result && t.NumIn() == parameters && !t.IsVariadic()
}

func (s *Set) argument(parameter reflect.Type, argument any) (reflect.Value, error) {
	switch argument.(type) {
	case FromSet:
		return s.get(parameter)
	case nil:
		return reflect.Zero(parameter), nil
	}
	if value := reflect.ValueOf(argument); value.Type().AssignableTo(parameter) {
		return value, nil
	}
	return reflect.Value{}, fmt.Errorf("a parameter has changed to %s; run registry-gen", parameter)
}
