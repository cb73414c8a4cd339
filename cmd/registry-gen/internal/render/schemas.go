// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package render

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// Enforcer returns the name of the variable in the declarations package that enforces the resource's schema, or "".
func (r Resource) Enforcer() string {
	switch {
	case r.Manifest != "":
		return r.Kind + "CRD"
	case len(r.Rules) > 0:
		return r.Kind + "Rules"
	}
	return ""
}

// Hub returns the version of the resource's Go type.
func (r Resource) Hub() string { return r.Group.HubOf(r.Resource) }

// TypeIn returns the qualified Go type of the resource in a version.
func (r Resource) TypeIn(version string) string {
	return typeAlias(r.Group.PackageOf(r.Resource, version)) + "." + r.Kind
}

// HasSchemas reports whether the server enforces a schema for any of the group's resources.
func (g Group) HasSchemas() bool {
	return slices.ContainsFunc(g.Resources, func(r Resource) bool { return r.Enforcer() != "" })
}

// TestsRoundTrips reports whether the group gets a fuzz test of its conversions.
func (g Group) TestsRoundTrips() bool { return len(g.Spokes()) > 0 }

// Schemas renders the schemas that the server enforces for a group.
func (r Renderer) Schemas(g Group) ([]byte, error) {
	imports := r.imports()
	for _, resource := range g.Resources {
		if err := imports.add(typeAlias(resource.TypePackage), resource.TypePackage); err != nil {
			return nil, err
		}
	}
	return r.file("schemas.go.tmpl", g, imports)
}

func (i imports) addVersions(g Group) error {
	var errs []error
	for _, spoke := range g.Spokes() {
		for _, r := range g.ResourcesIn(spoke.Name) {
			errs = append(errs, i.add(typeAlias(r.TypePackage), r.TypePackage))
		}
	}
	for _, r := range g.Registrations {
		errs = append(errs, i.add(r.importName(), r.Package))
	}
	return errors.Join(errs...)
}

// jsonLiteral returns a Go string literal with one JSON value per line, so that changes are easy to review.
func jsonLiteral(text string) (string, error) {
	var indented bytes.Buffer
	err := json.Indent(&indented, []byte(text), "", "\t")
	return source.JSONLiteral(indented.String()), err
}
