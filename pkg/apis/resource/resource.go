// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package resource defines the resource table, which describes each served resource as plain data. registry-gen
// generates its rows from the declarations in pkg/apis/<group>; the scheme, the server and tests read them.
package resource

import (
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Group is an API group.
type Group struct {
	// Name is the native name of the group, "" for the core group. A server may serve the group under
	// another name; whatever depends on the name takes it from the GroupVersion it is given.
	Name string
	// Version is the hub version. It has every kind, and strategies, admission plugins and caches see only its Go types.
	Version string
	// Versions are all versions, including the hub, with the preferred one first. Nil means only the hub.
	Versions []Version
	// StorageVersion is the version that is written to etcd. The hub is used if it is empty, and for kinds that it lacks.
	StorageVersion string
	// Install registers the group's types, defaults, validations and field labels under gv and under
	// the internal version of gv's group. It also registers the other Versions, and their conversions to and from the hub.
	Install func(scheme *runtime.Scheme, gv schema.GroupVersion) error
	// StandaloneOnly tells that the group isn't served behind a kube-apiserver: there it is the cluster's.
	StandaloneOnly bool
	// Resources are the group's resources in the order of their declarations.
	Resources []Resource
}

// GroupVersion returns the native group and the hub version.
func (g Group) GroupVersion() schema.GroupVersion {
	return schema.GroupVersion{Group: g.Name, Version: g.Version}
}

// Resource is one row of the table.
type Resource struct {
	// Kind is the kind as clients write it; the list kind is Kind + "List".
	Kind string
	// Plural and Singular are the lower-case names in URLs and in discovery.
	Plural, Singular string
	// Namespaced tells the scope.
	Namespaced bool
	// ShortNames and Categories are the names that kubectl resolves, nil for none.
	ShortNames, Categories []string
	// Verbs are the verbs of discovery, in alphabetical order.
	Verbs []string
	// ResetFields are the paths (dots between field names) that the main endpoint resets.
	ResetFields []string
	// SelectableFields are the field labels beside metadata.name and metadata.namespace.
	SelectableFields []string
	// Subresources are the endpoints below an object.
	Subresources []Subresource
	// StoredAs is the version that is written to etcd, if it is not the group's. Install registers the hub's Go type under it.
	StoredAs string
	// Transient tells that objects go away some time after their last change, and are read from etcd and not from a watch cache.
	Transient bool
	// New and NewList return empty objects of the hub version. NewList is nil where
	// none are stored.
	New, NewList func() runtime.Object
	// Normalize brings an object that was just decoded or patched into the form that the hub keeps;
	// nil where every decoded object has it. It may replace, never modify, memory that obj shares with others.
	Normalize func(obj runtime.Object) error
}

// Subresource is an endpoint below an object.
type Subresource struct {
	// Name is the last segment of the URL.
	Name string
	// Verbs are the verbs of discovery, in alphabetical order.
	Verbs []string
	// ResetFields are the paths that the endpoint resets.
	ResetFields []string
}

// Stored tells whether objects are stored: otherwise a POST is a question, and its answer is all there is.
func (r Resource) Stored() bool { return r.NewList != nil }

// Protobuf tells whether objects have that form, as those of k8s.io/api do. Others are stored as JSON, and clients aren't offered it.
func (r Resource) Protobuf() bool {
	_, ok := r.New().(runtime.ProtobufMarshaller)
	return ok
}
