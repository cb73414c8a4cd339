// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package declaration parses the markers on a declarations package and its type aliases. It defines the marker grammar
// and performs the validation that needs no other package.
package declaration

import (
	"slices"
	"strings"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
)

// OneHub is the hint added to errors about a second hub version or a second declarations package.
const OneHub = "a group has one hub version, declared in one package; add other versions with +pinnace:spokeVersion"

// Group is an API group, parsed from its declarations package.
type Group struct {
	// Dir is the directory of the package, relative to the module's root; Path and Package are its import path and name.
	Dir, Path, Package string
	// Name is the native name of the API group, "" for the core group; Version is the hub version.
	Name, Version string
	// Versions are the hub and the spokes, highest priority first.
	Versions []Version
	// StorageVersion is empty if it is not declared.
	StorageVersion string
	// Conversions, Defaults and Validations make Install call RegisterConversions, RegisterDefaults and RegisterValidations.
	Conversions, Defaults, Validations bool
	// StandaloneOnly is set if the group is not served in aggregated mode.
	StandaloneOnly bool
	// Resources are in source order.
	Resources []Resource

	// GroupMarker is the +pinnace:group marker. Each other marker is set only if its boolean field, such as Defaults, is true.
	GroupMarker, ConversionsMarker, DefaultsMarker, ValidationsMarker marker.Marker
}

// Resource is one declared resource.
type Resource struct {
	// Kind is the name of the Go type, which is the API kind. TypePackage is the import path of the
	// package that has the type.
	Kind, TypePackage string
	// ClientPackage is the import path of the client-facing type's package. It is empty if clients use the type in TypePackage.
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
	// Normalize, New, MetadataView and FieldLabel name optional functions in the declarations package.
	Normalize, New, MetadataView, FieldLabel string
	// Transient is set if objects expire after a TTL.
	Transient bool
	// DecodedVersions are accepted in request bodies, but have no endpoints.
	DecodedVersions []string
	// StoredAs is the entry of DecodedVersions that is written to etcd. If it is empty, the group's storage version is used.
	StoredAs string
	// Columns is set if the resource has hand-written table columns.
	Columns bool
	// PrintColumns are in the order of their markers.
	PrintColumns []PrintColumn
	// Generation and Status are set by +pinnace:generation and +pinnace:status.
	Generation, Status bool
	// Scale is nil without a scale subresource.
	Scale *Scale
	// Hooks are the declared hooks by name.
	Hooks map[string]marker.Marker
	// Subresources are in the order of their markers.
	Subresources []Subresource

	// ResourceMarker is the +pinnace:resource marker or, if that is missing, the type's first marker. The other markers are zero if
	// the declaration omits them. ShortNameMarkers has one entry for each entry of ShortNames.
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
	// Get enables GET and PATCH. Table enables table output.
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

// Indexed reports whether the watch cache indexes the field. An index pays off for fields that clients set and rarely change.
// Status changes too often, and metadata fields have their own lookups.
func (f SelectableField) Indexed() bool {
	return !f.Alias && f.Function == "" && f.Path.Elements[0] != "metadata" && f.Path.Elements[0] != "status"
}
