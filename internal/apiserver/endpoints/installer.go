// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package endpoints installs API groups into the generic server and serves their discovery documents.
package endpoints

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/emicklei/go-restful/v3"
	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/endpoints/discovery"
	"k8s.io/apiserver/pkg/endpoints/discovery/aggregated"
	"k8s.io/apiserver/pkg/registry/rest"
	genericapiserver "k8s.io/apiserver/pkg/server"
	clientscheme "k8s.io/client-go/kubernetes/scheme"

	"github.com/pinnace-io/pinnace/internal/apiserver/endpoints/documents"
	"github.com/pinnace-io/pinnace/internal/apiserver/fieldmanager"
	"github.com/pinnace-io/pinnace/internal/apiserver/fieldmanager/apply"
	"github.com/pinnace-io/pinnace/internal/apiserver/listcache"
	"github.com/pinnace-io/pinnace/internal/apiserver/patch"
	"github.com/pinnace-io/pinnace/internal/apiserver/quantities"
	"github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/internal/memory"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// API is an API group with its REST storage.
type API struct {
	scheme.Served
	Storage map[string]rest.Storage
	// ServedAsStored is true if lists and watches return the stored objects unmodified to every user. Requests can share encoded
	// objects only in that case.
	ServedAsStored bool
	// ListedAsStored names the resources of any other group for which that is true.
	ListedAsStored []string
}

func rootOf(gv schema.GroupVersion) string {
	if gv.Group == "" {
		return genericapiserver.DefaultLegacyAPIPrefix
	}
	return genericapiserver.APIGroupPrefix
}

// Config configures Install.
type Config struct {
	Generic *genericapiserver.Config
	Scheme  *scheme.Scheme
	// Watches receives a route for each resource that can be watched.
	Watches WatchRoutes
	// Proxied is true if clients reach the server through kube-aggregator.
	Proxied bool
	// Foreign holds resources that have a scheme of their own. Their group versions are recorded in Delegated, unless they are served.
	Foreign   []*genericapi.APIGroupVersion
	Delegated *DelegatedGroups
}

// Install registers the given API groups with the server: their routes, discovery entries and readiness checks.
func Install(server *genericapiserver.GenericAPIServer, c Config, apis []API) error {
	i := installer{server: server, config: c.Generic, scheme: c.Scheme, watches: c.Watches, proxied: c.Proxied, foreign: c.Foreign}
	if err := i.install(apis); err != nil {
		return err
	}
	return i.installForeignGroups(c.Delegated)
}

// installer replaces GenericAPIServer.InstallAPIGroups, which can convert objects only through a *runtime.Scheme. Pinnace needs
// the codecs and convertors of scheme.Scheme instead, because they also normalize objects. See ADR 0005.
type installer struct {
	server *genericapiserver.GenericAPIServer
	config *genericapiserver.Config
	scheme *scheme.Scheme
	// codecs decodes requests and encodes responses. It is set by the install method.
	codecs listcache.Codecs
	// groupCacheSize is the size of the list cache of each group that is not ServedAsStored. It is set by the install method.
	groupCacheSize int
	// costs estimates the cost of patches and of tracking managedFields. It is set by the install method.
	costs *patch.CostEstimator
	// watches receives a route for each resource that can be watched.
	watches WatchRoutes
	proxied bool
	foreign []*genericapi.APIGroupVersion
}

func (i installer) install(apis []API) error {
	i.codecs = listcache.New(i.scheme.Requests, cacheableObjects(apis), memory.CacheSize(listcache.DefaultSize))
	i.codecs.CacheObjects()
	i.groupCacheSize = groupCacheSize(i.scheme, apis)
	if warnings := newDeprecations(i.scheme, apis); len(warnings) > 0 {
		i.server.Handler.GoRestfulContainer.Filter(warnings.filter)
	}
	i.server.Handler.GoRestfulContainer.Filter(storage.ShardSelectorFilter)
	i.costs = patch.NewCostEstimator(patch.SetsOf(i.config.OpenAPIV3Config.Definitions))
	checker := quantities.NewChecker(i.scheme.Scheme, clientscheme.Scheme) // the last has the test kinds
	i.server.Handler.GoRestfulContainer.Filter(checker.Filter(i.config.MaxRequestBodyBytes, i.config.Serializer))
	i.server.Handler.GoRestfulContainer.Filter(patch.NewLimiter(i.scheme, i.costs, checker).Filter)
	// As in kube-apiserver, the core group and the named groups have separate type converters. Clients can observe this: writing an
	// Event through one group drops the managedFields entries of the other.
	for _, root := range []string{genericapiserver.DefaultLegacyAPIPrefix, genericapiserver.APIGroupPrefix} {
		groups := slices.DeleteFunc(slices.Clone(apis), func(a API) bool { return rootOf(a.As) != root })
		var served []scheme.Served
		for _, a := range groups {
			served = append(served, a.Served)
		}
		converter, err := fieldmanager.NewTypeConverter(i.config.OpenAPIV3Config, i.scheme, served, i.costs)
		if err != nil {
			return err
		}
		for _, a := range groups {
			if err := i.installGroup(a, converter); err != nil {
				return err
			}
		}
	}
	return nil
}

