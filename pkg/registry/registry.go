// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package registry lists the served API groups and their storage constructors. registry-gen generates the list,
// pkg/registry/<group>/rest and each resource's storage package. The strategies in pkg/registry/<group>/<resource> are
// hand-written.
package registry

import (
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
)

// Group is a served API group: its declaration and the way to its storage.
type Group struct {
	resource.Group
	// Storage builds the group's endpoints, keyed by "plural" and "plural/subresource". The caller destroys
	// each rest.Storage that it gets.
	Storage func(Deps) (map[string]rest.Storage, error)
	// Definitions are the OpenAPI schemas of the group's types. Those of the groups here are in pkg/generated/openapi.
	Definitions common.GetOpenAPIDefinitions
}

// Deps is all that storage and strategies take from the server around them.
type Deps struct {
	// Scheme knows the group's types.
	Scheme *runtime.Scheme
	// GroupVersion is the name that the group is served under, native or not.
	GroupVersion schema.GroupVersion
	// Clock tells the time of conditions and deletions.
	Clock clock.PassiveClock
	// Authorizer is the one outside question that a strategy may ask.
	Authorizer authorizer.Authorizer
	// Rules, Authenticator and Audiences are what reviews answer from: who may do what, who has a token, and whom tokens
	// are for when the client doesn't say.
	Rules         authorizer.RuleResolver
	Authenticator authenticator.Request
	Audiences     authenticator.Audiences
	// TTL is how long transient objects live after their last change, in whole seconds.
	TTL time.Duration
	// RESTOptions leads to the storage below.
	RESTOptions generic.RESTOptionsGetter
}
