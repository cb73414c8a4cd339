// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package render

import (
	"go/token"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/decisions"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/hub"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// Group is a group as the templates see it.
type Group struct {
	*declaration.Group
	Resources []Resource
	// Registrations are the functions that --all generated in the packages of the group's types.
	Registrations []Registration
	// RoundTripFuncs is set if the package's tests define roundTripFuncs.
	RoundTripFuncs bool
}

// Converts tells whether clients see other types than the hub's.
func (g Group) Converts() bool {
	return slices.ContainsFunc(g.Resources, func(r Resource) bool { return r.ClientPackage != "" })
}

// Extras lists what Install registers beside types, as words for a comment.
func (g Group) Extras() string {
	var extras []string
	for _, r := range g.Resources {
		if len(r.Fields) > 0 {
			extras = append(extras, "field selector labels")
			break
		}
	}
	if g.Conversions {
		extras = append(extras, "conversions")
	}
	if g.Defaults {
		extras = append(extras, "defaults")
	}
	if g.Validations {
		extras = append(extras, "declarative validations")
	}
	if len(g.Spokes()) > 0 {
		extras = append(extras, "the spoke versions")
	}
	if len(g.Registrations) > 0 {
		extras = append(extras, "the functions generated for the types")
	}
	if len(extras) < 2 {
		return strings.Join(extras, "")
	}
	return strings.Join(extras[:len(extras)-1], ", ") + " and " + extras[len(extras)-1]
}

// Resource is a resource as the templates see it.
type Resource struct {
	declaration.Resource
	// Group is the group that declares it.
	Group *declaration.Group
	// Fields are the selectable fields.
	Fields []Field
	// Behavior is set by SetBehavior.
	Behavior hub.Behavior
	// Declarative is set if the group has declarative validation, hand-written or generated.
	Declarative bool
	// GeneratedValidation is set if the rules are generated, or if there are several versions to apply them to.
	GeneratedValidation bool
	// Package is the resource's package, the zero Package for install code, which does not need it.
	Package decisions.Package
}

// Lower is the kind as the start of an unexported identifier: "daemonSet" of "DaemonSet", "apiService" of "APIService".
func (r Resource) Lower() string {
	runes := []rune(r.Kind)
	for i, c := range runes {
		wordStarts := i+1 < len(runes) && !unicode.IsUpper(runes[i+1])
		if i > 0 && (wordStarts || !unicode.IsUpper(c)) {
			break
		}
		runes[i] = unicode.ToLower(c)
	}
	return string(runes)
}

// Type and ListType are the qualified Go types.
func (r Resource) Type() string { return typeAlias(r.TypePackage) + "." + r.Kind }

// ListType is Type for lists.
func (r Resource) ListType() string { return r.Type() + "List" }

// ClientType is the qualified Go type that clients read and write.
func (r Resource) ClientType() string {
	if r.ClientPackage == "" {
		return r.Type()
	}
	return typeAlias(r.ClientPackage) + "." + r.Kind
}

// ClientListType is ClientType for lists.
func (r Resource) ClientListType() string { return r.ClientType() + "List" }

// Declarations is what the package that declares the resource is imported as.
func (r Resource) Declarations() string { return ImportName(r.Group.Package) }

// StoreType is the type of the store behind an endpoint.
func (r Resource) StoreType() string {
	if r.MetadataView == "" {
		return "*genericregistry.Store"
	}
	return "*metadataview.Store[" + r.Type() + ", *" + r.Type() + "]"
}

// Viewed is an expression of StoreType for a store.
func (r Resource) Viewed(store string) string {
	if r.MetadataView == "" {
		return store
	}
	return "metadataview.New(" + store + ", " + r.Declarations() + "." + r.MetadataView + ")"
}

// Labels are the field labels that clients may use beside those of metadata.
func (r Resource) Labels() []string {
	var labels []string
	for _, f := range r.Fields {
		if !f.Alias {
			labels = append(labels, f.Label)
		}
	}
	return labels
}

// Indexed are the fields that the watch cache keeps an index of.
func (r Resource) Indexed() []Field {
	var indexed []Field
	if r.Transient {
		return nil // there is no watch cache
	}
	for _, f := range r.Fields {
		if f.Indexed() {
			indexed = append(indexed, f)
		}
	}
	return indexed
}

// ResetsFields tells whether any endpoint resets fields.
func (r Resource) ResetsFields() bool {
	resets := len(r.ResetFields) > 0
	for _, s := range r.Subresources {
		resets = resets || len(s.ResetFields) > 0
	}
	return resets
}

// Wrapped tells whether the endpoint must hide what the store can do, or do a part of it itself.
func (r Resource) Wrapped() bool {
	return len(r.Verbs) < len(declaration.AllVerbs()) || r.Hooked(declaration.HookDelete)
}

// Sub is a subresource with its resource.
func (r Resource) Sub(s declaration.Subresource) any {
	return struct {
		declaration.Subresource
		Resource Resource
	}{s, r}
}

// StorageName is what the resource's storage package is imported as.
func (r Resource) StorageName() string { return r.Package.Name + "storage" }

// StrategyReused tells whether a subresource's constructor wants the resource's strategy.
func (r Resource) StrategyReused() bool {
	for _, constructor := range r.Package.Subresources {
		for _, d := range constructor {
			if d == decisions.Strategy {
				return true
			}
		}
	}
	return false
}

// Arguments are the arguments of a constructor in a method of Provider.
func (r Resource) Arguments(c decisions.Constructor) string {
	var arguments []string
	for _, d := range c {
		switch d {
		case decisions.Clock:
			arguments = append(arguments, "p.Clock")
		case decisions.Authorizer:
			arguments = append(arguments, "p.Authorizer")
		case decisions.Strategy:
			arguments = append(arguments, "strategy")
		case decisions.Rules:
			arguments = append(arguments, "p.Rules")
		case decisions.Authenticator:
			arguments = append(arguments, "p.Authenticator")
		case decisions.Audiences:
			arguments = append(arguments, "p.Audiences")
		}
	}
	return strings.Join(arguments, ", ")
}

// Field is a selectable field as the templates see it.
type Field struct {
	hub.Field
}

// selectFrom is the field of an object as an expression of its own type.
func (f Field) selectFrom(object string) string {
	return object + "." + strings.TrimPrefix(f.Selector, "ObjectMeta.")
}

// Value is a field of an object as a string expression.
func (r Resource) Value(f Field, object string) string {
	if f.Function != "" {
		return r.Package.Name + "." + f.Function + "(" + object + ")"
	}
	if f.Named {
		return "string(" + f.selectFrom(object) + ")"
	}
	return f.selectFrom(object)
}

// TriggerFunc is the name of the function that returns the value to the watch cache: "triggerSpecSignerName".
func (f Field) TriggerFunc() string { return "trigger" + f.name() }

// IndexFunc is the name of the function that returns the value as an index key.
func (f Field) IndexFunc() string { return "index" + f.name() }

// name is the field as the end of an identifier. It comes from Go, since JSON names may have dashes.
func (f Field) name() string { return strings.ReplaceAll(f.Selector, ".", "") }

// typeAlias is what a package of API types is imported as: the last element of its path, with the one before it where
// the last is a version, and "api" before it where that is no name in Go.
func typeAlias(pkg string) string {
	alias := path.Base(pkg)
	if source.IsVersion(alias) {
		alias = path.Base(path.Dir(pkg)) + alias
	}
	alias = strings.NewReplacer("-", "", ".", "", "_", "").Replace(alias)
	if !token.IsIdentifier(alias) {
		return "api" + alias
	}
	return alias
}
