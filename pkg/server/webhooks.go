// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"errors"

	"k8s.io/apiserver/pkg/admission"
	webhookinit "k8s.io/apiserver/pkg/admission/plugin/webhook/initializer"
	"k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/apiserver/replacement"
	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
)

// webhookSettings returns how the admission plugins call webhooks. Those of a standalone server heed a replacement of its CA.
func (c *Config) webhookSettings() testkinds.Webhooks {
	if host := c.options.HostWebhooks(); host != nil && host.Initializer != nil {
		return *host
	}
	if !c.options.CustomResources {
		return testkinds.Webhooks{Initializer: admission.PluginInitializers{}}
	}
	wrap := func(resolver webhook.AuthenticationInfoResolver) webhook.AuthenticationInfoResolver {
		if c.testKinds.WrapWebhooks != nil {
			resolver = c.testKinds.WrapWebhooks(resolver)
		}
		return replacement.Guard{Latest: c.pki.Replacement}.WrapResolver(resolver)
	}
	settings := testkinds.Webhooks{Initializer: webhookinit.NewPluginInitializer(wrap, orDNS(c.testKinds.AdmissionServices))}
	if c.pki != nil {
		settings.Transform = c.transformWebhooks
	}
	if kinds := c.options.TestKinds(); kinds != nil && kinds.Aggregated() != nil {
		kinds.Aggregated().Webhooks = settings
	}
	return settings
}

func (c *Config) transformWebhooks(object any) (any, error) {
	object, err := replacement.MarkConfirmed(object)
	if err != nil || c.testKinds.TransformWebhooks == nil {
		return object, err
	}
	return c.testKinds.TransformWebhooks(object)
}

// setWebhookTransform must follow the creation of the admission plugins. transform can be nil.
func (c *Config) setWebhookTransform(transform cache.TransformFunc) error {
	if transform == nil || c.Generic.AdmissionControl == nil {
		return nil
	}
	informers := c.Informers.Admissionregistration().V1()
	return errors.Join(
		informers.MutatingWebhookConfigurations().Informer().SetTransform(transform),
		informers.ValidatingWebhookConfigurations().Informer().SetTransform(transform),
	)
}

// orDNS returns a test server's resolver for the Services of webhooks. Other servers store no Services, and use DNS.
func orDNS(resolver webhook.ServiceResolver) webhook.ServiceResolver {
	if resolver != nil {
		return resolver
	}
	return webhook.NewDefaultServiceResolver()
}
