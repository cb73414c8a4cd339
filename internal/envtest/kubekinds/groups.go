// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/registry/generic"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"
	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/apiserver/pkg/server/resourceconfig"
	serverstorage "k8s.io/apiserver/pkg/server/storage"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
	aggregatorscheme "k8s.io/kube-aggregator/pkg/apiserver/scheme"
	apiservicerest "k8s.io/kube-aggregator/pkg/registry/apiservice/rest"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/kubeapiserver"
	admissionregistrationrest "k8s.io/kubernetes/pkg/registry/admissionregistration/rest"
	apiserverinternalrest "k8s.io/kubernetes/pkg/registry/apiserverinternal/rest"
	appsrest "k8s.io/kubernetes/pkg/registry/apps/rest"
	autoscalingrest "k8s.io/kubernetes/pkg/registry/autoscaling/rest"
	batchrest "k8s.io/kubernetes/pkg/registry/batch/rest"
	coordinationrest "k8s.io/kubernetes/pkg/registry/coordination/rest"
	discoveryrest "k8s.io/kubernetes/pkg/registry/discovery/rest"
	flowcontrolrest "k8s.io/kubernetes/pkg/registry/flowcontrol/rest"
	lifecyclerest "k8s.io/kubernetes/pkg/registry/lifecycle/rest"
	networkingrest "k8s.io/kubernetes/pkg/registry/networking/rest"
	noderest "k8s.io/kubernetes/pkg/registry/node/rest"
	policyrest "k8s.io/kubernetes/pkg/registry/policy/rest"
	resourcerest "k8s.io/kubernetes/pkg/registry/resource/rest"
	schedulingrest "k8s.io/kubernetes/pkg/registry/scheduling/rest"
	storagerest "k8s.io/kubernetes/pkg/registry/storage/rest"
	storagemigrationrest "k8s.io/kubernetes/pkg/registry/storagemigration/rest"

	pinnacestorage "github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/envtest/testkinds"
)

// groupNames returns the groups of the providers.
func groupNames() []string {
	return []string{
		"", "admissionregistration.k8s.io", "apiregistration.k8s.io", "apps", "autoscaling", "batch", "certificates.k8s.io",
		"discovery.k8s.io", "flowcontrol.apiserver.k8s.io", "lifecycle.k8s.io", "networking.k8s.io", "node.k8s.io", "policy",
		"resource.k8s.io", "scheduling.k8s.io", "storage.k8s.io", "storagemigration.k8s.io", "coordination.k8s.io", "internal.apiserver.k8s.io",
	}
}

// provider creates the enabled registries of one group.
type provider func(serverstorage.APIResourceConfigSource, generic.RESTOptionsGetter) (genericapiserver.APIGroupInfo, error)

func (k *kinds) providers(storage pinnacestorage.Foreign) []provider {
	authorizer := k.Generic.Authorization.Authorizer
	return []provider{
		k.openCore,
		admissionregistrationrest.RESTStorageProvider{Authorizer: authorizer, DiscoveryClient: k.client.Discovery()}.NewRESTStorage,
		apiServices(storage),
		appsrest.StorageProvider{}.NewRESTStorage,
		autoscalingrest.RESTStorageProvider{}.NewRESTStorage,
		batchrest.RESTStorageProvider{}.NewRESTStorage,
		k.openCertificates,
		coordinationrest.RESTStorageProvider{}.NewRESTStorage,
		apiserverinternalrest.StorageProvider{}.NewRESTStorage,
		discoveryrest.StorageProvider{}.NewRESTStorage,
		flowcontrolrest.RESTStorageProvider{}.NewRESTStorage,
		lifecyclerest.RESTStorageProvider{}.NewRESTStorage,
		networkingrest.RESTStorageProvider{}.NewRESTStorage,
		noderest.RESTStorageProvider{}.NewRESTStorage,
		policyrest.RESTStorageProvider{}.NewRESTStorage,
		resourcerest.RESTStorageProvider{Authorizer: authorizer, NamespaceClient: k.client.CoreV1().Namespaces()}.NewRESTStorage,
		schedulingrest.RESTStorageProvider{}.NewRESTStorage,
		storagerest.RESTStorageProvider{}.NewRESTStorage,
		storagemigrationrest.RESTStorageProvider{}.NewRESTStorage,
	}
}

// enabledResources applies --runtime-config to kube-apiserver's default, which is all stable versions.
func (o *Options) enabledResources() (*serverstorage.ResourceConfig, error) {
	defaults := serverstorage.NewResourceConfig()
	defaults.EnableVersions(apiregistrationv1.SchemeGroupVersion)
	for _, gv := range legacyscheme.Scheme.PrioritizedVersionsAllGroups() {
		if strings.Contains(gv.Version, "alpha") || strings.Contains(gv.Version, "beta") {
			defaults.DisableVersions(gv)
		} else {
			defaults.EnableVersions(gv)
		}
	}
	byDefault := maps.Clone(defaults.GroupVersionConfigs) // the merge modifies its argument
	enabled, err := resourceconfig.MergeAPIResourceConfigs(defaults, o.runtimeConfig, legacyscheme.Scheme)
	if err != nil {
		return nil, err
	}
	// The server's own registries, its admission plugins and its bootstrap need the other stable versions.
	optional := []string{"autoscaling", "flowcontrol.apiserver.k8s.io", "storagemigration.k8s.io"}
	if o.clusterNodes == 0 {
		optional = append(optional, "resource.k8s.io")
	}
	if o.simulatedNodes == 0 && o.clusterNodes == 0 {
		optional = append(optional, "batch", "policy")
	}
	for gv, stable := range byDefault {
		disabled := !enabled.GroupVersionConfigs[gv]
		for resource, on := range enabled.ResourceConfigs {
			disabled = disabled || (!on && resource.GroupVersion() == gv)
		}
		if stable && disabled && !slices.Contains(optional, gv.Group) {
			return nil, fmt.Errorf("the resources of %s cannot be disabled", gv)
		}
	}
	return enabled, nil
}

