// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package declaration

import (
	"slices"

	"github.com/pinnace-io/pinnace/cmd/registry-gen/internal/marker"
)

// Place is the kind of comment in which a marker is allowed.
type Place int

// The places that accept markers.
const (
	// OnPackage is the comment above the package clause.
	OnPackage Place = iota
	// OnType is the comment above a type alias.
	OnType
)

// String describes the place for help and error messages.
func (p Place) String() string {
	if p == OnPackage {
		return "the comment above the package clause"
	}
	return "the comment above a type alias"
}

// Definition is the grammar of one marker.
type Definition struct {
	// Key is the marker's name, without the prefix.
	Key string
	// Place is where the marker is allowed.
	Place Place
	// Form is the marker's syntax, for help and error messages.
	Form string
	// Help describes the marker's effect.
	Help string

	takesValue bool // false for a flag such as +pinnace:columns
	mayBeEmpty bool
	// valueOptional allows a marker that takes a value to appear without "=".
	valueOptional bool
	repeatable    bool

	// read stores the marker's value in the resource. It is nil for package markers, which reader.group handles.
	read func(*resourceReader, marker.Marker)
}

// Grammar returns the definitions of all markers, in the order in which --help lists them.
func Grammar() []Definition {
	return slices.Concat(packageGrammar(), versionGrammar(), typeGrammar(), behaviorGrammar(), crdGrammar(), handlerGrammar())
}

func packageGrammar() []Definition {
	return []Definition{
		{
			Key: "group", Place: OnPackage, Form: "+pinnace:group=NAME", takesValue: true, mayBeEmpty: true,
			Help: "Required. The native name of the API group, empty for the core group.",
		},
		{
			Key: "version", Place: OnPackage, Form: "+pinnace:version=VERSION", takesValue: true,
			Help: "Required. The hub version. It is served, and strategies work on its Go types.",
		},
		{
			Key: "conversions", Place: OnPackage, Form: "+pinnace:conversions",
			Help: "Calls the package's RegisterConversions(*runtime.Scheme, schema.GroupVersion) error to add decodable versions that have their own Go types. For versions that share the hub's types, use +pinnace:decodedVersion.",
		},
		{
			Key: "defaults", Place: OnPackage, Form: "+pinnace:defaults",
			Help: "Calls the package's RegisterDefaults, which defaulter-gen generates.",
		},
		{
			Key: "validations", Place: OnPackage, Form: "+pinnace:validations",
			Help: "Calls the package's RegisterValidations(*runtime.Scheme) error and enables declarative validation in the strategies.",
		},
		{
			Key: "standaloneOnly", Place: OnPackage, Form: "+pinnace:standaloneOnly",
			Help: "Serves the group only in standalone mode. In aggregated mode, the host cluster serves it.",
		},
	}
}

