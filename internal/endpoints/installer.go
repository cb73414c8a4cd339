// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package endpoints installs API groups into the generic server and serves their discovery documents.
package endpoints

import (
	"fmt"
	"reflect"
	"slices"
	"sort"
	"time"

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

	"github.com/pinnace-io/pinnace/internal/endpoints/watchhandler"
	"github.com/pinnace-io/pinnace/internal/fieldmanager"
	"github.com/pinnace-io/pinnace/internal/kubegroups"
	"github.com/pinnace-io/pinnace/internal/patch"
	"github.com/pinnace-io/pinnace/internal/storage"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/server/listcache"
	"github.com/pinnace-io/pinnace/pkg/server/patchcost"
)

// API is a group that is ready to be installed: its endpoints are built.
type API struct {
	scheme.Served
	Storage map[string]rest.Storage
}

// root is the URL prefix of the group: the core group has one of its own.
func (a API) root() string {
	if a.As.Group == "" {
		return genericapiserver.DefaultLegacyAPIPrefix
	}
	return genericapiserver.APIGroupPrefix
}

// Config configures Install.
type Config struct {
	Generic *genericapiserver.Config
	Scheme  *scheme.Scheme
	// Watches receives a route for each resource that can be watched.
	Watches watchhandler.Routes
}

// Install adds the routes, discovery entries and readiness checks of apis to server.
func Install(server *genericapiserver.GenericAPIServer, c Config, apis []API) error {
	return installer{server: server, config: c.Generic, scheme: c.Scheme, watches: c.Watches}.install(apis)
}

// installer installs groups into a generic server. It does what GenericAPIServer.InstallAPIGroups does
// (k8s.io/apiserver/pkg/server/genericapiserver.go), which takes all conversion from a *runtime.Scheme; requests
// here go through the normalizing codecs and convertors of scheme.Scheme instead.
type installer struct {
	server *genericapiserver.GenericAPIServer
	config *genericapiserver.Config
	scheme *scheme.Scheme
	// codecs are those of requests and answers. install sets them.
	codecs listcache.Codecs
	// patches limits the cost of patches. install sets it.
	patches patch.Limiter
	costs   *patchcost.Estimator
	// watches get the resources that can be watched.
	watches watchhandler.Routes
}

// install makes every api reachable, listed in discovery, tracked in managedFields, and waited for by readyz.
func (i installer) install(apis []API) error {
	i.codecs = listcache.New(i.scheme.Requests, unchanging(apis), listcache.DefaultSize)
	i.server.Handler.GoRestfulContainer.Filter(storage.ShardSelectorFilter)
	i.costs = patchcost.NewEstimator(patchcost.SetsOf(i.config.OpenAPIV3Config.Definitions))
	i.patches = patch.NewLimiter(i.scheme.Codecs, i.costs)
	i.server.Handler.GoRestfulContainer.Filter(i.patches.Filter)
	// The core group knows nothing of the structure of others, nor they of its: who writes an Event in one of its groups takes it from
	// the managers of the other. kube-apiserver installs the two sorts apart, and so does the same.
	for _, root := range []string{genericapiserver.DefaultLegacyAPIPrefix, genericapiserver.APIGroupPrefix} {
		below := slices.DeleteFunc(slices.Clone(apis), func(a API) bool { return a.root() != root })
		var served []scheme.Served
		for _, a := range below {
			served = append(served, a.Served)
		}
		converter, err := fieldmanager.NewTypeConverter(i.config.OpenAPIV3Config, i.scheme, served, i.costs)
		if err != nil {
			return err
		}
		for _, a := range below {
			if err := i.installGroup(a, converter); err != nil {
				return fmt.Errorf("could not install %s: %w", a.As, err)
			}
		}
	}
	return nil
}

// unchanging returns an object of each kind whose lists show what etcd has.
func unchanging(apis []API) (objects []runtime.Object) {
	for _, a := range apis {
		for _, resource := range a.Resources {
			if !resource.Stored() || resource.Transient {
				continue
			}
			if object := resource.New(); reflect.TypeOf(object).Elem().Name() == resource.Kind {
				objects = append(objects, object)
			}
		}
	}
	return objects
}

// someFormats are codecs that offer some of their formats: who would rather have another is answered in the next one that he takes.
type someFormats struct {
	runtime.NegotiatedSerializer
	offered []runtime.SerializerInfo
}

// SupportedMediaTypes implements runtime.NegotiatedSerializer.
func (c someFormats) SupportedMediaTypes() []runtime.SerializerInfo { return c.offered }

func withoutProtobuf(codecs runtime.NegotiatedSerializer) runtime.NegotiatedSerializer {
	offered := slices.DeleteFunc(slices.Clone(codecs.SupportedMediaTypes()), func(info runtime.SerializerInfo) bool {
		return info.MediaType == runtime.ContentTypeProtobuf
	})
	return someFormats{codecs, offered}
}

