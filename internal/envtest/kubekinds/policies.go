// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"context"
	"io"
	"sync"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/client-go/tools/cache"
)

func registerPolicies(plugins *admission.Plugins) {
	plugins.Register(mutating.PluginName, func(config io.Reader) (admission.Interface, error) {
		plugin, err := mutating.NewPlugin(config)
		return &mutatingPolicies{Plugin: plugin, hasConfig: config != nil}, err
	})
	plugins.Register(validating.PluginName, func(config io.Reader) (admission.Interface, error) {
		plugin, err := validating.NewPlugin(config)
		return &validatingPolicies{Plugin: plugin, hasConfig: config != nil}, err
	})
}

// deferredStart starts a policy plugin once there is a policy and a binding. Most tests have none. At startup, the plugins
// would hold all writes while they poll their informers, and one would have all OpenAPI documents built.
type deferredStart struct {
	// hasConfig is true if the plugin can have policies from files.
	hasConfig bool
	informers []cache.SharedInformer
	start     func() error
}

func (d *deferredStart) deferStart(policies, bindings cache.SharedInformer, start func() error) {
	d.informers, d.start = []cache.SharedInformer{policies, bindings}, sync.OnceValue(start)
}

func (d *deferredStart) ifNeeded(ctx context.Context, dispatch func() error) error {
	if d.start == nil { // the plugin's feature gate is off
		return nil
	}
	for _, informer := range d.informers {
		if !cache.WaitFor(ctx, "", informer.HasSyncedChecker()) {
			return context.Cause(ctx)
		}
		if !d.hasConfig && len(informer.GetStore().ListKeys()) == 0 {
			return nil
		}
	}
	if err := d.start(); err != nil {
		return err
	}
	return dispatch()
}

type mutatingPolicies struct {
	*mutating.Plugin
	deferredStart
}

// ValidateInitialization replaces the method in which the plugin starts.
func (*mutatingPolicies) ValidateInitialization() error { return nil }

func (p *mutatingPolicies) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return p.ifNeeded(ctx, func() error { return p.Plugin.Admit(ctx, a, o) })
}

type validatingPolicies struct {
	*validating.Plugin
	deferredStart
}

// ValidateInitialization replaces the method in which the plugin starts.
func (*validatingPolicies) ValidateInitialization() error { return nil }

func (p *validatingPolicies) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return p.ifNeeded(ctx, func() error { return p.Plugin.Validate(ctx, a, o) })
}