// restrictedSerializer offers a subset of media types, so that negotiation falls back to the client's next choice.
type restrictedSerializer struct {
	runtime.NegotiatedSerializer
	offered []runtime.SerializerInfo
}

// SupportedMediaTypes implements runtime.NegotiatedSerializer.
func (s restrictedSerializer) SupportedMediaTypes() []runtime.SerializerInfo { return s.offered }

func withoutProtobuf(codecs runtime.NegotiatedSerializer) runtime.NegotiatedSerializer {
	offered := slices.DeleteFunc(slices.Clone(codecs.SupportedMediaTypes()), func(info runtime.SerializerInfo) bool {
		return info.MediaType == runtime.ContentTypeProtobuf
	})
	return restrictedSerializer{codecs, offered}
}

func (i installer) installGroup(a API, converter managedfields.TypeConverter) error {
	// A cache serves Go types, and another group can have the same types with a view. So such groups share no cache.
	if !a.ServedAsStored {
		i.codecs = listcache.New(i.scheme.Requests, cacheableVersions(i.scheme, a), i.groupCacheSize)
	}
	var versions []apidiscoveryv2.APIVersionDiscovery
	for _, gv := range a.GroupVersions() {
		resources, err := i.installVersion(a, gv, converter)
		if err != nil {
			return fmt.Errorf("could not install %s: %w", gv, err)
		}
		versions = append(versions, apidiscoveryv2.APIVersionDiscovery{
			Freshness: apidiscoveryv2.DiscoveryFreshnessCurrent,
			Version:   gv.Version,
			Resources: resources,
		})
	}
	if a.As.Group == "" {
		i.discoverCore(versions[0])
	} else {
		i.discoverGroup(a.Served, versions)
	}
	return nil
}

// installVersion installs one group version. The receiver is a copy, so changes to i.codecs affect only this version.
func (i installer) installVersion(a API, gv schema.GroupVersion, converter managedfields.TypeConverter) ([]apidiscoveryv2.APIResourceDiscovery, error) {
	// Media types are configured per group version, so offer protobuf only if every resource in the version supports it.
	if slices.ContainsFunc(a.Resources, func(r resource.Resource) bool {
		return slices.ContainsFunc(append(payloadKinds(r), r.Kind), func(name string) bool {
			kind := gv.WithKind(name)
			return i.scheme.Recognizes(kind) && (r.CRD != nil || !i.scheme.SupportsProtobuf(kind))
		})
	}) {
		i.codecs.NegotiatedSerializer = withoutProtobuf(i.codecs.NegotiatedSerializer)
	}
	crds := documents.NewVersion(gv, a.Resources)
	i.codecs.NegotiatedSerializer = crds.Serializer(i.codecs.NegotiatedSerializer)
	group := i.groupVersion(a, gv, converter)
	crds.Adapt(group)
	i.prepareHandlers(a, group)
	if a.ServedAsStored {
		group.Admit = apply.Admission(group.Admit)
	}
	resources, err := i.installREST(group, i.server.Handler.GoRestfulContainer)
	if err != nil {
		return nil, err
	}
	if a.ServedAsStored {
		shortenApplies(i.serviceOf(group), group)
	}
	crds.AdaptRoutes(i.server.Handler.GoRestfulContainer)
	if err := i.adaptHandlerRoutes(a, group); err != nil {
		return nil, err
	}
	// A watch passes the hub's type to its encoder, so the cache would return an event in the wrong version.
	if gv != a.As {
		formats := i.codecs.NegotiatedSerializer
		i.codecs = listcache.New(i.scheme.Requests, nil, 0)
		i.codecs.NegotiatedSerializer = formats
	}
	// The optimized watch routes cannot add deprecation warnings, so do not use them for a version that needs such warnings.
	if !hasDeprecations(i.scheme, a, gv) {
		for _, name := range slices.Sorted(maps.Keys(group.Storage)) {
			if err := i.watches.Add(group, name, group.Storage[name], i.codecs, a.ServedAsStored); err != nil {
				return nil, err
			}
		}
	}
	return i.joinForeign(gv, resources)
}

// installREST installs the routes and readiness checks of a group version.
func (i installer) installREST(group *genericapi.APIGroupVersion, container *restful.Container) ([]apidiscoveryv2.APIResourceDiscovery, error) {
	for name, endpoint := range group.Storage {
		if storage, ok := endpoint.(rest.StorageWithReadiness); ok {
			i.server.StorageReadinessHook.RegisterStorage(metav1.GroupVersionResource(group.GroupVersion.WithResource(name)), storage)
		}
	}
	resources, _, err := group.InstallREST(container)
	return resources, err
}

