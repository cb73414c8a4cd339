// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package customresources

import (
	"context"
	"fmt"
	"slices"

	apiextensionsclient "k8s.io/apiextensions-apiserver/pkg/client/clientset/clientset/typed/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle"
	webhookinit "k8s.io/apiserver/pkg/admission/plugin/webhook/initializer"
	"k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/apiserver/customkinds"
	"github.com/pinnace-io/pinnace/internal/apiserver/replacement"
	"github.com/pinnace-io/pinnace/internal/controllers"
	"github.com/pinnace-io/pinnace/internal/server"
	"github.com/pinnace-io/pinnace/internal/standalone"
	pinnaceadmission "github.com/pinnace-io/pinnace/pkg/admission"
)

// Feature makes a standalone server serve CRDs and their custom resources, and call admission webhooks.
func Feature() server.Feature { return server.Feature{Configure: addWebhookGroup, New: newParts} }

func addWebhookGroup(s *server.Settings) error {
	s.Available = append(s.Available, server.Group{Group: standalone.WebhookGroup(), Builtin: true})
	return nil
}

// Disabled is for a standalone server without Feature. Unless the user has chosen that, the server refuses a database that has
// CRDs or webhooks, because a forgotten flag would hide the objects and bypass the webhooks.
func Disabled(chosen bool) server.Feature {
	feature := server.Feature{New: func(context.Context, *server.Core) (server.Parts, error) {
		return server.Parts{ChangeRoles: func(roles *controllers.BootstrapRoles) { roles.Obsolete = standalone.Roles() }}, nil
	}}
	if !chosen {
		feature.AfterEtcd = checkNoneStored
	}
	return feature
}

func newParts(_ context.Context, core *server.Core) (server.Parts, error) {
	config := rest.AddUserAgent(core.ClientConfig(), "custom-kinds")
	config.ContentType = runtime.ContentTypeProtobuf
	client, err := apiextensionsclient.NewForConfig(config)
	if err != nil {
		return server.Parts{}, err
	}
	guard := replacement.Guard{Latest: core.OwnCA.Replacement}
	newDelegate := func(shared server.DelegateConfig) (server.Delegate, error) {
		return newServer(serverConfig{
			Generic:      core.Generic,
			Storage:      shared.Storage,
			ClientConfig: core.ClientConfig(),
			Discovery:    core.Delegated.Record(core.Generic.AggregatedDiscoveryGroupManager),
			Compiled:     shared.Foreign.CompiledGroups(core.Served),
			TestKinds:    shared.Foreign.OpenAPI,
			Services:     orDNS(shared.Foreign.ConversionServices),
			NotFound:     shared.NotFound,
			Guard:        guard,
		})
	}
	return server.Parts{
		CustomResources: &server.CustomResources{Definitions: client.CustomResourceDefinitions(), NewDelegate: newDelegate},
		ChangeRoles: func(roles *controllers.BootstrapRoles) {
			roles.Policy.ClusterRoles = append(roles.Policy.ClusterRoles, standalone.Roles()...)
		},
		ConfigurePlugins: func(plugins *server.PluginConfig) {
			own := slices.DeleteFunc(pinnaceadmission.Order(), func(name string) bool { return name == lifecycle.PluginName })
			plugins.Decorators = append(plugins.Decorators, QualifyResourceNames(own, plugins.Foreign.CompiledGroups(core.Served)))
			plugins.Webhooks = newWebhooks(guard, plugins.Foreign)
		},
	}, nil
}

// newWebhooks makes the admission plugins heed a replacement of the server's CA.
func newWebhooks(guard replacement.Guard, foreign server.ForeignKinds) server.Webhooks {
	wrap := func(resolver webhook.AuthenticationInfoResolver) webhook.AuthenticationInfoResolver {
		if foreign.WrapWebhooks != nil {
			resolver = foreign.WrapWebhooks(resolver)
		}
		return guard.WrapResolver(resolver)
	}
	transform := func(object any) (any, error) {
		object, err := replacement.MarkConfirmed(object)
		if err != nil || foreign.TransformWebhooks == nil {
			return object, err
		}
		return foreign.TransformWebhooks(object)
	}
	return server.Webhooks{Initializer: webhookinit.NewPluginInitializer(wrap, orDNS(foreign.AdmissionServices)), Transform: transform}
}

// orDNS returns a test server's resolver for the Services of webhooks. Other servers store no Services, and use DNS.
func orDNS(resolver webhook.ServiceResolver) webhook.ServiceResolver {
	if resolver != nil {
		return resolver
	}
	return webhook.NewDefaultServiceResolver()
}

func checkNoneStored(ctx context.Context, db server.Database) error {
	ctx, cancel := context.WithTimeout(ctx, db.Settings.ServerRun.RequestTimeout)
	defer cancel()
	catalog := customkinds.Catalog{KV: db.Backend.KV(), Prefix: db.Settings.EtcdPrefix()}
	for _, resource := range customkinds.OptionalResources() {
		if slices.ContainsFunc(db.Settings.Available, func(group server.Group) bool { return group.Name == resource.Group }) {
			continue // a custom server has compiled it in
		}
		count, err := catalog.Count(ctx, resource, "")
		if err != nil {
			return fmt.Errorf("looking for stored %s: %w", resource.Resource, err)
		}
		if count > 0 {
			return fmt.Errorf("the database has %s: set --enable-custom-resources, or --enable-custom-resources=false "+
				"to run without serving custom resources or calling webhooks", resource.Resource)
		}
	}
	return nil
}
