// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"errors"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/aggregated/hostapi"
	"github.com/pinnace-io/pinnace/internal/apiserver/policyparams"
	"github.com/pinnace-io/pinnace/internal/kube/hostquota"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// PluginConfig configures the named admission plugins. Features can change it.
type PluginConfig struct {
	Decorators   admission.Decorators
	Initializers admission.PluginInitializers
	Webhooks     Webhooks
	// Features must not change Foreign.
	Foreign ForeignKinds
}

// Webhooks is how the plugins call admission webhooks. The zero value is upstream's way.
type Webhooks struct {
	Initializer admission.PluginInitializer
	// Transform changes the cached configurations.
	Transform cache.TransformFunc
}

// Plugins describes the named plugins, once they exist.
type Plugins struct {
	Parameters *policyparams.Initializer
	Webhooks   Webhooks
}

// applyAdmission lists all admission steps in the order in which they run. The chain runs twice: once for the steps that
// mutate, and then for those that validate. Flags select only the named plugins, whose order is in pkg/admission.
// CRDs and custom resources have a server of their own, and internal/apiserver/customresources puts its checks around this chain.
// For a generated kind with a CRD schema, internal/apiserver/endpoints/documents wraps it too, but rejects nothing more.
func (c *Config) applyAdmission() error {
	plugins, quota, err := c.newPlugins()
	if err != nil {
		return err
	}
	var steps []admission.Interface
	for _, parts := range c.features {
		steps = append(steps, parts.BeforePlugins)
	}
	steps = append(steps, plugins.Parameters.Step(c.isEssential), c.Generic.AdmissionControl)
	for _, parts := range c.features {
		if parts.AfterPlugins == nil {
			continue
		}
		step, err := parts.AfterPlugins(plugins)
		if err != nil {
			return err
		}
		steps = append(steps, step)
	}
	// Quota comes last, because its charge stays even if the request is refused.
	steps = append(steps, quota.Step())
	steps = slices.DeleteFunc(steps, func(step admission.Interface) bool { return step == nil })

	// This wrapper only counts the running calls.
	c.Generic.AdmissionControl = c.handlers.trackAdmission(admission.NewChainHandler(steps...))
	return nil
}

// newPlugins sets c.Generic.AdmissionControl to the chain of the named plugins, unless admission is off.
func (c *Config) newPlugins() (Plugins, *hostquota.Initializer, error) {
	// Admission reads policy parameters and quotas while a request waits, so the requests in flight bound the rate.
	unlimited := rest.CopyConfig(c.HostConfig)
	unlimited.QPS = -1
	client, err := kubernetes.NewForConfig(unlimited)
	if err != nil {
		return Plugins{}, nil, err
	}
	dynamicClient, err := dynamic.NewForConfig(unlimited)
	if err != nil {
		return Plugins{}, nil, err
	}
	hostapi.RegisterAdmissionInformers(c.Informers, c.Settings.Admission)
	parameters := policyparams.NewInitializer(c.Informers, c.HostClient, dynamicClient, c.Generic.DrainedNotify())
	// The server's own writes do not depend on the host's quotas.
	quota := hostquota.NewInitializer(hostquota.Config{Host: client, IsExempt: requestctx.IsServerUser, Stop: c.Generic.DrainedNotify()})
	if c.Settings.Admission == nil {
		return Plugins{Parameters: parameters}, quota, nil
	}

	options := *c.Settings.Admission
	config := PluginConfig{Decorators: slices.Clone(options.Decorators), Foreign: c.single.foreign()}
	for _, parts := range c.features {
		if parts.ConfigurePlugins != nil {
			parts.ConfigurePlugins(&config)
		}
	}
	options.Decorators = config.Decorators
	initializers := admission.PluginInitializers{parameters, quota}
	if config.Webhooks.Initializer != nil {
		initializers = append(initializers, config.Webhooks.Initializer)
	}
	err = options.ApplyTo(c.Generic, c.Informers, c.HostClient, dynamicClient, utilfeature.DefaultFeatureGate, c.Generic.EffectiveVersion,
		initializers, config.Initializers)
	if err == nil && config.Webhooks.Transform != nil {
		err = transformWebhooks(c.Informers, config.Webhooks.Transform)
	}
	return Plugins{Parameters: parameters, Webhooks: config.Webhooks}, quota, err
}

func transformWebhooks(factory informers.SharedInformerFactory, transform cache.TransformFunc) error {
	configurations := factory.Admissionregistration().V1()
	return errors.Join(
		configurations.MutatingWebhookConfigurations().Informer().SetTransform(transform),
		configurations.ValidatingWebhookConfigurations().Informer().SetTransform(transform),
	)
}

func (c *Config) isEssential(a admission.Attributes, _ metav1.Object) bool {
	return slices.ContainsFunc(c.Settings.Available, func(group Group) bool {
		if !group.Essential {
			return false
		}
		served, err := c.ServedAs(group.GroupVersion())
		return err == nil && a.GetResource().Group == served.Group
	})
}
