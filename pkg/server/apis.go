// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"fmt"

	rbacv1 "k8s.io/api/rbac/v1"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/endpoints"
	"github.com/pinnace-io/pinnace/pkg/authz/rbac"
	"github.com/pinnace-io/pinnace/pkg/registry"
)

// installAPIs creates the REST storage of every group and installs its routes. server.Destroy releases the storage,
// also after an error.
func (c *Config) installAPIs(server *genericapiserver.GenericAPIServer) error {
	var apis []endpoints.API
	for i, group := range c.Groups {
		served := c.Served[i]
		storage, err := group.Storage(registry.Deps{
			Scheme:        c.Scheme.Scheme,
			GroupVersion:  served.As,
			Clock:         c.Clock,
			RESTOptions:   c.Generic.RESTOptionsGetter,
			Authenticator: c.Generic.Authentication.Authenticator,
			Audiences:     c.Generic.Authentication.APIAudiences,
			Authorizer:    c.Generic.Authorization.Authorizer,
			Rules:         c.ruleResolver,
			TTL:           c.options.EventTTL,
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
		c.extendCertificateEndpoints(storage)
		if served.As.Group != served.Name {
			endpoints.HideShortNames(storage)
		}
		apis = append(apis, endpoints.API{Served: served, Storage: storage})
	}
	return endpoints.Install(server, endpoints.Config{Generic: c.Generic, Scheme: c.Scheme, Watches: c.watches}, apis)
}
