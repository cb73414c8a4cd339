// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"

	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/aggregated/delegatedauth"
	"github.com/pinnace-io/pinnace/internal/apiserver/unserved"
	"github.com/pinnace-io/pinnace/internal/authn"
	"github.com/pinnace-io/pinnace/internal/authz"
	"github.com/pinnace-io/pinnace/internal/backup"
	"github.com/pinnace-io/pinnace/internal/builtingroups"
	core "github.com/pinnace-io/pinnace/internal/server"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// newSettings returns the options that concern the core server.
func newSettings(ctx context.Context, o options.CompletedOptions, now clock.PassiveClock) (_ core.Settings, err error) {
	prefix := o.Etcd.StorageConfig.Prefix
	settings := core.Settings{
		Available: listGroups(o), Definitions: builtingroups.Definitions,
		DataDir: o.DataDir, QuotaBytes: o.QuotaBytes, StatePrefix: prefix + "/",
		ServingNames: o.ServingNames, EventTTL: o.EventTTL, AllowPrivileged: o.AllowPrivileged, Clock: now,
		LoopbackHTTP2:    o.LoopbackHTTP2,
		OpenDependencies: o.OpenDependencies, AwaitHandlers: o.Extension().Setup != nil,
		ServerRun: o.ServerRun, SecureServing: o.SecureServing.SecureServingOptions, Etcd: o.Etcd, Admission: o.Admission,
		Audit: o.Audit, FeatureOptions: o.Features, Tracing: o.Tracing,
	}
	if o.Cluster != nil {
		settings.Aggregated = newAggregated(o.Cluster)
		// The rest of the prefix can belong to kube-apiserver, with its bootstrap tokens.
		settings.StatePrefix = backup.Database{Prefix: prefix, GroupSuffix: o.Cluster.GroupSuffix}.StatePrefix()
		return settings, nil
	}
	settings.Standalone, err = newStandalone(ctx, o)
	return settings, err
}

func listGroups(o options.CompletedOptions) (groups []core.Group) {
	for _, group := range o.Extension().AllGroups() {
		groups = append(groups, core.Group{Group: group, Builtin: builtingroups.Provides(group)})
	}
	return groups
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
		// kube-apiserver has the same default prefix.
		RefuseClusterEtcd: !o.EtcdPrefixSet && o.Etcd.StorageConfig.Prefix == options.StoragePrefix,
		Unserved:          &unserved.Config{EmptyLists: !o.Test.NoEmptyLists},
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
