// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package standalone

import (
	"context"
	"io"
	"slices"
	"time"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/generic"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/validating"
	"k8s.io/apiserver/pkg/authentication/user"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/standalone/apis/admissionregistration"
)

const (
	// syncTimeout limits how long a request waits for the informers before the plugin's own wait begins.
	syncTimeout = time.Second
	// callTimeout is the largest timeoutSeconds that a webhook can have.
	callTimeout = 30 * time.Second
)

// EnableWebhooks appends the admission plugins that call webhooks. It does nothing if they are registered already.
func EnableWebhooks(o *genericoptions.AdmissionOptions) {
	if slices.Contains(o.Plugins.Registered(), mutating.PluginName) {
		return
	}
	o.Plugins.Register(mutating.PluginName, func(config io.Reader) (admission.Interface, error) {
		plugin, err := mutating.NewMutatingWebhook(config)
		if err != nil {
			return nil, err
		}
		configure(plugin.Webhook, config != nil)
		return &mutatingPlugin{Plugin: plugin}, nil
	})
	o.Plugins.Register(validating.PluginName, func(config io.Reader) (admission.Interface, error) {
		plugin, err := validating.NewValidatingAdmissionWebhook(config)
		if err != nil {
			return nil, err
		}
		configure(plugin.Webhook, config != nil)
		return validatingPlugin{plugin}, nil
	})
	o.RecommendedPluginOrder = append(o.RecommendedPluginOrder, mutating.PluginName, validating.PluginName)
}

// configure exempts the review APIs from a plugin. Unless the plugin has a configuration file, it also makes the calls anonymous,
// so that they never carry credentials from the environment of this process.
func configure(plugin *generic.Webhook, hasConfigFile bool) {
	plugin.SetExcludedAdmissionResources(admissionregistration.ExcludedResources())
	if hasConfigFile {
		return
	}
	anonymous := func(string) (*rest.Config, error) {
		return &rest.Config{UserAgent: "kube-apiserver-admission", Timeout: callTimeout}, nil
	}
	plugin.SetAuthenticationInfoResolverWrapper(func(webhook.AuthenticationInfoResolver) webhook.AuthenticationInfoResolver {
		return &webhook.AuthenticationInfoResolverDelegator{
			ClientConfigForFunc:        anonymous,
			ClientConfigForServiceFunc: func(name, _ string, _ int) (*rest.Config, error) { return anonymous(name) },
		}
	})
}

// mutatingPlugin holds the server's first writes until the informers of both webhook plugins have synced. The plugins would poll
// for that every 100 ms, which is a large part of the startup time.
type mutatingPlugin struct {
	*mutating.Plugin
	informers informers.SharedInformerFactory
	synced    []cache.DoneChecker
}

// SetExternalKubeInformerFactory implements initializer.WantsExternalKubeInformerFactory.
func (p *mutatingPlugin) SetExternalKubeInformerFactory(factory informers.SharedInformerFactory) {
	p.Plugin.SetExternalKubeInformerFactory(factory)
	p.informers = factory
}

// ValidateInitialization implements admission.InitializationValidator.
func (p *mutatingPlugin) ValidateInitialization() error {
	if err := p.Plugin.ValidateInitialization(); err != nil {
		return err
	}
	configurations := p.informers.Admissionregistration().V1()
	for _, informer := range []cache.SharedInformer{
		configurations.MutatingWebhookConfigurations().Informer(),
		configurations.ValidatingWebhookConfigurations().Informer(),
		p.informers.Core().V1().Namespaces().Informer(),
	} {
		// The plugins wait for their event handlers, which sync slightly later than the informers.
		handler, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{})
		if err != nil {
			return err
		}
		p.synced = append(p.synced, handler.HasSyncedChecker())
	}
	return nil
}

// Admit implements admission.MutationInterface.
func (p *mutatingPlugin) Admit(ctx context.Context, attributes admission.Attributes, interfaces admission.ObjectInterfaces) error {
	if isExempt(attributes) {
		return nil
	}
	if slices.ContainsFunc(p.synced, func(checker cache.DoneChecker) bool { return !cache.IsDone(checker) }) {
		waiting, cancel := context.WithTimeout(ctx, syncTimeout)
		cache.WaitFor(waiting, "", p.synced...)
		cancel()
	}
	return p.Plugin.Admit(ctx, attributes, interfaces)
}

type validatingPlugin struct{ *validating.Plugin }

// Validate implements admission.ValidationInterface.
func (p validatingPlugin) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	if isExempt(a) {
		return nil
	}
	return p.Plugin.Validate(ctx, a, o)
}

// isExempt reports whether replacing a leaked CA needs a write. A webhook that was registered with the leaked key could
// otherwise refuse or change the request, forge its result, or keep every replica from becoming the leader.
func isExempt(a admission.Attributes) bool {
	who := a.GetUserInfo()
	if who == nil || !slices.Contains(who.GetGroups(), user.SystemPrivilegedGroup) {
		return false
	}
	switch a.GetResource().GroupResource().String() {
	case "certificateauthorities.pki.pinnace.dev":
		return true
	case "leases.coordination.k8s.io", "clustertrustbundles.certificates.k8s.io":
		return requestctx.IsServerUser(who)
	}
	return false
}
