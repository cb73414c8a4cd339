// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package testkinds

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apiserver/pkg/admission"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"

	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints"
	pinnacestorage "github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/authz/rbac"
	"github.com/pinnace-io/pinnace/internal/controllers"
	"github.com/pinnace-io/pinnace/internal/controllers/namespace"
	"github.com/pinnace-io/pinnace/internal/envtest/testsettings"
	"github.com/pinnace-io/pinnace/internal/files/datadir"
	"github.com/pinnace-io/pinnace/internal/server"
	"github.com/pinnace-io/pinnace/internal/standalone"
)

// Config holds what a test server adds to a server. A production server has the zero value.
type Config struct {
	// Kinds may be nil.
	Kinds    Options
	Settings testsettings.Server
	// HostWebhooks makes an aggregated test server call webhooks as its host does.
	HostWebhooks *server.Webhooks
	// OIDCIssuer is the value of --oidc-issuer-url.
	OIDCIssuer string
}

// Feature makes a server resemble kube-apiserver, as far as the configuration asks.
func Feature(c Config) server.Feature { return server.Feature{Configure: c.configure, New: c.newParts} }

func (c Config) configure(s *server.Settings) error {
	s.TestEtcd = c.Settings.Etcd
	if c.Kinds == nil {
		return checkNotTestCluster(s)
	}
	s.DisconnectAtShutdown = true // an idle HTTP/2 connection would delay the end of each test by a second
	// The server has the Service "kubernetes" itself, and lacks no kind.
	s.Standalone.RefuseClusterEtcd, s.Standalone.Unserved = false, nil
	for i, group := range s.Available {
		if group.Name == corev1.GroupName { // the kinds have ServiceAccounts, with tokens
			s.Available[i].Group = standalone.CoreWithoutServiceAccounts()
		}
	}
	return nil
}

// checkNotTestCluster refuses the data directory of a test cluster, whose kinds this server lacks.
func checkNotTestCluster(s *server.Settings) error {
	stores := func(group server.Group) bool { return server.Stores(group.Group) }
	if s.Aggregated != nil && (!s.Embedded() || !slices.ContainsFunc(s.Available, stores)) {
		return nil // the server uses no data directory
	}
	marker := filepath.Join(s.DataDir, datadir.TestClusterMarker)
	if info, err := os.Stat(marker); err == nil && info.Mode().IsRegular() {
		return fmt.Errorf("%s belongs to a test cluster; use another --data-dir, or remove %s", s.DataDir, marker)
	}
	return nil
}

func (c Config) newParts(_ context.Context, core *server.Core) (server.Parts, error) {
	isCluster := c.Kinds != nil && c.Kinds.ClusterControllers() != nil
	if isCluster || c.Settings.ReportsEmulatedVersion {
		core.Generic.EffectiveVersion = asEmulated(core.Generic.EffectiveVersion)
	}
	if c.Kinds == nil {
		return c.partsWithoutKinds(), nil
	}
	kinds, err := c.Kinds.New(c.describe(core))
	if err != nil {
		return server.Parts{}, err
	}
	kinds.Install = kinds.install
	aggregated := c.Kinds.Aggregated()
	return server.Parts{
		ForeignKinds:       &kinds.ForeignKinds,
		AfterAuthorization: kinds.Filters,
		ChangeRoles: func(roles *controllers.BootstrapRoles) {
			// A cluster has none of Pinnace's roles, and Helm would refuse to install the chart that creates them.
			c.removeOwnRoles(roles.Policy, isCluster || aggregated != nil)
			kinds.addRoles(roles.Policy)
		},
		ConfigurePlugins: func(plugins *server.PluginConfig) {
			plugins.Decorators = slices.Insert(plugins.Decorators, 0, kinds.ReplacePlugins)
			plugins.Initializers = append(plugins.Initializers, kinds.Initializers...)
		},
		AfterPlugins: func(plugins server.Plugins) (admission.Interface, error) {
			if aggregated != nil {
				aggregated.Webhooks = plugins.Webhooks
			}
			return nil, nil
		},
		PostStartHooks: []server.PostStartHook{{Name: "bootstrap-controller", Run: kinds.Bootstrap}},
		Tasks:          []server.Task{kinds.Run},
	}, nil
}

func (c Config) partsWithoutKinds() server.Parts {
	return server.Parts{
		ChangeRoles: func(roles *controllers.BootstrapRoles) { c.removeOwnRoles(roles.Policy, false) },
		ConfigurePlugins: func(plugins *server.PluginConfig) {
			if c.HostWebhooks != nil {
				plugins.Webhooks = *c.HostWebhooks
			}
		},
	}
}

func (c Config) describe(core *server.Core) Server {
	described := Server{
		Generic: core.Generic, ClientConfig: core.ClientConfig(), Informers: core.Informers, DataDir: core.Settings.DataDir, ClientCAs: core.ClientCAs,
		Audiences: core.Settings.Standalone.Authentication.Audiences, OIDCIssuer: c.OIDCIssuer,
		DeletesNamespaces: core.Settings.Standalone.RunsController(namespace.Name), RunsController: core.Settings.Standalone.RunsController,
		Discovery: core.Delegated.Record(core.Generic.AggregatedDiscoveryGroupManager),
	}
	for _, group := range core.Served {
		for _, resource := range group.Resources {
			for _, gv := range group.GroupVersions() {
				described.OwnResources = append(described.OwnResources, gv.WithResource(resource.Plural))
			}
		}
	}
	return described
}

// install also removes the server's own resources that the Kubernetes version or the feature gates lack.
func (p Parts) install(generic *genericapiserver.GenericAPIServer, storage pinnacestorage.Foreign, own []endpoints.API) ([]*genericapi.APIGroupVersion, error) {
	versions, err := p.Open(generic, storage)
	if err != nil {
		return nil, err
	}
	for i, api := range own {
		own[i].Storage = maps.Clone(api.Storage) // the server destroys the endpoints of the original
		maps.DeleteFunc(own[i].Storage, func(path string, _ rest.Storage) bool {
			resource, _, _ := strings.Cut(path, "/")
			return !p.Serves(api.As.WithResource(resource))
		})
	}
	return versions, nil
}

func (c Config) removeOwnRoles(policy *rbac.Policy, all bool) {
	isOwn := func(name string) bool { return strings.HasPrefix(name, "pinnace:") }
	if all {
		policy.ClusterRoles = slices.DeleteFunc(policy.ClusterRoles, func(r rbacv1.ClusterRole) bool { return isOwn(r.Name) })
	}
	if all || c.Settings.KubeBindings {
		policy.ClusterRoleBindings = slices.DeleteFunc(policy.ClusterRoleBindings, func(b rbacv1.ClusterRoleBinding) bool { return isOwn(b.Name) })
	}
}

func (p Parts) addRoles(policy *rbac.Policy) {
	for _, role := range p.Roles {
		replaced := func(own rbacv1.ClusterRole) bool { return own.Name == role.Name }
		policy.ClusterRoles = append(slices.DeleteFunc(policy.ClusterRoles, replaced), role)
	}
	for _, binding := range p.Bindings {
		replaced := func(own rbacv1.ClusterRoleBinding) bool { return own.Name == binding.Name }
		policy.ClusterRoleBindings = append(slices.DeleteFunc(policy.ClusterRoleBindings, replaced), binding)
	}
}
