// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"context"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/registry/generic"
	genericapiserver "k8s.io/apiserver/pkg/server"
	serverstorage "k8s.io/apiserver/pkg/server/storage"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/component-base/featuregate"
	"k8s.io/kubernetes/pkg/apis/certificates"
	"k8s.io/kubernetes/pkg/features"
	clustertrustbundle "k8s.io/kubernetes/pkg/registry/certificates/clustertrustbundle/storage"
	podcertificaterequest "k8s.io/kubernetes/pkg/registry/certificates/podcertificaterequest/storage"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/pkg/admission/clustertrustbundleattest"
)

// openCertificates replaces upstream's provider, which must not be linked: it registers the same metrics as Pinnace's CSRs.
// The older versions of ClusterTrustBundles share their etcd keys with Pinnace's v1.
func (k *kinds) openCertificates(_ serverstorage.APIResourceConfigSource, o generic.RESTOptionsGetter) (genericapiserver.APIGroupInfo, error) {
	group, _ := newGroup(certificatesv1.GroupName)
	for _, gv := range group.PrioritizedVersions {
		serves := func(resource, kind string, gate featuregate.Feature) bool {
			return k.enabled.ResourceEnabled(gv.WithResource(resource)) && group.Scheme.Recognizes(gv.WithKind(kind)) &&
				utilfeature.DefaultFeatureGate.Enabled(gate)
		}
		all := endpoints{}
		group.VersionedResourcesStorageMap[gv.Version] = all
		if gv == certificatesv1.SchemeGroupVersion { // upstream refuses to enable a version that is left empty
			all["certificatesigningrequests"] = ownResource{&certificates.CertificateSigningRequest{}}
		}
		if name := "podcertificaterequests"; serves(name, "PodCertificateRequest", features.PodCertificateRequest) {
			requests, status, err := podcertificaterequest.NewREST(o, k.Generic.Authorization.Authorizer, clock.RealClock{})
			if err != nil {
				return group, err
			}
			all[name], all[name+"/status"] = requests, status
		}
		if name := "clustertrustbundles"; serves(name, "ClusterTrustBundle", features.ClusterTrustBundle) {
			if gv == certificatesv1.SchemeGroupVersion {
				all[name] = ownResource{&certificates.ClusterTrustBundle{}}
				continue
			}
			bundles, err := clustertrustbundle.NewREST(o)
			if err != nil {
				return group, err
			}
			all[name] = bundles
		}
	}
	return group, nil
}

// ownResource takes the place of Pinnace's registry while upstream decides which resources the emulated version has.
type ownResource struct{ object runtime.Object }

func (r ownResource) New() runtime.Object { return r.object.DeepCopyObject() }
func (ownResource) Destroy()              {}

func stableBundles() schema.GroupVersionResource {
	return certificatesv1.SchemeGroupVersion.WithResource("clustertrustbundles")
}

// attestOlderBundles is an admission decorator that lets Pinnace's plugin, which knows only v1, check the older versions.
func attestOlderBundles(plugin admission.Interface, name string) admission.Interface {
	if validator, ok := plugin.(admission.ValidationInterface); ok && name == clustertrustbundleattest.PluginName {
		return v1BundleValidator{validator}
	}
	return plugin
}

type v1BundleValidator struct{ admission.ValidationInterface }

func (v v1BundleValidator) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return v.ValidationInterface.Validate(ctx, v1BundleAttributes{a}, o)
}

type v1BundleAttributes struct{ admission.Attributes }

func (a v1BundleAttributes) GetObject() runtime.Object { return toV1Bundle(a.Attributes.GetObject()) }
func (a v1BundleAttributes) GetOldObject() runtime.Object {
	return toV1Bundle(a.Attributes.GetOldObject())
}

func toV1Bundle(object runtime.Object) runtime.Object {
	if bundle, ok := object.(*certificates.ClusterTrustBundle); ok {
		return &certificatesv1.ClusterTrustBundle{ObjectMeta: bundle.ObjectMeta, Spec: certificatesv1.ClusterTrustBundleSpec(bundle.Spec)}
	}
	return object
}