// serviceOf returns the installed routes of a group version, or nil.
func (i installer) serviceOf(group *genericapi.APIGroupVersion) *restful.WebService {
	for _, service := range i.server.Handler.GoRestfulContainer.RegisteredWebServices() {
		if service.RootPath() == path.Join(group.Root, group.GroupVersion.String()) {
			return service
		}
	}
	return nil
}

// storageFor returns the endpoints of the kinds that exist in gv. All versions share the same stores and watch caches.
func (i installer) storageFor(a API, gv schema.GroupVersion) map[string]rest.Storage {
	storage := maps.Clone(a.Storage)
	for _, r := range a.Resources {
		if !i.scheme.Recognizes(gv.WithKind(r.Kind)) {
			maps.DeleteFunc(storage, func(path string, _ rest.Storage) bool { return strings.HasPrefix(path+"/", r.Plural+"/") })
		}
		documents.DropUnserved(storage, r, gv.Version)
	}
	return storage
}

func (i installer) groupVersion(a API, gv schema.GroupVersion, converter managedfields.TypeConverter) *genericapi.APIGroupVersion {
	served := make(map[string][]string, len(a.Storage))
	for _, version := range a.GroupVersions() {
		for name := range i.storageFor(a, version) {
			served[name] = append(served[name], version.String())
		}
	}
	return i.complete(&genericapi.APIGroupVersion{
		GroupVersion:                gv,
		Storage:                     i.storageFor(a, gv),
		AllServedVersionsByResource: served,

		Serializer:            fieldmanager.LimitSerializer(i.codecs),
		ParameterCodec:        i.scheme.ParameterCodec,
		Typer:                 i.scheme,
		Creater:               i.scheme,
		Defaulter:             i.scheme,
		ConvertabilityChecker: i.scheme,
		Convertor:             i.scheme.Convertor,
		UnsafeConvertor:       fieldmanager.LimitConvertor(i.scheme.UnsafeConvertor),
		TypeConverter:         converter,
	})
}

// complete sets the fields that do not depend on the scheme.
func (i installer) complete(group *genericapi.APIGroupVersion) *genericapi.APIGroupVersion {
	group.Root, group.Namer = rootOf(group.GroupVersion), meta.NewAccessor()
	// Meta types such as DeleteOptions are v1 in every group.
	group.OptionsExternalVersion = &schema.GroupVersion{Version: "v1"}
	group.EquivalentResourceRegistry = i.server.EquivalentResourceRegistry
	group.Authorizer, group.Admit = i.server.Authorizer, i.config.AdmissionControl
	group.MinRequestTimeout, group.MaxRequestBodyBytes = minRequestTimeout(i.config), i.config.MaxRequestBodyBytes
	return group
}

// discoverCore adds the core group to discovery at /api.
func (i installer) discoverCore(version apidiscoveryv2.APIVersionDiscovery) {
	manager := i.server.AggregatedLegacyDiscoveryGroupManager
	manager.AddGroupVersion("", version)
	root := discovery.NewLegacyRootAPIHandler(i.config.DiscoveryAddresses, i.server.Serializer, genericapiserver.DefaultLegacyAPIPrefix)
	handler := aggregated.WrapAggregatedDiscoveryToHandler(root, manager, manager)
	i.server.Handler.GoRestfulContainer.Add(handler.GenerateWebService(genericapiserver.DefaultLegacyAPIPrefix, metav1.APIVersions{}))
}

// discoverGroup adds a named group to discovery at /apis and /apis/<group>.
func (i installer) discoverGroup(served scheme.Served, versions []apidiscoveryv2.APIVersionDiscovery) {
	manager, group := i.server.AggregatedDiscoveryGroupManager, discoveryGroup(served)
	for rank, version := range versions {
		manager.AddGroupVersion(group.Name, version)
		manager.SetGroupVersionPriority(metav1.GroupVersion{Group: group.Name, Version: version.Version}, groupPriority(group.Name), len(versions)-rank)
	}
	i.server.DiscoveryGroupManager.AddGroup(group)
	i.server.Handler.GoRestfulContainer.Add(discovery.NewAPIGroupHandler(i.server.Serializer, group).WebService())
}

// groupPriority returns a group's priority in discovery. Kubernetes groups come first, in the same order as in kube-apiserver.
// The order matters because clients resolve an unqualified resource name to the first group that has the resource.
func groupPriority(group string) int {
	groups := kubegroups.Named()
	if at := slices.Index(groups, group); at >= 0 {
		return len(groups) - at
	}
	return 0
}

func discoveryGroup(served scheme.Served) metav1.APIGroup {
	var versions []metav1.GroupVersionForDiscovery
	for _, gv := range served.GroupVersions() {
		versions = append(versions, metav1.GroupVersionForDiscovery{GroupVersion: gv.String(), Version: gv.Version})
	}
	return metav1.APIGroup{Name: served.As.Group, Versions: versions, PreferredVersion: versions[0]}
}

// minRequestTimeout returns the minimum duration of a watch that does not set timeoutSeconds.
func minRequestTimeout(c *genericapiserver.Config) time.Duration {
	return time.Duration(c.MinRequestTimeout) * time.Second
}
