// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package resource describes API groups and their resources as plain data. registry-gen generates these descriptions
// from the declarations in pkg/apis/<group>, and the scheme, the server and tests read them.
package resource

import (
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Group is an API group.
type Group struct {
	// Name is the group's original name, or "" for the core group. A server can serve the group under another name. Code that
	// needs the served name must use the GroupVersion that it receives as an argument.
	Name string
	// Version is the hub version. Strategies, admission plugins and caches use only its Go types. A kind that it lacks has its
	// own hub version; see Resource.Version.
	Version string
	// Versions are all versions, including the hub, with the preferred one first. Nil means only the hub.
	Versions []Version
	// StorageVersion is the version written to etcd. The hub version is used if this field is empty, and for kinds that do not
	// exist in the storage version.
	StorageVersion string
	// Install registers the group's types, defaults, validations and field labels under gv and under the group's internal version.
	// It also registers the other Versions, and their conversions to and from the hub version.
	Install func(scheme *runtime.Scheme, gv schema.GroupVersion) error
	// StandaloneOnly excludes the group in aggregated mode, where the host cluster serves it.
	StandaloneOnly bool
	// Resources are the group's resources in the order of their declarations.
	Resources []Resource
}

// GroupVersion returns the native group and the hub version.
func (g Group) GroupVersion() schema.GroupVersion {
	return schema.GroupVersion{Group: g.Name, Version: g.Version}
}

// Resource describes one resource of a group.
type Resource struct {
	// Kind is the kind as clients write it; the list kind is Kind + "List".
	Kind string
	// Version is the hub version of a kind that does not exist in the group's hub version. It is empty for other kinds.
	Version string
	// Plural and Singular are the lower-case names in URLs and in discovery.
	Plural, Singular string
	// Namespaced is false for a cluster-scoped resource.
	Namespaced bool
	// ShortNames and Categories are the aliases and group names that kubectl accepts, such as "ds" and "all".
	ShortNames, Categories []string
	// Verbs are the verbs listed in discovery, in alphabetical order.
	Verbs []string
	// ResetFields are the dot-separated paths of the fields whose changes the main endpoint ignores, such as "status".
	ResetFields []string
	// SelectableFields are the fields that field selectors can use, besides metadata.name and metadata.namespace.
	SelectableFields []string
	// Subresources are the resource's additional endpoints, such as status.
	Subresources []Subresource
	// StoredAs overrides the group's StorageVersion for this resource. Install registers the hub's Go type under this version.
	StoredAs string
	// Transient is true if objects expire some time after their last change. They are read from etcd without a watch cache.
	Transient bool
	// TTL is how long a transient object is kept after its last change. If it is zero, --event-ttl applies.
	TTL time.Duration
	// Computed is true for a resource whose objects come from its handlers, and not from etcd.
	Computed bool
	// ListOptions is the kind of a computed resource's query parameters, if it has any.
	ListOptions string
	// New and NewList return empty objects of the hub version. NewList is nil for a review.
	New, NewList func() runtime.Object
	// Normalize, if set, converts a decoded or patched object to its canonical form. It may assign new maps, slices and pointers
	// to the object's fields. It must not modify the existing ones in place, because they may be shared.
	Normalize func(obj runtime.Object) error
	// CRD is set for a kind that a CustomResourceDefinition describes. Rules is set for another kind that has schema rules.
	CRD   CRD
	Rules Rules
}

// Subresource describes an endpoint under an object's URL.
type Subresource struct {
	// Name is the last segment of the URL.
	Name string
	// Verbs are the verbs listed in discovery, in alphabetical order.
	Verbs []string
	// ResetFields are the paths of the fields whose changes the endpoint ignores.
	ResetFields []string
	// Request and Response are the kinds that an action reads and returns. Options is the kind of a stream's query parameters. They
	// are empty for other subresources.
	Request, Response, Options string
	// Subpath is true for a stream that also serves the paths below it.
	Subpath bool
}

// Stored reports whether the resource is stored in etcd. It is false for computed resources and for reviews, such as TokenReview.
func (r Resource) Stored() bool { return r.NewList != nil && !r.Computed }

// Protobuf reports whether the resource has a protobuf encoding, as the k8s.io/api types do. Other resources are
// stored as JSON, and are not served as protobuf.
func (r Resource) Protobuf() bool {
	_, ok := r.New().(runtime.ProtobufMarshaller)
	return ok
}
