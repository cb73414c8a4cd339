// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package admission

import (
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle"
	mutatingpolicy "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	validatingpolicy "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	mutatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/mutating"
	validatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/validating"

	"github.com/pinnace-io/pinnace/internal/kube/hostquota"
	"github.com/pinnace-io/pinnace/pkg/admission/certificateapproval"
	"github.com/pinnace-io/pinnace/pkg/admission/certificatesigning"
	"github.com/pinnace-io/pinnace/pkg/admission/certificatesubjectrestriction"
	"github.com/pinnace-io/pinnace/pkg/admission/clustertrustbundleattest"
	"github.com/pinnace-io/pinnace/pkg/admission/noderestriction"
	"github.com/pinnace-io/pinnace/pkg/admission/podsecurity"
)

// Plugins returns the admission plugins of standalone mode. It omits the webhook and policy plugins of
// k8s.io/apiserver, which would wait forever for configuration APIs that Pinnace does not serve.
func Plugins() *admission.Plugins {
	plugins := admission.NewPlugins()
	lifecycle.Register(plugins)
	noderestriction.Register(plugins)
	podsecurity.Register(plugins)
	certificateapproval.Register(plugins)
	certificatesigning.Register(plugins)
	clustertrustbundleattest.Register(plugins)
	certificatesubjectrestriction.Register(plugins)
	return plugins
}

// ClusterPlugins returns the admission plugins of aggregated mode. It adds the webhook, policy and quota plugins to those of
// standalone mode. The added plugins read their configuration from the host cluster.
func ClusterPlugins() *admission.Plugins {
	plugins := Plugins()
	mutatingpolicy.Register(plugins)
	mutatingwebhook.Register(plugins)
	validatingpolicy.Register(plugins)
	validatingwebhook.Register(plugins)
	hostquota.Register(plugins)
	return plugins
}

// ClusterOrder returns the names of the plugins in ClusterPlugins, in the order in which they run.
func ClusterOrder() []string {
	return append(Order(),
		mutatingpolicy.PluginName, mutatingwebhook.PluginName, validatingpolicy.PluginName, validatingwebhook.PluginName, hostquota.PluginName)
}

// Order returns the names of the standalone plugins in the order in which kube-apiserver runs them (see
// pkg/kubeapiserver/options/plugins.go in k8s.io/kubernetes). Plugins are enabled by default unless DefaultOff lists them.
func Order() []string {
	return []string{
		lifecycle.PluginName,
		noderestriction.PluginName,
		podsecurity.PluginName,
		certificateapproval.PluginName,
		certificatesigning.PluginName,
		clustertrustbundleattest.PluginName,
		certificatesubjectrestriction.PluginName,
	}
}

// DefaultOff returns the plugins that are disabled by default in standalone mode, as in kube-apiserver. Most clusters still run
// these plugins, because kubeadm enables them.
func DefaultOff() []string { return []string{noderestriction.PluginName} }
