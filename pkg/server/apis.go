// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"fmt"
	"reflect"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints"
	pinnacestorage "github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/crd/optionalapis"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/pkg/authz/rbac"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// installAPIs creates the REST storage of every group and installs its routes. server.Destroy releases the storage, even if
// installAPIs returned an error.
func (c *Config) installAPIs(server *genericapiserver.GenericAPIServer) error {
	var apis []endpoints.API
	for i, group := range c.Groups {
		served, builtin, restOptions := c.Served[i], hasBuiltinStorage(group), c.Generic.RESTOptionsGetter
		if !builtin {
			restOptions = pinnacestorage.WithCopies(restOptions)
			if !kubegroups.Contains(group.Name) {
				restOptions = pinnacestorage.WithSizeErrors(restOptions)
			}
		}
		restOptions, err := c.withImporter(group, restOptions)
		if err != nil {
			return err
		}
		storage, err := group.Storage(registry.Deps{
			Scheme:        c.Scheme.Scheme,
			GroupVersion:  served.As,
			Clock:         c.Clock,
			RESTOptions:   storeLimits{restOptions, c.capacity, c.Generic.MaxRequestBodyBytes},
			Authenticator: c.Generic.Authentication.Authenticator,
			Audiences:     c.Generic.Authentication.APIAudiences,
			Authorizer:    c.Generic.Authorization.Authorizer,
			Rules:         c.ruleResolver,
			TTL:           c.options.EventTTL,
			Dependencies:  c.dependencies,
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
		if c.certificates != nil {
			if err := c.certificates.ExtendEndpoints(group.Name, storage, c.Generic); err != nil {
				return err
			}
		}
		if served.As.Group != served.Name {
			endpoints.HideShortNames(storage)
		}
		apis = append(apis, endpoints.API{Served: served, Storage: storage, ServedAsStored: builtin})
	}
	foreign, err := c.openTestKinds(server)
	if err != nil {
		return err
	}
	return endpoints.Install(server, endpoints.Config{
		Generic: c.Generic, Scheme: c.Scheme, Watches: c.watches, Proxied: c.proxied, Foreign: foreign, Delegated: &c.delegation.groups,
	}, apis)
}

// hasBuiltinStorage reports whether a group uses Pinnace's own storage function. Comparing group names is not enough,
// because a custom server may wrap the storage of a built-in group.
func hasBuiltinStorage(group registry.Group) bool {
	return slices.ContainsFunc(registry.Groups(), func(builtin registry.Group) bool {
		return reflect.ValueOf(builtin.Storage).Pointer() == reflect.ValueOf(group.Storage).Pointer()
	}) || optionalapis.Provides(group)
}
