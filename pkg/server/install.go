// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"fmt"
	"reflect"
	"slices"
	"sort"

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
	openapibuilder3 "k8s.io/kube-openapi/pkg/builder3"
	openapiutil "k8s.io/kube-openapi/pkg/util"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
	"github.com/pinnace-io/pinnace/pkg/server/listcache"
	"github.com/pinnace-io/pinnace/pkg/server/patchcost"
)

// api is a group that is ready to be installed: its endpoints are built.
type api struct {
	scheme.Served
	storage map[string]rest.Storage
}

// root is the URL prefix of the group: the core group has one of its own.
func (a api) root() string {
	if a.As.Group == "" {
		return genericapiserver.DefaultLegacyAPIPrefix
	}
	return genericapiserver.APIGroupPrefix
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
	// bareOnce has the objects of patches. install sets it.
	bareOnce *bareOnce
	// sets tell which lists managedFields keep apart. install sets them.
	sets patchcost.Sets
	// watches get the resources that can be watched.
	watches watches
}

// install makes every api reachable, listed in discovery, tracked in managedFields, and waited for by readyz.
func (i installer) install(apis []api) error {
	i.codecs = listcache.New(i.scheme.Requests, unchanging(apis), listcache.DefaultSize)
	i.server.Handler.GoRestfulContainer.Filter(takeMalformedSelector)
	i.bareOnce = &bareOnce{}
	i.sets = patchcost.SetsOf(i.config.OpenAPIV3Config.Definitions)
	i.server.Handler.GoRestfulContainer.Filter(patches{i.scheme.Codecs, i.bareOnce, i.sets}.keep)
	// The core group knows nothing of the structure of others, nor they of its: who writes an Event in one of its groups takes it from
	// the managers of the other. kube-apiserver installs the two sorts apart, and so does the same.
	for _, root := range []string{genericapiserver.DefaultLegacyAPIPrefix, genericapiserver.APIGroupPrefix} {
		below := slices.DeleteFunc(slices.Clone(apis), func(a api) bool { return a.root() != root })
		converter, err := i.typeConverter(below)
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
func unchanging(apis []api) (objects []runtime.Object) {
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

// typeConverter returns what tells managedFields the structure of the kinds of some groups, made from the OpenAPI schemas.
func (i installer) typeConverter(apis []api) (managedfields.TypeConverter, error) {
	var names []string
	objects := map[schema.GroupVersionKind]runtime.Object{}
	for _, a := range apis {
		for _, resource := range a.Resources {
			kind := a.As.WithKind(resource.Kind)
			served, err := i.scheme.New(kind) // the hub may have another type
			if err != nil {
				return nil, fmt.Errorf("could not build the OpenAPI models: %w", err)
			}
			names = append(names, openapiutil.GetCanonicalTypeName(served))
			objects[kind] = served
		}
	}
	models, err := openapibuilder3.BuildOpenAPIDefinitionsForResources(i.config.OpenAPIV3Config, names...)
	if err != nil {
		return nil, fmt.Errorf("could not build the OpenAPI models: %w", err)
	}
	converter, err := managedfields.NewTypeConverter(models, false)
	if err != nil {
		return nil, fmt.Errorf("could not build the type converter of managedFields: %w", err)
	}
	trusting, err := newTrusting(converter, objects)
	if err != nil {
		return nil, fmt.Errorf("could not build the type converter of managedFields: %w", err)
	}
	return briefly{trusting, i.sets}, nil
}

// briefly tells managedFields of no object with lists or maps so long that it would take minutes to find out who has which item. The library
// then leaves managedFields as they were. Where there are twice as many items they are left out by kube-apiserver, too: they
// take more space than etcd has for an object.
type briefly struct {
	managedfields.TypeConverter
	sets patchcost.Sets
}

// ObjectToTyped implements managedfields.TypeConverter.
func (b briefly) ObjectToTyped(object runtime.Object, options ...typed.ValidationOptions) (*typed.TypedValue, error) {
	items, err := patchcost.Keyed(object, b.sets)
	if err != nil {
		return nil, err
	}
	if items > patchcost.MaxKeyed {
		return nil, fmt.Errorf("lists and maps with %d items are too long for managedFields, which take %d", items, patchcost.MaxKeyed)
	}
	return b.TypeConverter.ObjectToTyped(object, options...)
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

func (i installer) installGroup(a api, converter managedfields.TypeConverter) error {
	// The library knows but one set of formats for all of a group.
	if slices.ContainsFunc(a.Resources, func(r resource.Resource) bool { return !r.Protobuf() }) {
		i.codecs.NegotiatedSerializer = withoutProtobuf(i.codecs.NegotiatedSerializer)
	}
	group := i.groupVersion(a, converter)
	resources, _, err := group.InstallREST(i.server.Handler.GoRestfulContainer)
	if err != nil {
		return err
	}
	codecs := i.codecs.Watches(newWorkers().run)
	for _, name := range sortedKeys(a.storage) {
		if err := i.watches.add(group, name, a.storage[name], codecs); err != nil {
			return err
		}
		if storage, ok := a.storage[name].(rest.StorageWithReadiness); ok {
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

func (i installer) groupVersion(a api, converter managedfields.TypeConverter) *genericapi.APIGroupVersion {
	served := make(map[string][]string, len(a.storage))
	for name := range a.storage {
		served[name] = []string{a.As.String()}
	}
	return &genericapi.APIGroupVersion{
		Root:                        a.root(),
		GroupVersion:                a.As,
		Storage:                     a.storage,
		AllServedVersionsByResource: served,
		// DeleteOptions, Status and their like are v1, whatever the version of the group.
		OptionsExternalVersion: &schema.GroupVersion{Version: "v1"},

		Serializer:            readableCodecs{bareCodecs{i.codecs, i.bareOnce}},
		ParameterCodec:        i.scheme.ParameterCodec,
		Typer:                 i.scheme,
		Creater:               i.scheme,
		Defaulter:             i.scheme,
		ConvertabilityChecker: i.scheme,
		Convertor:             i.scheme.Convertor,
		UnsafeConvertor:       readableConvertor{bareConvertor{i.scheme.UnsafeConvertor, i.bareOnce}},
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

// kubeGroups are the named groups of kube-apiserver, in its order.
func kubeGroups() []string {
	return []string{
		"apiregistration.k8s.io", "apps", "events.k8s.io", "authentication.k8s.io", "authorization.k8s.io", "autoscaling", "batch", "certificates.k8s.io",
		"networking.k8s.io", "policy", "rbac.authorization.k8s.io", "storage.k8s.io", "admissionregistration.k8s.io", "apiextensions.k8s.io",
		"scheduling.k8s.io", "coordination.k8s.io", "node.k8s.io", "discovery.k8s.io", "resource.k8s.io", "flowcontrol.apiserver.k8s.io",
		"internal.apiserver.k8s.io", "storagemigration.k8s.io", "lifecycle.k8s.io",
	}
}

// groupPriority places a group among the others in discovery, the highest first: those of kube-apiserver, then all others. Clients that know
// a resource by its name alone take it from the first group that has it.
func groupPriority(group string) int {
	groups := kubeGroups()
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
