// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package hostapi

import (
	"slices"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/features"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
)

const recheckInterval = 30 * time.Second

// RegisterAdmissionInformers registers the informers of the MutatingAdmissionPolicy plugin, if that plugin is enabled. Unlike the
// default informers, they also sync on host clusters older than Kubernetes 1.36. Call it before the plugins are initialized,
// because a factory keeps the first informer that is registered for each type.
func RegisterAdmissionInformers(factory informers.SharedInformerFactory, o *genericoptions.AdmissionOptions) {
	if o == nil || !slices.Contains(o.RecommendedPluginOrder, mutating.PluginName) || slices.Contains(o.DisablePlugins, mutating.PluginName) ||
		!utilfeature.DefaultFeatureGate.Enabled(features.MutatingAdmissionPolicy) {
		return
	}
	for resource, object := range map[string]runtime.Object{
		"mutatingadmissionpolicies":       &mutating.Policy{},
		"mutatingadmissionpolicybindings": &mutating.PolicyBinding{},
	} {
		factory.InformerFor(object, func(client kubernetes.Interface, resync time.Duration) cache.SharedIndexInformer {
			source := &optionalResource{
				client:          client.AdmissionregistrationV1().RESTClient(),
				resource:        admissionregistrationv1.SchemeGroupVersion.WithResource(resource),
				effect:          "mutating admission policies are off until it does (Kubernetes 1.36 or later)",
				recheckInterval: recheckInterval,
			}
			return source.newInformer(object, resync)
		})
	}
}