// withoutOwn disables the resources that Pinnace serves itself.
type withoutOwn struct {
	serverstorage.APIResourceConfigSource
	own []schema.GroupVersionResource
}

func (c withoutOwn) ResourceEnabled(r schema.GroupVersionResource) bool {
	return c.APIResourceConfigSource.ResourceEnabled(r) && !slices.Contains(c.own, r)
}

func (k *kinds) open(server *genericapiserver.GenericAPIServer, storage pinnacestorage.Foreign) (all []*genericapi.APIGroupVersion, _ error) {
	config := kubeapiserver.NewStorageFactoryConfigEffectiveVersion(server.EffectiveVersion)
	config.APIResourceConfig = k.enabled
	factory, err := config.Complete(&storage.Etcd).New()
	if err != nil {
		return nil, err
	}
	lifecycle, err := genericapiserver.NewResourceExpirationEvaluatorFromOptions(genericapiserver.ResourceExpirationEvaluatorOptions{
		CurrentVersion:                          server.EffectiveVersion.EmulationVersion(),
		EmulationForwardCompatible:              server.EmulationForwardCompatible,
		RuntimeConfigEmulationForwardCompatible: server.RuntimeConfigEmulationForwardCompatible,
	})
	if err != nil {
		return nil, err
	}
	k.served = sets.New(k.OwnResources...).Delete(stableBundles())
	for _, open := range k.providers(storage) {
		group, err := open(withoutOwn{k.enabled, k.OwnResources}, storage.RESTOptions(factory))
		for _, endpoints := range group.VersionedResourcesStorageMap {
			for _, endpoint := range endpoints {
				server.RegisterDestroyFunc(endpoint.Destroy)
				filterPrivileged(endpoint)
			}
		}
		if err == nil {
			err = lifecycle.RemoveUnavailableKinds(group.PrioritizedVersions[0].Group, group.Scheme, group.VersionedResourcesStorageMap, k.enabled)
		}
		if err != nil {
			return nil, fmt.Errorf("creating the registries of k8s.io/kubernetes: %w", err)
		}
		k.recordServed(group)
		all = append(all, k.versionsOf(group)...)
	}
	if err := testkinds.CheckEnabledAPIs(k.options.runtimeConfig, k.served.UnsortedList()); err != nil {
		return nil, err
	}
	return all, k.completeComponents(server, storage)
}

// recordServed adds a group's resources to k.served, and leaves those in the group that Pinnace does not serve itself.
func (k *kinds) recordServed(group genericapiserver.APIGroupInfo) {
	for _, gv := range group.PrioritizedVersions {
		endpoints := group.VersionedResourcesStorageMap[gv.Version]
		for name, endpoint := range endpoints {
			k.served.Insert(gv.WithResource(name))
			if _, own := endpoint.(ownResource); own {
				delete(endpoints, name)
			}
		}
	}
}

// serves applies --runtime-config, the feature gates and the emulated version. Call it after open.
func (k *kinds) serves(resource schema.GroupVersionResource) bool { return k.served.Has(resource) }

func (k *kinds) versionsOf(group genericapiserver.APIGroupInfo) (versions []*genericapi.APIGroupVersion) {
	served, scheme := map[string][]string{}, group.Scheme
	for _, gv := range group.PrioritizedVersions {
		endpoints := group.VersionedResourcesStorageMap[gv.Version]
		if len(endpoints) == 0 {
			continue
		}
		for name := range endpoints {
			served[name] = append(served[name], gv.String())
		}
		versions = append(versions, &genericapi.APIGroupVersion{
			GroupVersion: gv, Storage: endpoints, AllServedVersionsByResource: served,
			Serializer: group.NegotiatedSerializer, ParameterCodec: group.ParameterCodec, TypeConverter: k.converter,
			Typer: scheme, Creater: scheme, Defaulter: scheme, ConvertabilityChecker: scheme,
			Convertor: scheme, UnsafeConvertor: runtime.UnsafeObjectConvertor(scheme),
		})
	}
	return versions
}

// newGroup returns a group without resources, and the map to which those of v1 are added.
func newGroup(name string) (genericapiserver.APIGroupInfo, map[string]rest.Storage) {
	group := genericapiserver.NewDefaultAPIGroupInfo(name, legacyscheme.Scheme, legacyscheme.ParameterCodec, legacyscheme.Codecs)
	group.VersionedResourcesStorageMap["v1"] = map[string]rest.Storage{}
	return group, group.VersionedResourcesStorageMap["v1"]
}

// apiServices stores APIServices, which have their own scheme.
func apiServices(storage pinnacestorage.Foreign) provider {
	return func(enabled serverstorage.APIResourceConfigSource, _ generic.RESTOptionsGetter) (genericapiserver.APIGroupInfo, error) {
		return apiservicerest.NewRESTStorage(enabled, apiServiceStorage(storage), false), nil
	}
}

func apiServiceStorage(storage pinnacestorage.Foreign) generic.RESTOptionsGetter {
	config, gv := storage.Etcd.StorageConfig, apiregistrationv1.SchemeGroupVersion
	config.Codec, config.EncodeVersioner = aggregatorscheme.Codecs.LegacyCodec(gv), gv
	return storage.RESTOptions(&genericoptions.SimpleStorageFactory{StorageConfig: config})
}
