// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"slices"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/resourcequota"
	"k8s.io/apiserver/pkg/features"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/kubernetes/pkg/auth/nodeidentifier"
	controlplaneadmission "k8s.io/kubernetes/pkg/controlplane/apiserver/admission"
	"k8s.io/kubernetes/pkg/kubeapiserver/admission/exclusion"
	kubeoptions "k8s.io/kubernetes/pkg/kubeapiserver/options"
	quotainstall "k8s.io/kubernetes/pkg/quota/v1/install"
	"k8s.io/kubernetes/plugin/pkg/admission/admit"
	"k8s.io/kubernetes/plugin/pkg/admission/alwayspullimages"
	"k8s.io/kubernetes/plugin/pkg/admission/antiaffinity"
	"k8s.io/kubernetes/plugin/pkg/admission/defaulttolerationseconds"
	"k8s.io/kubernetes/plugin/pkg/admission/eventratelimit"
	"k8s.io/kubernetes/plugin/pkg/admission/extendedresourcetoleration"
	"k8s.io/kubernetes/plugin/pkg/admission/gc"
	"k8s.io/kubernetes/plugin/pkg/admission/imagepolicy"
	"k8s.io/kubernetes/plugin/pkg/admission/limitranger"
	"k8s.io/kubernetes/plugin/pkg/admission/namespace/autoprovision"
	"k8s.io/kubernetes/plugin/pkg/admission/namespace/exists"
	"k8s.io/kubernetes/plugin/pkg/admission/network/defaultingressclass"
	"k8s.io/kubernetes/plugin/pkg/admission/network/denyserviceexternalips"
	"k8s.io/kubernetes/plugin/pkg/admission/nodedeclaredfeatures"
	kubenoderestriction "k8s.io/kubernetes/plugin/pkg/admission/noderestriction"
	"k8s.io/kubernetes/plugin/pkg/admission/nodetaint"
	"k8s.io/kubernetes/plugin/pkg/admission/podnodeselector"
	"k8s.io/kubernetes/plugin/pkg/admission/podresize"
	"k8s.io/kubernetes/plugin/pkg/admission/podtolerationrestriction"
	"k8s.io/kubernetes/plugin/pkg/admission/podtopologylabels"
	"k8s.io/kubernetes/plugin/pkg/admission/priority"
	"k8s.io/kubernetes/plugin/pkg/admission/runtimeclass"
	"k8s.io/kubernetes/plugin/pkg/admission/scheduling/podgroupprotection"
	"k8s.io/kubernetes/plugin/pkg/admission/serviceaccount"
	"k8s.io/kubernetes/plugin/pkg/admission/storage/persistentvolume/resize"
	"k8s.io/kubernetes/plugin/pkg/admission/storage/storageclass/setdefault"
	"k8s.io/kubernetes/plugin/pkg/admission/storage/storageobjectinuseprotection"

	"github.com/pinnace-io/pinnace/pkg/admission/noderestriction"
	"github.com/pinnace-io/pinnace/pkg/admission/podsecurity"
)

// AddAdmissionPlugins implements testkinds.Options. It leaves out the plugins that Pinnace has, because they read its own
// kinds, and AlwaysDeny, with which no server can start.
func (*Options) AddAdmissionPlugins(o *genericoptions.AdmissionOptions) {
	for _, register := range []func(*admission.Plugins){
		admit.Register, alwayspullimages.Register, antiaffinity.Register, defaulttolerationseconds.Register,
		extendedresourcetoleration.Register, gc.Register, limitranger.Register, autoprovision.Register,
		exists.Register, defaultingressclass.Register, denyserviceexternalips.Register, nodedeclaredfeatures.Register,
		nodetaint.Register, podnodeselector.Register, podresize.Register, podtolerationrestriction.Register,
		podtopologylabels.Register, priority.Register, runtimeclass.Register, podgroupprotection.Register,
		serviceaccount.Register, resize.Register, setdefault.Register, storageobjectinuseprotection.Register,
		resourcequota.Register, registerPolicies, eventratelimit.Register, imagepolicy.Register,
	} {
		register(o.Plugins)
	}
	registered := o.Plugins.Registered()
	order := slices.DeleteFunc(slices.Clone(kubeoptions.AllOrderedPlugins), func(name string) bool { return !slices.Contains(registered, name) })
	outOfTree := slices.DeleteFunc(o.RecommendedPluginOrder, func(name string) bool { return slices.Contains(order, name) })
	o.RecommendedPluginOrder = slices.Insert(order, slices.Index(order, mutating.PluginName), outOfTree...)
	o.DefaultOffPlugins = kubeoptions.DefaultOffAdmissionPlugins()
	o.Decorators = append(o.Decorators, admission.DecoratorFunc(attestOlderBundles), admission.DecoratorFunc(limitOwnEvents))
}

func (k *kinds) admissionInitializers() (admission.PluginInitializers, error) {
	quota, err := quotainstall.NewQuotaConfigurationForAdmission(k.Informers, k.enabled)
	return admission.PluginInitializers{controlplaneadmission.NewPluginInitializer(quota, exclusion.Excluded()), k}, err
}

// replaceNodeRestriction puts kube-apiserver's plugin in the place of Pinnace's, which knows only some of the kinds that a node writes.
func (k *kinds) replaceNodeRestriction(plugin admission.Interface, name string) admission.Interface {
	if name != noderestriction.PluginName {
		return plugin
	}
	upstream := kubenoderestriction.NewPlugin(nodeidentifier.NewDefaultNodeIdentifier())
	upstream.InspectFeatureGates(utilfeature.DefaultFeatureGate)
	upstream.SetExternalKubeInformerFactory(k.Informers)
	upstream.SetUnconditionalAuthorizer(k.Generic.Authorization.Authorizer)
	return internalMutator{upstream}
}

// Initialize implements admission.PluginInitializer.
func (k *kinds) Initialize(plugin admission.Interface) {
	informers := k.Informers.Admissionregistration().V1()
	switch p := plugin.(type) {
	case *podsecurity.Plugin:
		p.CheckPods(k.client)
	case *validatingPolicies:
		p.deferStart(informers.ValidatingAdmissionPolicies().Informer(), informers.ValidatingAdmissionPolicyBindings().Informer(),
			p.Plugin.ValidateInitialization)
	case *mutatingPolicies:
		if !utilfeature.DefaultFeatureGate.Enabled(features.MutatingAdmissionPolicy) {
			return // an emulated version lacks the resources, so their informers would never sync
		}
		p.deferStart(informers.MutatingAdmissionPolicies().Informer(), informers.MutatingAdmissionPolicyBindings().Informer(), func() error {
			// Have the documents built now, because the plugin refuses requests until it has read them. It logs a failure.
			_, _ = k.client.Discovery().OpenAPIV3().Paths()
			return p.Plugin.ValidateInitialization()
		})
	}
}
