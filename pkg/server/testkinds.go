// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"maps"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints"
	"github.com/pinnace-io/pinnace/internal/authz/rbac"
	"github.com/pinnace-io/pinnace/internal/controllers/namespace"
	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// applyTestKinds sets c.testKinds, if the options have any.
func (c *Config) applyTestKinds() (err error) {
	o := c.options
	if o.Test.ReportsEmulatedVersion || (o.TestKinds() != nil && o.TestKinds().ClusterControllers() != nil) {
		c.Generic.EffectiveVersion = testkinds.AsEmulated(c.Generic.EffectiveVersion)
	}
	if o.TestKinds() == nil {
		return nil
	}
	server := testkinds.Server{
		Generic: c.Generic, ClientConfig: c.controllerClientConfig(), Informers: c.Informers, DataDir: o.DataDir,
		Audiences: o.Authentication.APIAudiences, OIDCIssuer: o.OIDC.IssuerURL,
		DeletesNamespaces: o.RunsController(namespace.Name), RunsController: o.RunsController,
		Discovery: c.delegation.groups.Record(c.Generic.AggregatedDiscoveryGroupManager),
	}
	for _, group := range c.Served {
		for _, resource := range group.Resources {
			for _, gv := range group.GroupVersions() {
				server.OwnResources = append(server.OwnResources, gv.WithResource(resource.Plural))
			}
		}
	}
	if c.testKinds, err = o.TestKinds().New(server); err != nil {
		return err
	}
	c.postStartHooks = append(c.postStartHooks, postStartHook{"bootstrap-controller", c.testKinds.Bootstrap})
	c.tasks = append(c.tasks, c.testKinds.Run)
	return nil
}

func (c *Config) openTestKinds(server *genericapiserver.GenericAPIServer) ([]*genericapi.APIGroupVersion, error) {
	if c.testKinds.Open == nil {
		return nil, nil
	}
	cached, uncached := c.testKindStorage(c.backend.Decorator()), c.testKindStorage(c.backend.Uncached())
	return c.testKinds.Open(server, c.delegation.storage.Foreign(c.Generic, cached, uncached))
}

// dropUnavailable removes the resources that the Kubernetes version or the feature gates of a test server lack.
func (c *Config) dropUnavailable(apis []endpoints.API) {
	if c.testKinds.Serves == nil {
		return
	}
	for i, api := range apis {
		apis[i].Storage = maps.Clone(api.Storage) // the server destroys the endpoints of the original
		maps.DeleteFunc(apis[i].Storage, func(path string, _ rest.Storage) bool {
			resource, _, _ := strings.Cut(path, "/")
			return !c.testKinds.Serves(api.As.WithResource(resource))
		})
	}
}

// compiledGroups returns the groups that do not come from CRDs. Those of test kinds have only a name.
func (c *Config) compiledGroups() []scheme.Served {
	groups := slices.Clone(c.Served)
	for _, name := range c.testKinds.Groups {
		groups = append(groups, scheme.Served{As: schema.GroupVersion{Group: name}})
	}
	return groups
}

func (c *Config) addTestRoles(policy *rbac.Policy) {
	isOwn := func(name string) bool { return strings.HasPrefix(name, "pinnace:") }
	kinds := c.options.TestKinds()
	// A cluster has none of Pinnace's roles, and Helm would refuse to install the chart that creates them.
	isCluster := kinds != nil && (kinds.ClusterControllers() != nil || kinds.Aggregated() != nil)
	if isCluster {
		policy.ClusterRoles = slices.DeleteFunc(policy.ClusterRoles, func(r rbacv1.ClusterRole) bool { return isOwn(r.Name) })
	}
	if isCluster || c.options.Test.KubeBindings {
		policy.ClusterRoleBindings = slices.DeleteFunc(policy.ClusterRoleBindings, func(b rbacv1.ClusterRoleBinding) bool { return isOwn(b.Name) })
	}
	for _, role := range c.testKinds.Roles {
		replaced := func(own rbacv1.ClusterRole) bool { return own.Name == role.Name }
		policy.ClusterRoles = append(slices.DeleteFunc(policy.ClusterRoles, replaced), role)
	}
	for _, binding := range c.testKinds.Bindings {
		replaced := func(own rbacv1.ClusterRoleBinding) bool { return own.Name == binding.Name }
		policy.ClusterRoleBindings = append(slices.DeleteFunc(policy.ClusterRoleBindings, replaced), binding)
	}
}
