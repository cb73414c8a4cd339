// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package render

import (
	"fmt"
	"go/token"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/declaration"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/handwritten"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/hub"
	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/source"
)

// Group is the template data for a group.
type Group struct {
	*declaration.Group
	Resources []Resource
	// Registrations are the functions that "registry-gen --all" generated in the packages that define the group's types.
	Registrations []Registration
	// RoundTripFuncs is set if the package's tests define roundTripFuncs.
	RoundTripFuncs bool
}

// Converts reports whether any resource has a client-facing type that differs from its hub type.
func (g Group) Converts() bool {
	return slices.ContainsFunc(g.Resources, func(r Resource) bool { return r.ClientPackage != "" })
}

// Extras returns a phrase for the doc comment of the generated Install function. The phrase lists what Install registers in
// addition to the types.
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

// Resource is the template data for a resource.
type Resource struct {
	declaration.Resource
	// Group is the API group that declares the resource.
	Group *declaration.Group
	// Fields are the selectable fields.
	Fields []Field
	// Behavior is set by SetBehavior.
	Behavior hub.Behavior
	// Declarative is set if the group has declarative validation, hand-written or generated.
	Declarative bool
	// GeneratedValidation is set if the declarative validation rules are generated, or if they apply to several API versions.
	GeneratedValidation bool
	// Package is the resource's hand-written package. It has the zero value if --install-only is set.
	Package handwritten.Package
}

// Lower returns the kind as an unexported identifier: "daemonSet" for "DaemonSet", "apiService" for "APIService".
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

// Type returns the qualified Go type.
func (r Resource) Type() string { return typeAlias(r.TypePackage) + "." + r.Kind }

// ListType returns the qualified Go list type.
func (r Resource) ListType() string { return r.Type() + "List" }

// ClientType is the qualified Go type that clients read and write.
func (r Resource) ClientType() string {
	if r.ClientPackage == "" {
		return r.Type()
	}
	return typeAlias(r.ClientPackage) + "." + r.Kind
}

// ClientListType returns the list type that corresponds to ClientType.
func (r Resource) ClientListType() string { return r.ClientType() + "List" }

// Declarations returns the import name of the declarations package.
func (r Resource) Declarations() string { return ImportName(r.Group.Package) }

// StoreType returns the Go type of an endpoint's store.
func (r Resource) StoreType() string {
	if r.HasView() {
		return "*genericview.Store[*" + r.Type() + "]"
	}
	if r.MetadataView == "" {
		return "*genericregistry.Store"
	}
	return "*metadataview.Store[" + r.Type() + ", *" + r.Type() + "]"
}

// Viewed takes a Go expression for a store, and returns an expression of type StoreType. If the resource has a View
// method or the +pinnace:metadataView marker, the result wraps the store.
func (r Resource) Viewed(store string) string {
	if r.HasView() {
		return "genericview.New(c.Scheme, c.Handlers.View).Store(" + store + ")"
	}
	if r.MetadataView == "" {
		return store
	}
	return "metadataview.New(" + store + ", " + r.Declarations() + "." + r.MetadataView + ")"
}

// Labels returns the field selector labels that clients may use in addition to metadata.name and metadata.namespace.
func (r Resource) Labels() []string {
	var labels []string
	for _, f := range r.Fields {
		if !f.Alias {
			labels = append(labels, f.Label)
		}
	}
	for _, label := range r.ManifestLabels {
		if !slices.Contains(labels, label) {
			labels = append(labels, label)
		}
	}
	return labels
}

// Indexed returns the fields that the watch cache indexes.
func (r Resource) Indexed() []Field {
	var indexed []Field
	if r.Transient || r.Computed {
		return nil // these have no watch cache
	}
	for _, f := range r.Fields {
		if f.Indexed() {
			indexed = append(indexed, f)
		}
	}
	return indexed
}

// ResetsFields reports whether any endpoint resets fields.
func (r Resource) ResetsFields() bool {
	resets := len(r.ResetFields) > 0
	for _, s := range r.Subresources {
		resets = resets || len(s.ResetFields) > 0
	}
	return resets
}

// Wrapped reports whether the endpoint wraps the store instead of embedding it. Wrapping is needed to hide verbs or to call a
// Delete hook.
func (r Resource) Wrapped() bool {
	return len(r.Verbs) < len(declaration.AllVerbs()) || r.Hooked(declaration.HookDelete)
}

// Sub returns the template data for a subresource.
func (r Resource) Sub(s declaration.Subresource) any {
	return struct {
		declaration.Subresource
		Resource Resource
	}{s, r}
}

// StorageName returns the import name of the resource's storage package.
func (r Resource) StorageName() string { return r.Package.Name + "storage" }

// StrategyReused reports whether a subresource's constructor takes the main Strategy.
func (r Resource) StrategyReused() bool {
	for _, constructor := range r.Package.Subresources {
		if slices.Contains(constructor, handwritten.Strategy) {
			return true
		}
	}
	return false
}

// Arguments returns the argument list that a generated Provider method passes to the constructor c.
func (r Resource) Arguments(c handwritten.Constructor) string {
	var arguments []string
	for _, d := range c {
		switch d {
		case handwritten.Clock:
			arguments = append(arguments, "p.Clock")
		case handwritten.Authorizer:
			arguments = append(arguments, "p.Authorizer")
		case handwritten.Strategy:
			arguments = append(arguments, "strategy")
		case handwritten.Rules:
			arguments = append(arguments, "p.Rules")
		case handwritten.Authenticator:
			arguments = append(arguments, "p.Authenticator")
		case handwritten.Audiences:
			arguments = append(arguments, "p.Audiences")
		case handwritten.Provided:
			arguments = append(arguments, "dependency.FromSet{}")
		}
	}
	return strings.Join(arguments, ", ")
}

// Field is the template data for a selectable field.
type Field struct {
	hub.Field
}

func (f Field) selectFrom(object string) string {
	return object + "." + strings.TrimPrefix(f.Selector, "ObjectMeta.")
}

// Value returns a Go expression of type string that reads the selectable field f from the variable named by the object argument.
func (r Resource) Value(f Field, object string) string {
	if f.Function != "" {
		return r.Package.Name + "." + f.Function + "(" + object + ")"
	}
	if len(f.Pointers) == 0 {
		return fmt.Sprintf(f.Format, f.selectFrom(object))
	}
	// As for a CustomResourceDefinition, a field that is not set has the empty value.
	field := &hub.Access{Selector: f.Selector, Pointers: f.Pointers}
	return "func() string {\nif " + anyNil(object, field) + " {\nreturn \"\"\n}\nreturn " + fmt.Sprintf(f.Format, fieldValue(object, field)) + "\n}()"
}

// TriggerFunc returns the name of the field's watch cache trigger function, such as "triggerSpecSignerName".
func (f Field) TriggerFunc() string { return "trigger" + f.name() }

// IndexFunc returns the name of the field's index function.
func (f Field) IndexFunc() string { return "index" + f.name() }

// name returns an identifier suffix for the field. It uses the Go names, because JSON names can contain dashes.
func (f Field) name() string { return strings.ReplaceAll(f.Selector, ".", "") }

// typeAlias returns the import name for a package of API types, such as "appsv1" for k8s.io/api/apps/v1. It adds the prefix "api"
// if the result would not be a valid identifier.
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
