// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"cmp"
	"fmt"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints"
	pinnacestorage "github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/authz/rbac"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

func (c *Config) serve(group Group, as schema.GroupVersion) {
	c.Groups, c.Served = append(c.Groups, group.Group), append(c.Served, scheme.Served{Group: group.Group.Group, As: as})
}

// installAPIs creates the REST storage of every group and installs its routes. server.Destroy releases the storage, even if
// installAPIs returned an error.
func (c *Config) installAPIs(server *genericapiserver.GenericAPIServer) error {
	var apis []endpoints.API
	for i, group := range c.Groups {
		served, builtin := c.Served[i], c.hasBuiltinStorage(group)
		var listedAsStored []string
		if pinnacestorage.IsUnwrapped(c.Generic.RESTOptionsGetter) {
			listedAsStored = group.ListedAsStored()
		}
		leftovers, err := c.leftoverGuardFor(served)
		if err != nil {
			return err
		}
		restOptions := groupOptions{
			RESTOptionsGetter: c.Generic.RESTOptionsGetter, Guard: c.capacity, maxBytes: c.Generic.MaxRequestBodyBytes,
			group: group.Name, builtin: builtin, features: c.features, readOnlyLists: hubVersions(group, listedAsStored),
			leftovers: leftovers,
		}
		storage, err := group.Storage(registry.Deps{
			Scheme:        c.Scheme.Scheme,
			GroupVersion:  served.As,
			Clock:         c.Settings.Clock,
			RESTOptions:   restOptions,
			Authenticator: c.Generic.Authentication.Authenticator,
			Audiences:     c.Generic.Authentication.APIAudiences,
			Authorizer:    c.Generic.Authorization.Authorizer,
			Rules:         c.rules,
			TTL:           c.Settings.EventTTL,
			Dependencies:  c.Dependencies,
		})
		if err != nil {
			return fmt.Errorf("creating storage for %s: %w", served.As, err)
		}
		server.RegisterDestroyFunc(func() {
			for _, endpoint := range storage {
				endpoint.Destroy()
			}
		})

		if group.Name == rbacv1.GroupName {
			if err := rbac.Guard(storage, c.Generic.Authorization.Authorizer); err != nil {
				return err
			}
		}
		for _, parts := range c.features {
			if parts.ExtendEndpoints == nil {
				continue
			}
			if err := parts.ExtendEndpoints(group.Name, storage, c.Generic); err != nil {
				return err
			}
		}
		if served.As.Group != served.Name {
			endpoints.PrefixShortNames(storage)
		}
		c.capacity.AddTables(served.As.Group, storage)
		apis = append(apis, endpoints.API{Served: served, Storage: storage, ServedAsStored: builtin, ListedAsStored: listedAsStored})
	}
	foreign, err := c.installForeignKinds(server, apis)
	if err != nil {
		return err
	}
	return endpoints.Install(server, endpoints.Config{
		Generic: c.Generic, Scheme: c.Scheme, Watches: c.watches, Proxied: c.Settings.Aggregated != nil, Foreign: foreign, Delegated: &c.Delegated,
	}, apis)
}

// hubVersions returns the version in which each of the named resources needs no conversion. Other versions need copies, because
// a conversion that adds an annotation easily writes to the map of its input. A kind with a CRD schema or an encoder of its
// author's has no such version.
func hubVersions(group registry.Group, plurals []string) map[string]string {
	versions := map[string]string{}
	for _, r := range group.Resources {
		if r.CRD == nil && slices.Contains(plurals, r.Plural) && r.Stored() && !endpoints.HasAuthorsEncoder(r.NewList()) {
			versions[r.Plural] = cmp.Or(r.Version, group.Version)
		}
	}
	return versions
}

// hasBuiltinStorage compares the storage functions, because a program can wrap the one in Groups and keep the group's name.
func (c *Config) hasBuiltinStorage(group registry.Group) bool {
	return slices.ContainsFunc(c.Settings.Available, func(known Group) bool { return known.Builtin && known.HasStorageOf(group) })
}
