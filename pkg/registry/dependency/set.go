// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package dependency passes a custom server's own values, such as a database handle, to its strategies, handlers, admission
// plugins and controllers. Each server has one [Set], in which a value is identified by its type. See
// docs/extending/custom-server.md.
//
// This package is meant for import by other modules.
package dependency

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
)

// Set holds the dependencies of one server. The zero value is an empty Set. It is safe for concurrent use.
type Set struct {
	mu     sync.Mutex
	values map[reflect.Type]reflect.Value
	// invalid holds the errors of Provide.
	invalid  []error
	cleanups []func() error
	checks   []ReadyCheck
}

// Provide adds a value under the type T. To provide an interface, name it: Provide[Store](s, db). The server does not start
// if a type is provided twice, or if the value is a nil pointer, interface or function.
func Provide[T any](s *Set, value T) {
	key, held := reflect.TypeFor[T](), reflect.ValueOf(&value).Elem()
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.values[key].IsValid():
		s.invalid = append(s.invalid, fmt.Errorf("dependency %s is provided twice; give each value its own type", key))
	case isNil(held):
		s.invalid = append(s.invalid, fmt.Errorf("dependency %s is nil", key))
	case s.values == nil:
		s.values = map[reflect.Type]reflect.Value{key: held}
	default:
		s.values[key] = held
	}
}

// isNil also finds a nil pointer in an interface, which is what a failed constructor leaves.
func isNil(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Interface:
		return v.IsNil() || isNil(v.Elem())
	case reflect.Pointer, reflect.Func:
		return v.IsNil()
	}
	return false
}

// Get returns the value that was provided under the type T. A nil Set is empty.
func Get[T any](s *Set) (value T, _ error) {
	held, err := s.get(reflect.TypeFor[T]())
	if err == nil {
		reflect.ValueOf(&value).Elem().Set(held)
	}
	return value, err
}

func (s *Set) get(key reflect.Type) (reflect.Value, error) {
	if s == nil {
		s = &Set{}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if held, ok := s.values[key]; ok {
		return held, nil
	}
	var provided []string
	for other := range s.values {
		provided = append(provided, other.String())
	}
	slices.Sort(provided)
	text := fmt.Sprintf("missing dependency %[1]s; call dependency.Provide[%[1]s] in the server's Setup", key)
	if len(provided) > 0 {
		text += ", which provides only " + strings.Join(provided, ", ")
	}
	return reflect.Value{}, errors.New(text)
}

// Err returns the errors of all calls to Provide.
func (s *Set) Err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return errors.Join(s.invalid...)
}

// OnShutdown registers a function for the server to call after its requests and controllers have ended, or when it fails to
// start. The functions run in reverse order.
func (s *Set) OnShutdown(cleanup func() error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cleanups = append(s.cleanups, cleanup)
}

// Close calls each function that was passed to OnShutdown once, and returns all of their errors. The server calls it.
func (s *Set) Close() error {
	s.mu.Lock()
	cleanups := s.cleanups
	s.cleanups = nil
	s.mu.Unlock()
	var errs []error
	for _, cleanup := range slices.Backward(cleanups) {
		errs = append(errs, cleanup())
	}
	return errors.Join(errs...)
}