func (i installer) installGroup(a API, converter managedfields.TypeConverter) error {
	// The library knows but one set of formats for all of a group.
	if slices.ContainsFunc(a.Resources, func(r resource.Resource) bool { return !r.Protobuf() }) {
		i.codecs.NegotiatedSerializer = withoutProtobuf(i.codecs.NegotiatedSerializer)
	}
	group := i.groupVersion(a, converter)
	resources, _, err := group.InstallREST(i.server.Handler.GoRestfulContainer)
	if err != nil {
		return err
	}
	codecs := watchhandler.Codecs(i.codecs)
	for _, name := range sortedKeys(a.Storage) {
		if err := i.watches.Add(group, name, a.Storage[name], codecs); err != nil {
			return err
		}
		if storage, ok := a.Storage[name].(rest.StorageWithReadiness); ok {
			gvr := metav1.GroupVersionResource{Group: a.As.Group, Version: a.As.Version, Resource: name}
			i.server.StorageReadinessHook.RegisterStorage(gvr, storage)
		}
	}
	version := apidiscoveryv2.APIVersionDiscovery{
		Freshness: apidiscoveryv2.DiscoveryFreshnessCurrent,
		Version:   a.As.Version,
		Resources: resources,
	}
	if a.As.Group == "" {
		i.discoverCore(version)
	} else {
		i.discoverGroup(a.As, version)
	}
	return nil
}

func (i installer) groupVersion(a API, converter managedfields.TypeConverter) *genericapi.APIGroupVersion {
	served := make(map[string][]string, len(a.Storage))
	for name := range a.Storage {
		served[name] = []string{a.As.String()}
	}
	return &genericapi.APIGroupVersion{
		Root:                        a.root(),
		GroupVersion:                a.As,
		Storage:                     a.Storage,
		AllServedVersionsByResource: served,
		// DeleteOptions, Status and their like are v1, whatever the version of the group.
		OptionsExternalVersion: &schema.GroupVersion{Version: "v1"},

		Serializer:            fieldmanager.LimitSerializer(i.patches.Serializer(i.codecs)),
		ParameterCodec:        i.scheme.ParameterCodec,
		Typer:                 i.scheme,
		Creater:               i.scheme,
		Defaulter:             i.scheme,
		ConvertabilityChecker: i.scheme,
		Convertor:             i.scheme.Convertor,
		UnsafeConvertor:       fieldmanager.LimitConvertor(i.patches.Convertor(i.scheme.UnsafeConvertor)),
		Namer:                 runtime.Namer(meta.NewAccessor()),
		TypeConverter:         converter,

		EquivalentResourceRegistry: i.server.EquivalentResourceRegistry,
		Authorizer:                 i.server.Authorizer,
		Admit:                      i.config.AdmissionControl,
		MinRequestTimeout:          minRequestTimeout(i.config),
		MaxRequestBodyBytes:        i.config.MaxRequestBodyBytes,
	}
}

// discoverCore lists the core group, at /api.
func (i installer) discoverCore(version apidiscoveryv2.APIVersionDiscovery) {
	manager := i.server.AggregatedLegacyDiscoveryGroupManager
	manager.AddGroupVersion("", version)
	root := discovery.NewLegacyRootAPIHandler(i.config.DiscoveryAddresses, i.server.Serializer, genericapiserver.DefaultLegacyAPIPrefix)
	handler := aggregated.WrapAggregatedDiscoveryToHandler(root, manager, manager)
	i.server.Handler.GoRestfulContainer.Add(handler.GenerateWebService(genericapiserver.DefaultLegacyAPIPrefix, metav1.APIVersions{}))
}

// discoverGroup lists a named group, at /apis and at /apis/<group>.
func (i installer) discoverGroup(gv schema.GroupVersion, version apidiscoveryv2.APIVersionDiscovery) {
	manager := i.server.AggregatedDiscoveryGroupManager
	manager.AddGroupVersion(gv.Group, version)
	manager.SetGroupVersionPriority(metav1.GroupVersion(gv), groupPriority(gv.Group), versionPriority)
	group := discoveryGroup(gv)
	i.server.DiscoveryGroupManager.AddGroup(group)
	i.server.Handler.GoRestfulContainer.Add(discovery.NewAPIGroupHandler(i.server.Serializer, group).WebService())
}

// versionPriority places a version among those of its group. There is but one.
const versionPriority = 15

// groupPriority places a group among the others in discovery, the highest first: those of kube-apiserver, then all others. Clients that know
// a resource by its name alone take it from the first group that has it.
func groupPriority(group string) int {
	groups := kubegroups.Named()
	if at := slices.Index(groups, group); at >= 0 {
		return len(groups) - at
	}
	return 0
}

func discoveryGroup(gv schema.GroupVersion) metav1.APIGroup {
	preferred := metav1.GroupVersionForDiscovery{GroupVersion: gv.String(), Version: gv.Version}
	return metav1.APIGroup{Name: gv.Group, Versions: []metav1.GroupVersionForDiscovery{preferred}, PreferredVersion: preferred}
}

// sortedKeys makes what is done for each endpoint happen in the same order at every start.
func sortedKeys(storage map[string]rest.Storage) []string {
	keys := make([]string, 0, len(storage))
	for key := range storage {
		keys = append(keys, key)
	}
	sort.Strings(keys)
	return keys
}

// minRequestTimeout is the shortest time that a watch without a timeout of its own is given.
func minRequestTimeout(c *genericapiserver.Config) time.Duration {
	return time.Duration(c.MinRequestTimeout) * time.Second
}
