// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package registry lists the core's API groups, which both modes serve, and their storage constructors. registry-gen generates that list.
// It also generates pkg/registry/<group>/rest and each resource's storage package. The strategies in
// pkg/registry/<group>/<resource> are hand-written.
package registry

import (
	"reflect"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/kube-openapi/pkg/common"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/registry/dependency"
)

// Group holds the declaration and the storage constructor of a served API group.
type Group struct {
	resource.Group
	// Storage builds the group's endpoints, keyed by "plural" and "plural/subresource". The caller must call Destroy
	// on each.
	Storage func(Deps) (map[string]rest.Storage, error)
	// Definitions returns the OpenAPI schemas of the group's types. It is nil for the built-in groups, whose schemas
	// the server always has.
	Definitions common.GetOpenAPIDefinitions

	// listedAsStored applies only while Storage is declaredStorage.
	listedAsStored  []string
	declaredStorage func(Deps) (map[string]rest.Storage, error)
}

// DeclareListedAsStored is for generated code. It returns a group whose current Storage function is known to list and watch the
// named resources as they are stored, for every user, and to modify none of the listed objects. The server can then cache their
// encodings, and list them without copies.
func (g Group) DeclareListedAsStored(plurals ...string) Group {
	g.listedAsStored = plurals
	g.declaredStorage = g.Storage
	return g
}

// ListedAsStored returns the resources that DeclareListedAsStored has named. It returns none once Storage has been replaced,
// because the new function can change objects for each request.
func (g Group) ListedAsStored() []string {
	if !g.HasStorageOf(Group{Storage: g.declaredStorage}) {
		return nil
	}
	return g.listedAsStored
}

// HasStorageOf reports whether both groups have the same Storage function. Their names do not tell, because a custom server can
// wrap a group's Storage and keep the rest.
func (g Group) HasStorageOf(other Group) bool {
	return reflect.ValueOf(g.Storage).Pointer() == reflect.ValueOf(other.Storage).Pointer()
}

// Deps holds the dependencies that the server passes to storage and strategies.
type Deps struct {
	// Scheme has the group's types registered.
	Scheme *runtime.Scheme
	// GroupVersion is the group and version as served, after any renaming by --api-group-suffix.
	GroupVersion schema.GroupVersion
	// Clock provides the timestamps of conditions and deletions.
	Clock clock.PassiveClock
	// Authorizer checks permissions. Calling it is the only I/O that a built-in strategy may do.
	Authorizer authorizer.Authorizer
	// The next three fields are for the review APIs. Rules lists a user's permissions, Authenticator verifies a token, and Audiences
	// is the default for a TokenReview that specifies no audience.
	Rules         authorizer.RuleResolver
	Authenticator authenticator.Request
	Audiences     authenticator.Audiences
	// TTL is how long expiring objects, such as Events, are kept after their last change. Its resolution is one second.
	TTL time.Duration
	// RESTOptions provides the storage backend of each resource.
	RESTOptions generic.RESTOptionsGetter
	// Dependencies holds the values that a custom server's Setup provides.
	Dependencies *dependency.Set
}
