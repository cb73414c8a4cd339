// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/emicklei/go-restful/v3"
	apidiscoveryv2 "k8s.io/api/apidiscovery/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/endpoints/discovery"
	"k8s.io/apiserver/pkg/util/responsewriter"
)

// installForeignGroups installs the foreign group versions that have not joined a served one.
func (i installer) installForeignGroups(delegated *DelegatedGroups) error {
	for _, group := range i.foreign {
		if i.serviceOf(i.complete(group)) != nil {
			continue
		}
		resources, err := i.installREST(group, i.server.Handler.GoRestfulContainer)
		if err != nil {
			return fmt.Errorf("could not install %s: %w", group.GroupVersion, err)
		}
		delegated.Record(i.server.AggregatedDiscoveryGroupManager).AddGroupVersion(group.GroupVersion.Group, apidiscoveryv2.APIVersionDiscovery{
			Freshness: apidiscoveryv2.DiscoveryFreshnessCurrent, Version: group.GroupVersion.Version, Resources: resources,
		})
	}
	return nil
}

// joinForeign adds the foreign resources of an installed group version to its routes, and returns all of its resources.
// They are installed elsewhere first, because InstallREST takes one scheme, and a container one service for each path.
func (i installer) joinForeign(gv schema.GroupVersion, own []apidiscoveryv2.APIResourceDiscovery) ([]apidiscoveryv2.APIResourceDiscovery, error) {
	at := slices.IndexFunc(i.foreign, func(group *genericapi.APIGroupVersion) bool { return group.GroupVersion == gv })
	if at < 0 {
		return own, nil
	}
	group, temporary := i.complete(i.foreign[at]), restful.NewContainer()
	if _, err := i.installREST(group, temporary); err != nil {
		return nil, err
	}
	service, added := i.serviceOf(group), temporary.RegisteredWebServices()[0]
	resources, err := listResources(service, added)
	if err != nil {
		return nil, err
	}
	list := discovery.NewAPIVersionHandler(group.Serializer, gv, discovery.APIResourceListerFunc(func() []metav1.APIResource { return resources }))
	discoveryRoute(service).Function = func(r *restful.Request, w *restful.Response) { list.ServeHTTP(w.ResponseWriter, r.Request) }
	for _, route := range added.Routes() {
		if route.Path != added.RootPath()+"/" {
			// A service accepts only a builder, so add a placeholder and overwrite it.
			routes := service.Route(service.GET("/").To(route.Function)).Routes()
			routes[len(routes)-1] = route
		}
	}
	return genericapi.ConvertGroupVersionIntoToDiscovery(resources)
}

func discoveryRoute(service *restful.WebService) *restful.Route {
	return routesEndingIn(service, service.RootPath()+"/")[0]
}

// listResources merges the discovery documents of services. InstallREST returns them only in a form that lacks some fields.
func listResources(services ...*restful.WebService) (resources []metav1.APIResource, _ error) {
	for _, service := range services {
		response := responsewriter.NewInMemoryResponseWriter()
		discoveryRoute(service).Function(restful.NewRequest(&http.Request{URL: &url.URL{}}), restful.NewResponse(response))
		var list metav1.APIResourceList
		if err := json.Unmarshal(response.Data(), &list); err != nil {
			return nil, fmt.Errorf("reading the resources of %s: %w", service.RootPath(), err)
		}
		resources = append(resources, list.APIResources...)
	}
	slices.SortFunc(resources, func(a, b metav1.APIResource) int { return cmp.Compare(a.Name, b.Name) })
	return resources, nil
}
