// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package handlers

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/authentication/user"
)

// Wiring describes what the generated code of a resource does with its Handlers type.
type Wiring struct {
	Kind string
	// Computed is set for a computed resource. The only optional method of a stored one is View.
	Computed bool
	// Methods are the optional methods that the code calls.
	Methods []string
}

// CheckWiring returns an error if Handlers has an optional method that the generated code does not call. registry-gen
// finds these methods in the source, which may have changed since, and an ignored View would reveal what it hides.
func CheckWiring[Handlers any](w Wiring) error {
	t := reflect.TypeFor[Handlers]()
	embedded := embeddedMethods(t)
	found := map[string]bool{}
	for name, method := range optionalMethods(t) {
		// A method that no embedded type has is declared on Handlers, so it counts even if its signature is wrong.
		found[name] = len(embedded[name]) == 0 || w.meantForServer(name, method)
	}
	for name, methods := range embedded { // including those that Go drops as ambiguous or shadowed
		for _, method := range methods {
			found[name] = found[name] || w.meantForServer(name, method)
		}
	}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(found)) {
		if found[name] && (w.Computed || name == "View") && !slices.Contains(w.Methods, name) {
			errs = append(errs, fmt.Errorf("the type Handlers of %[1]s (%[2]s) has the method %[3]s, which the generated code "+
				`does not call; run "go generate ./..." and rebuild; `+
				`if %[3]s is from an embedded type and the error remains, declare it on Handlers`, w.Kind, t, name))
		}
	}
	return errors.Join(errs...)
}

// signature has the parameters of a method, without its receiver, and its results.
type signature struct{ params, results []reflect.Type }

// optionalMethods returns those of t, with either kind of receiver. Revision is missing because Watch requires it.
func optionalMethods(t reflect.Type) map[string]signature {
	if t.Kind() != reflect.Pointer && t.Kind() != reflect.Interface {
		t = reflect.PointerTo(t)
	}
	methods := map[string]signature{}
	add := func(method reflect.Method, exists bool) {
		if !exists {
			return
		}
		params := slices.Collect(method.Type.Ins())
		if t.Kind() != reflect.Interface {
			params = params[1:]
		}
		methods[method.Name] = signature{params, slices.Collect(method.Type.Outs())}
	}
	// The names must be constants. Otherwise, the linker keeps every exported method in the program.
	add(t.MethodByName("View"))
	add(t.MethodByName("Get"))
	add(t.MethodByName("Create"))
	add(t.MethodByName("Update"))
	add(t.MethodByName("Delete"))
	add(t.MethodByName("Watch"))
	return methods
}

// embeddedMethods returns the optional methods of the types that t embeds, at any depth.
func embeddedMethods(t reflect.Type) map[string][]signature {
	if t = withoutPointer(t); t.Kind() != reflect.Struct {
		return nil
	}
	methods := map[string][]signature{}
	for _, field := range reflect.VisibleFields(t) {
		if !field.Anonymous {
			continue
		}
		for name, method := range optionalMethods(field.Type) {
			methods[name] = append(methods[name], method)
		}
	}
	return methods
}

// meantForServer is false for a method that shares only its name with a handler, such as Update of an embedded database
// or client. registry-gen applies the same rules to the source.
func (w Wiring) meantForServer(name string, method signature) bool {
	params := method.params
	switch name {
	case "View":
		return slices.Contains(params, reflect.TypeFor[user.Info]()) || slices.ContainsFunc(params, w.isKind)
	case "Get":
		return len(params) == 3 && params[2] == reflect.TypeFor[string]() && slices.ContainsFunc(method.results, w.isKind)
	case "Watch":
		return len(params) > 1 && params[1] == reflect.TypeFor[Query]()
	}
	return len(params) == 2 && slices.ContainsFunc(params, w.isKind)
}

// isKind reports whether t is the kind's Go type in any API version, or a pointer to it.
func (w Wiring) isKind(t reflect.Type) bool {
	t = withoutPointer(t)
	return t.Name() == w.Kind && reflect.PointerTo(t).Implements(reflect.TypeFor[runtime.Object]())
}

func withoutPointer(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}
