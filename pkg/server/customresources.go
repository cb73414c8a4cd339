// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"errors"
	"net/http"
	"slices"

	genericadmission "k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle"
	webhookinit "k8s.io/apiserver/pkg/admission/plugin/webhook/initializer"
	genericapiserver "k8s.io/apiserver/pkg/server"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/apiserver/pkg/util/webhook"

	"github.com/pinnace-io/pinnace/internal/apiserver/customresources"
	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints"
	"github.com/pinnace-io/pinnace/internal/apiserver/replacement"
	"github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/pkg/admission"
)

// delegation holds what the main server shares with the server of custom resources.
type delegation struct {
	storage storage.Config
	groups  endpoints.DelegatedGroups
}

// newGenericServer creates the generic server. If custom resources are enabled, their server handles the paths that it does not
// know. Destroying the generic server also destroys that delegate.
func (c CompletedConfig) newGenericServer(notFound http.Handler) (*genericapiserver.GenericAPIServer, error) {
	if !c.options.CustomResources {
		return c.generic.New("pinnace", genericapiserver.NewEmptyDelegateWithCustomHandler(notFound))
	}
	delegate, err := customresources.New(customresources.Config{
		Generic:      c.Generic,
		Storage:      c.delegation.storage,
		ClientConfig: c.controllerClientConfig(),
		Discovery:    c.delegation.groups.Record(c.Generic.AggregatedDiscoveryGroupManager),
		Compiled:     c.compiledGroups(),
		TestKinds:    c.testKinds.OpenAPI,
		Services:     orDNS(c.testKinds.ConversionServices),
		NotFound:     notFound,
		Guard:        replacement.Guard{Latest: c.pki.Replacement},
	})
	if err != nil {
		return nil, err
	}
	generic, err := c.generic.New("pinnace", delegate)
	if err == nil {
		err = delegate.InstallInto(generic)
	}
	if err != nil {
		delegate.Destroy()
		return nil, err
	}
	return generic, nil
}

// markConfirmedWebhooks makes the webhooks of a standalone server heed a replacement of its CA.
func (c *Config) markConfirmedWebhooks() error {
	if c.pki == nil || c.Generic.AdmissionControl == nil || !c.options.CustomResources {
		return nil
	}
	informers := c.Informers.Admissionregistration().V1()
	return errors.Join(
		informers.MutatingWebhookConfigurations().Informer().SetTransform(replacement.MarkConfirmed),
		informers.ValidatingWebhookConfigurations().Informer().SetTransform(replacement.MarkConfirmed),
	)
}

// admissionOptions returns the options from which the admission chain is built.
func (c *Config) admissionOptions() *genericoptions.AdmissionOptions {
	o := c.options.Admission
	if o != nil && c.options.CustomResources {
		o = new(*o)
		own := slices.DeleteFunc(admission.Order(), func(name string) bool { return name == lifecycle.PluginName })
		o.Decorators = append(slices.Clip(o.Decorators), customresources.QualifyResourceNames(own, c.compiledGroups()))
	}
	return o
}

// webhookInitializer guards the clients of the admission plugins that call webhooks.
func (c *Config) webhookInitializer() genericadmission.PluginInitializer {
	if !c.options.CustomResources {
		return genericadmission.PluginInitializers{}
	}
	wrap := func(resolver webhook.AuthenticationInfoResolver) webhook.AuthenticationInfoResolver {
		if c.testKinds.WrapWebhooks != nil {
			resolver = c.testKinds.WrapWebhooks(resolver)
		}
		return replacement.Guard{Latest: c.pki.Replacement}.WrapResolver(resolver)
	}
	return webhookinit.NewPluginInitializer(wrap, orDNS(c.testKinds.AdmissionServices))
}

// orDNS returns a test server's resolver for the Services of webhooks. Other servers store no Services, and use DNS.
func orDNS(resolver webhook.ServiceResolver) webhook.ServiceResolver {
	if resolver != nil {
		return resolver
	}
	return webhook.NewDefaultServiceResolver()
}
