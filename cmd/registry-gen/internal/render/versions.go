// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package render

import (
	"cmp"
	"slices"
	"strconv"
)

// Registration is a generated function that adds defaults, validations or conversions to a scheme.
type Registration struct {
	Package, Function string
	// Alias overrides the usual import name of Package.
	Alias string
}

func (r Registration) importName() string { return cmp.Or(r.Alias, typeAlias(r.Package)) }

// String returns the qualified name of the function.
func (r Registration) String() string { return r.importName() + "." + r.Function }

// ListsVersions reports whether generated code must list the group's versions, because there are several or one is deprecated.
func (g Group) ListsVersions() bool {
	return len(g.Versions) > 1 || (len(g.Versions) == 1 && g.Versions[0].Deprecated)
}

// ResourcesIn returns the resources in a spoke (non-hub) version. They use the Go types of that version.
func (g Group) ResourcesIn(version string) []Resource {
	var resources []Resource
	for _, r := range g.Resources {
		if slices.Contains(r.Behavior.Versions, version) {
			r.TypePackage = g.PackageOf(r.Resource, version)
			resources = append(resources, r)
		}
	}
	return resources
}

// InHub returns the resources that exist in the group's hub version.
func (g Group) InHub() []Resource {
	return slices.DeleteFunc(slices.Clone(g.Resources), func(r Resource) bool { return r.Version != "" })
}

// GroupVersion returns a Go expression, in a Provider method, for the served group and the kind's hub version.
func (r Resource) GroupVersion() string {
	if r.Version == "" {
		return "p.GroupVersion"
	}
	return "schema.GroupVersion{Group: p.GroupVersion.Group, Version: " + strconv.Quote(r.Version) + "}"
}

// RoundTripTest renders the fuzz test of a group's conversions.
func (r Renderer) RoundTripTest(g Group) ([]byte, error) {
	return r.file("roundtrip.go.tmpl", g, imports{"testing": "testing", "roundtrip": r.Support + "/apis/roundtrip"})
}