func typeGrammar() []Definition {
	return []Definition{
		{
			Key: "resource", Place: OnType, Form: "+pinnace:resource=PLURAL", takesValue: true, read: (*resourceReader).plural,
			Help: "Required without a CustomResourceDefinition. The plural resource name. The singular name is the lowercase kind, and the list type is the kind followed by \"List\".",
		},
		{
			Key: "scope", Place: OnType, Form: "+pinnace:scope=Cluster|Namespaced", takesValue: true, read: (*resourceReader).scope,
			Help: "Required without a CustomResourceDefinition. Whether the resource is cluster-scoped or namespaced.",
		},
		{
			Key: "shortName", Place: OnType, Form: "+pinnace:shortName=NAME", takesValue: true, repeatable: true, read: (*resourceReader).shortName,
			Help: "A short name in discovery.",
		},
		{
			Key: "category", Place: OnType, Form: "+pinnace:category=NAME", takesValue: true, repeatable: true, read: (*resourceReader).category,
			Help: "A category in discovery, such as all.",
		},
		{
			Key: "verbs", Place: OnType, Form: "+pinnace:verbs=VERB,VERB", takesValue: true, read: (*resourceReader).verbs,
			Help: "The verbs to serve. Default: create,delete,deletecollection,get,list,patch,update,watch. Without create, PUT and server-side apply cannot create objects either.",
		},
		{
			Key: "review", Place: OnType, Form: "+pinnace:review", read: (*resourceReader).review,
			Help: "Declares a create-only resource that is not stored, like TokenReview. Strategy computes the response. There is no list type.",
		},
		{
			Key: "resetFields", Place: OnType, Form: "+pinnace:resetFields=PATH,PATH", takesValue: true, read: (*resourceReader).resetFields,
			Help: "The fields that the main endpoint resets. Field managers cannot take ownership of them through that endpoint.",
		},
		{
			Key: "selectableField", Place: OnType, Form: "+pinnace:selectableField=[LABEL=]PATH|LABEL=FUNCTION()", takesValue: true, repeatable: true, read: (*resourceReader).selectableField,
			Help: "A string, boolean or integer field for field selectors, in addition to metadata.name and metadata.namespace. LABEL=PATH adds an internal alias that objects match but clients cannot use. LABEL=FUNCTION() adds a label that clients can use, computed by a func(*KIND) string in the resource's package.",
		},
		{
			Key: "fieldLabel", Place: OnType, Form: "+pinnace:fieldLabel=FUNCTION", takesValue: true, read: (*resourceReader).fieldLabel,
			Help: "A func(label, value string) (string, string, error) in this package that converts a client's field selector to a selectable field. By default, clients use the declared labels.",
		},
		{
			Key: "clientType", Place: OnType, Form: "+pinnace:clientType=PACKAGE", takesValue: true, read: (*resourceReader).clientType,
			Help: "The import path of the package that defines the client-facing type of the same name, if it differs from the declared type. RegisterConversions converts between them. Resources that declare the same type in different groups share storage.",
		},
		{
			Key: "transient", Place: OnType, Form: "+pinnace:transient[=DURATION]", takesValue: true, valueOptional: true, read: (*resourceReader).transient,
			Help: "Objects expire DURATION, such as 90s or 24h, after their last change. The default is the server's --event-ttl. Reads go to etcd instead of a watch cache.",
		},
		{
			Key: "garbageCollection", Place: OnType, Form: "+pinnace:garbageCollection=DeleteDependents|OrphanDependents|Unsupported", takesValue: true, read: (*resourceReader).garbageCollection,
			Help: "The default garbage collection policy for dependents.",
		},
		{
			Key: "normalize", Place: OnType, Form: "+pinnace:normalize=FUNCTION", takesValue: true, read: (*resourceReader).normalize,
			Help: "A func(*KIND) error in this package that converts a decoded object to its canonical hub form.",
		},
		{
			Key: "new", Place: OnType, Form: "+pinnace:new=FUNCTION", takesValue: true, read: (*resourceReader).newFunc,
			Help: "A func() *KIND in this package that returns an empty object in canonical hub form. Default: the zero value.",
		},
		{
			Key: "metadataView", Place: OnType, Form: "+pinnace:metadataView=FUNCTION", takesValue: true, read: (*resourceReader).metadataView,
			Help: "A func(*KIND) *KIND in this package that returns the object to use for PartialObjectMetadata responses. It must not modify its argument.",
		},
		{
			Key: "decodedVersion", Place: OnType, Form: "+pinnace:decodedVersion=VERSION", takesValue: true, repeatable: true, read: (*resourceReader).decodedVersion,
			Help: "A version that kube-apiserver recognizes but no longer serves, with the same fields and defaults as the served version. Request bodies in this version are decoded, so they get the response for a known version.",
		},
		{
			Key: "storedAs", Place: OnType, Form: "+pinnace:storedAs=VERSION", takesValue: true, read: (*resourceReader).storedAs,
			Help: "Writes objects to etcd in one of the resource's decoded versions, for a kind that kube-apiserver stores in an older version than it serves. For an own store, it names the version that the methods use. It overrides the group's storage version.",
		},
		{
			Key: "columns", Place: OnType, Form: "+pinnace:columns", read: (*resourceReader).columns,
			Help: "Uses Columns and NewColumns from the resource's package for table output. By default, tables show name and age.",
		},
		{
			Key: "subresource", Place: OnType, Form: "+pinnace:subresource=NAME[,resetFields=PATH;PATH][,get=false][,table=false]", takesValue: true, repeatable: true, read: (*resourceReader).subresource,
			Help: "A subresource with its own strategy, NAMEStrategy. It reads and writes the whole object; for scale, use +pinnace:scale. get=false disables GET and PATCH; table=false disables table output.",
		},
		{
			Key: "hook", Place: OnType, Form: "+pinnace:hook=Delete|ReturnDeletedObject|ShouldDeleteDuringUpdate", takesValue: true, repeatable: true, read: (*resourceReader).hook,
			Help: "Delete and ShouldDeleteDuringUpdate call the function of that name in the resource's package instead of the store's default. ReturnDeletedObject makes DELETE return the object.",
		},
	}
}

func lookup(key string, place Place) (Definition, bool) {
	for _, d := range Grammar() {
		if d.Key == key && d.Place == place {
			return d, true
		}
	}
	return Definition{}, false
}

// unknownMarkerMessage returns the error text, with a suggested fix, for a marker that is not allowed in the given place.
func unknownMarkerMessage(m marker.Marker, place Place) string {
	other := OnType
	if place == OnType {
		other = OnPackage
	}
	if _, ok := lookup(m.Key, other); ok {
		return "belongs in " + other.String() + ", not in " + place.String()
	}
	var keys []string
	for _, d := range Grammar() {
		if d.Place == place {
			keys = append(keys, d.Key)
		}
	}
	text := "unknown marker"
	if nearest := marker.Nearest(m.Key, keys); nearest != "" {
		return text + "; did you mean " + marker.Prefix + nearest + "?"
	}
	return text + "; see registry-gen --help for the supported markers"
}
