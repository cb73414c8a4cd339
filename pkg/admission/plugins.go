// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package admission registers the admission plugins. Each plugin is a subpackage.
package admission

import (
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle"
	mutatingpolicy "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	validatingpolicy "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	mutatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/mutating"
	validatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/validating"

	"github.com/pinnace-io/pinnace/pkg/admission/certificateapproval"
	"github.com/pinnace-io/pinnace/pkg/admission/certificatesigning"
	"github.com/pinnace-io/pinnace/pkg/admission/certificatesubjectrestriction"
	"github.com/pinnace-io/pinnace/pkg/admission/clustertrustbundleattest"
	"github.com/pinnace-io/pinnace/pkg/admission/noderestriction"
	"github.com/pinnace-io/pinnace/pkg/admission/podsecurity"
)

// Plugins returns the registry of the plugins of a server that stands alone. The webhook and policy plugins of the library
// aren't in it: their configuration is an API that isn't served, and they would wait for it for ever.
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

// ClusterPlugins returns the registry of the plugins of a server behind a kube-apiserver: those of the cluster that read their
// rules from its API as well.
func ClusterPlugins() *admission.Plugins {
	plugins := Plugins()
	mutatingpolicy.Register(plugins)
	mutatingwebhook.Register(plugins)
	validatingpolicy.Register(plugins)
	validatingwebhook.Register(plugins)
	return plugins
}

// ClusterOrder is Order for ClusterPlugins.
func ClusterOrder() []string {
	return append(Order(), mutatingpolicy.PluginName, mutatingwebhook.PluginName, validatingpolicy.PluginName, validatingwebhook.PluginName)
}

// Order returns the names of all plugins in the order in which they are asked, which is kube-apiserver's
// (pkg/kubeapiserver/options/plugins.go of k8s.io/kubernetes). All are on by default, but for DefaultOff.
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

// DefaultOff returns the names of those that are off by default in a server that stands alone, as they are in kube-apiserver. A cluster has them on as a
// rule, since kubeadm turns them on.
func DefaultOff() []string { return []string{noderestriction.PluginName} }
