// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package render

import (
	"errors"
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
)

// HasView reports whether the resource's Handlers type has a View method.
func (r Resource) HasView() bool { return r.Package.Handlers != nil && r.Package.Handlers.View }

// HasStream reports whether one of the resource's subresources is a stream.
func (r Resource) HasStream() bool {
	return slices.ContainsFunc(r.Handlers, declaration.Handler.Stream)
}

// WiredMethods returns the optional methods of Handlers that the generated storage calls.
func (r Resource) WiredMethods() []string {
	var methods []string
	if r.HasView() {
		methods = append(methods, "View")
	}
	if !r.Computed {
		return methods
	}
	if r.Package.Handlers.Get {
		methods = append(methods, "Get")
	}
	for _, method := range []string{"Create", "Update", "Delete", "Watch"} {
		if r.Has(strings.ToLower(method)) {
			methods = append(methods, method)
		}
	}
	return methods
}

// StoredType returns the Go type that the methods of an own store use.
func (r Resource) StoredType() string {
	return typeAlias(r.Group.StorePackage(r.Resource)) + "." + r.Kind
}

// ConstructHandlers returns the statements of a Provider method that declare the variable resourceHandlers.
func (r Resource) ConstructHandlers() string {
	if h := r.Package.Handlers; h.Constructed {
		return r.Construct("resourceHandlers", "Handlers", h.Constructor)
	}
	return "var resourceHandlers " + r.Package.Name + ".Handlers"
}

// PayloadsIn returns the Go expressions for an empty object of each payload in a version.
func (g Group) PayloadsIn(version string) string {
	var objects []string
	for _, p := range g.Payloads() {
		objects = append(objects, "&"+typeAlias(p.PackageIn(g.Group, version))+"."+p.Name+"{}")
	}
	return strings.Join(objects, ", ")
}

func (i imports) addPayloads(g Group) error {
	var errs []error
	for _, p := range g.Payloads() {
		errs = append(errs, i.add(typeAlias(p.Package), p.Package))
	}
	return errors.Join(errs...)
}
