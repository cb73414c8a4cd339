// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package declaration parses the +pinnace markers that declare an API group and its resources. It defines the marker grammar. It
// also validates the markers, as far as that is possible without loading other packages.
package declaration

import (
	"go/token"
	"slices"
	"strings"
	"time"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
)

// SingleHubHint is a hint that is added to the error when a group declares two hub versions, or is declared in two packages.
const SingleHubHint = "a group has one hub version, declared in one package; add other versions with +pinnace:spokeVersion"

// Group is an API group, parsed from its declarations package.
type Group struct {
	// Dir is the package's directory, relative to the module root. Path is its import path, and Package is its name.
	Dir, Path, Package string
	// Name is the name of the API group before any renaming, or "" for the core group. Version is the hub version.
	Name, Version string
	// Versions are the hub and the spokes, highest priority first.
	Versions []Version
	// StorageVersion is empty if it is not declared.
	StorageVersion string
	// These flags make the generated Install function call RegisterConversions, RegisterDefaults and RegisterValidations.
	Conversions, Defaults, Validations bool
	// StandaloneOnly is set if the group is not served in aggregated mode.
	StandaloneOnly bool
	// Resources are in source order.
	Resources []Resource
	// Given maps the key of each of the package's markers to its last occurrence.
	Given map[string]marker.Marker

	// GroupMarker is always set. Each of the other markers is set only if the matching flag, such as Defaults, is true.
	GroupMarker, ConversionsMarker, DefaultsMarker, ValidationsMarker marker.Marker
}

// Resource is one declared resource.
type Resource struct {
	Resolved
	// Pos is the position of the alias. Given maps the key of each of its markers to its last occurrence.
	Pos   token.Position
	Given map[string]marker.Marker
	// Kind is the API kind, which is also the name of the Go type. TypePackage is the import path of that type's package.
	Kind, TypePackage string
	// Version is the spoke version that TypePackage belongs to, for a kind that the hub version lacks. It is empty for other kinds.
	Version string
	// ClientPackage is the import path of the package with the Go type that clients use. It is empty if that is TypePackage.
	ClientPackage string
	// Plural and Singular are the lower-case names in URLs and in discovery.
	Plural, Singular string
	// Namespaced is false for a cluster-scoped resource.
	Namespaced bool
	// ShortNames and Categories are in the order of their markers.
	ShortNames, Categories []string
	// Verbs are in alphabetical order.
	Verbs []string
	// Review is set for a create-only resource that is not stored, like TokenReview.
	Review bool
	// ResetFields are the fields that clients cannot change through the main endpoint.
	ResetFields []FieldPath
	// SelectableFields are the field selectors in addition to metadata.name and metadata.namespace.
	SelectableFields []SelectableField
	// GarbageCollection is the name of a rest.GarbageCollectionPolicy, "" if none is declared.
	GarbageCollection string
	// Each of these fields holds the name of a function in the package that declares the resource, or is empty.
	Normalize, New, MetadataView, FieldLabel string
	// Transient is set if objects expire after a TTL. TTL is zero if the server's --event-ttl applies.
	Transient bool
	TTL       time.Duration
	// DecodedVersions lists API versions that are accepted in request bodies but have no endpoints.
	DecodedVersions []string
	// StoredAs is the entry of DecodedVersions that is written to etcd. If it is empty, the group's storage version is used.
	StoredAs string
	// Columns is set if the resource has hand-written table columns.
	Columns bool
	// PrintColumns are the table columns declared with markers, in source order.
	PrintColumns []PrintColumn
	// Generation and Status are set by +pinnace:generation and +pinnace:status.
	Generation, Status bool
	// Scale is nil without a scale subresource.
	Scale *Scale
	// Hooks maps the name of each declared hook to its marker.
	Hooks map[string]marker.Marker
	// Subresources are in the order of their markers.
	Subresources []Subresource
	// Handlers are the actions and streams, in the order of their markers.
	Handlers []Handler
	// Computed is set for a resource whose objects come from its Handlers.
	Computed       bool
	ComputedMarker marker.Marker
	// ListOptions is the type of a computed resource's query parameters, or nil.
	ListOptions *Payload

	// These are the parsed markers of the type. A marker that the declaration omits has the zero value, except for
	// ResourceMarker, which falls back to the type's first marker. ShortNameMarkers has one entry per short name.
	ResourceMarker, NormalizeMarker, NewMarker, MetadataViewMarker, FieldLabelMarker, ClientTypeMarker, ColumnsMarker marker.Marker
	ShortNameMarkers, DecodedVersionMarkers                                                                           []marker.Marker
	StoredAsMarker                                                                                                    marker.Marker
}

// Has reports whether the resource supports a verb.
func (r Resource) Has(verb string) bool {
	return slices.Contains(r.Verbs, verb)
}

// Hooked reports whether the resource declares a hook.
func (r Resource) Hooked(hook string) bool {
	_, ok := r.Hooks[hook]
	return ok
}

// FuncName returns the name of a generated function in the declarations package. It gets a suffix if a kind has that name.
func (g *Group) FuncName(name string) string {
	for slices.ContainsFunc(g.Resources, func(r Resource) bool { return r.Kind == name }) {
		name += "API"
	}
	return name
}

// Package returns the directory name of the resource's strategy package: the lowercase kind.
func (r Resource) Package() string {
	return strings.ToLower(r.Kind)
}

// Subresource is an endpoint such as /status that reads and writes the whole object.
type Subresource struct {
	// Name is the last element of the URL.
	Name string
	// ResetFields are the fields that clients cannot change through this subresource.
	ResetFields []FieldPath
	// If Get is true, the subresource supports GET and PATCH. If Table is true, it supports table output.
	Get, Table bool
	// OnlyStatus is true for the subresource that +pinnace:status declares. Generated code resets all fields except status.
	OnlyStatus bool

	Marker marker.Marker
}

// Title returns the name for use in Go identifiers, such as "Status".
func (s Subresource) Title() string {
	return strings.ToUpper(s.Name[:1]) + s.Name[1:]
}

// Verbs returns the verbs to list in discovery, in alphabetical order.
func (s Subresource) Verbs() []string {
	if !s.Get {
		return []string{"update"}
	}
	return []string{"get", "patch", "update"}
}

// FieldPath is a path of JSON field names.
type FieldPath struct {
	Elements []string
	Marker   marker.Marker
}

// String joins the path with dots.
func (p FieldPath) String() string {
	return strings.Join(p.Elements, ".")
}

// SelectableField is a field that field selectors can match.
type SelectableField struct {
	// Label is the name used in selectors. It equals the path, unless Alias or Function is set.
	Label string
	// Path locates the field in the object.
	Path FieldPath
	// Alias marks an internal label: GetAttrs returns it, but clients cannot use it in a selector.
	Alias bool
	// Function names a function in the resource's package that computes the value. If it is set, Path has no elements.
	Function string
}

// Indexed reports whether the watch cache indexes the field. Status fields are not indexed, because they change too often.
// Metadata fields are not indexed, because the cache already finds objects by namespace and name.
func (f SelectableField) Indexed() bool {
	return !f.Alias && f.Function == "" && f.Path.Elements[0] != "metadata" && f.Path.Elements[0] != "status"
}
