// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"slices"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/aggregated/delegatedauth"
	"github.com/pinnace-io/pinnace/internal/apiserver/unserved"
	"github.com/pinnace-io/pinnace/internal/authn"
	"github.com/pinnace-io/pinnace/internal/authz"
	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	core "github.com/pinnace-io/pinnace/internal/server"
	"github.com/pinnace-io/pinnace/internal/standalone"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// newSettings returns the options that concern the core server.
func newSettings(ctx context.Context, o options.CompletedOptions, now clock.PassiveClock) (_ core.Settings, err error) {
	prefix := o.Etcd.StorageConfig.Prefix
	settings := core.Settings{
		Available: listGroups(o), Definitions: builtingroups.Definitions,
		DataDir: o.DataDir, QuotaBytes: o.QuotaBytes, EmbeddedEtcd: o.Test.Etcd, StatePrefix: prefix + "/",
		ServingNames: o.ServingNames, EventTTL: o.EventTTL, AllowPrivileged: o.AllowPrivileged, Clock: now,
		LoopbackHTTP2:        o.LoopbackHTTP2,
		DisconnectAtShutdown: o.TestKinds() != nil, // an idle HTTP/2 connection would delay the end of each test by a second
		OpenDependencies:     o.OpenDependencies, AwaitHandlers: o.Extension().Setup != nil,
		ServerRun: o.ServerRun, SecureServing: o.SecureServing.SecureServingOptions, Etcd: o.Etcd, Admission: o.Admission,
		Audit: o.Audit, FeatureOptions: o.Features, Tracing: o.Tracing,
	}
	if o.Cluster != nil {
		settings.Aggregated = newAggregated(o.Cluster)
		// The rest of the prefix can belong to kube-apiserver, with its bootstrap tokens.
		settings.StatePrefix = backup.Database{Prefix: prefix, GroupSuffix: o.Cluster.GroupSuffix}.StatePrefix()
		return settings, nil
	}
	if pods := o.PodLogins; pods.Service != "" && !slices.Contains(o.ServingNames, pods.Host()) {
		settings.ServingNames = slices.Concat(o.ServingNames, []string{pods.Host()})
	}
	settings.Standalone, err = newStandalone(ctx, o)
	return settings, err
}

func listGroups(o options.CompletedOptions) (described []core.Group) {
	groups := o.Extension().AllGroups()
	if o.TestKinds() != nil { // the test kinds have ServiceAccounts, with tokens
		groups = standalone.WithoutServiceAccounts(groups)
	}
	if o.CustomResources {
		groups = append(groups, standalone.WebhookGroup())
	}
	for _, group := range groups {
		next := core.Group{Group: group, Builtin: builtingroups.Provides(group), ReplacesCRDs: slices.Contains(o.ImportCRDs, group.Name)}
		if group.Name == kubegroups.PKI { // no missing permission may block a revocation
			next.ServedWith, next.Essential = &certificatesv1.SchemeGroupVersion, true
		}
		described = append(described, next)
	}
	return described
}

func newAggregated(o *options.Cluster) *core.Aggregated {
	namespace, service := o.ServiceName()
	return &core.Aggregated{
		Kubeconfig: o.Kubeconfig, GroupSuffix: o.GroupSuffix, Namespace: namespace, Service: service, ServingSecret: o.ServingSecret,
		Delegation: delegatedauth.Config{Authentication: o.Authentication, Authorization: o.Authorization, AllowAnyProxyName: o.AnyProxy},
	}
}

func newStandalone(ctx context.Context, o options.CompletedOptions) (_ *core.Standalone, err error) {
	users := o.Authentication
	mode := &core.Standalone{
		Authentication: authn.Config{
			TokenFile: users.TokenFile, KubeTokens: o.Test.KubeFiles, ConfigurationFile: users.ConfigurationFile,
			Anonymous: users.Anonymous, Audiences: users.APIAudiences,
		},
		Authorization: authz.Config{Modes: o.Test.Authorizers, File: o.AuthorizationConfigFile},
		ClientCert:    users.ClientCert, RequestHeader: users.RequestHeader, BootstrapTokens: users.BootstrapTokens,
		RunsController: o.RunsController,
	}
	if o.TestKinds() == nil {
		mode.Unserved = &unserved.Config{EmptyLists: !o.Test.NoEmptyLists}
	}
	if mode.Authentication.OIDC, err = o.OIDC.Load(); err != nil {
		return nil, err
	}
	if mode.Authentication.Webhook, err = o.TokenWebhook.Load(ctx); err != nil {
		return nil, err
	}
	mode.Authentication.PodLogins, err = newPodLogins(ctx, o.PodLogins)
	return mode, err
}
