// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package documents adapts the endpoints of kinds that a CustomResourceDefinition describes. For such a kind, the handlers of
// k8s.io/apiserver get a JSON document wherever they ask for an API version, and the Go object wherever they ask for the internal
// version. pkg/registry/crd translates between the two.
package documents

import (
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/emicklei/go-restful/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/registry/rest"
	openapiutil "k8s.io/kube-openapi/pkg/util"

	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// Version holds the kinds of one group version that have a CRD or rules.
type Version struct {
	gv schema.GroupVersion
	// objects and lists are keyed by the Go types of the hub.
	objects, lists map[reflect.Type]resource.Resource
	byKind         map[schema.GroupKind]resource.CRD
	rules          map[reflect.Type]resource.Rules
}

// NewVersion selects the resources of a group that need adapting.
func NewVersion(gv schema.GroupVersion, resources []resource.Resource) Version {
	v := Version{
		gv: gv, objects: map[reflect.Type]resource.Resource{}, lists: map[reflect.Type]resource.Resource{},
		byKind: map[schema.GroupKind]resource.CRD{}, rules: map[reflect.Type]resource.Rules{},
	}
	for _, r := range resources {
		if r.Rules != nil {
			v.rules[reflect.TypeOf(r.New())] = r.Rules
		}
		if r.CRD == nil {
			continue
		}
		v.objects[reflect.TypeOf(r.New())], v.byKind[gv.WithKind(r.Kind).GroupKind()] = r, r.CRD
		if r.NewList != nil {
			v.lists[reflect.TypeOf(r.NewList())] = r
		}
	}
	return v
}

// DropUnserved removes the endpoints that the CRD of a resource, if it has one, does not declare for a version.
func DropUnserved(storage map[string]rest.Storage, r resource.Resource, version string) {
	for path := range storage {
		if plural, subresource, _ := strings.Cut(path, "/"); r.CRD != nil && plural == r.Plural && !r.CRD.Serves(version, subresource) {
			delete(storage, path)
		}
	}
}

// Adapt replaces the scheme functions of a group version. Call it before InstallREST, and AdaptRoutes after.
func (v Version) Adapt(group *genericapi.APIGroupVersion) {
	if len(v.objects)+len(v.rules) > 0 {
		group.Admit = admitter{group.Admit}
	}
	if len(v.objects) == 0 {
		return
	}
	group.Creater = creater{group.Creater, v}
	group.Defaulter = defaulter{group.Defaulter, v}
	group.Convertor = convertor{group.Convertor, v}
	group.UnsafeConvertor = convertor{group.UnsafeConvertor, v}
}

// AdaptRoutes makes the routes refer to the OpenAPI schemas of the CRDs. It also turns off strategic merge patch, because a CRD has
// no merge keys; kubectl reads that from the OpenAPI document.
func (v Version) AdaptRoutes(container *restful.Container) {
	for _, service := range container.RegisteredWebServices() {
		if len(v.objects) == 0 || service.Version() != v.gv.String() {
			continue
		}
		container.Filter(v.explainPatchTypes(service))
		routes := service.Routes() // not a copy
		for i := range routes {
			route := &routes[i]
			route.ReadSample, route.WriteSample = v.model(route.ReadSample), v.model(route.WriteSample)
			for code, response := range route.ResponseErrors {
				response.Model = v.model(response.Model)
				route.ResponseErrors[code] = response
			}
			if v.hasCRD(route) {
				route.Consumes = slices.DeleteFunc(slices.Clone(route.Consumes), func(t string) bool { return t == string(types.StrategicMergePatchType) })
			}
		}
	}
}

func (v Version) hasCRD(route *restful.Route) bool {
	kind, _ := route.Metadata[genericapi.RouteMetaGVK].(metav1.GroupVersionKind)
	return v.byKind[schema.GroupKind{Group: kind.Group, Kind: kind.Kind}] != nil
}

// explainPatchTypes returns a container filter that lists the accepted media types if the router has rejected the type of a patch.
// kubectl sends a strategic merge patch by default, and the router's own message is only "415: Unsupported Media Type".
func (v Version) explainPatchTypes(service *restful.WebService) restful.FilterFunction {
	return func(r *restful.Request, w *restful.Response, chain *restful.FilterChain) {
		if r.Request.Method == http.MethodPatch && r.SelectedRoute() == nil {
			accepted := r.Request.Clone(r.Request.Context())
			accepted.Header.Set("Content-Type", string(types.MergePatchType))
			if _, route, err := (restful.CurlyRouter{}).SelectRoute([]*restful.WebService{service}, accepted); err == nil && v.hasCRD(route) {
				status := responsewriters.ErrorToAPIStatus(negotiation.NewUnsupportedMediaTypeError(route.Consumes))
				responsewriters.WriteRawJSON(http.StatusUnsupportedMediaType, status, w)
				return
			}
		}
		chain.ProcessFilter(r, w)
	}
}

// model replaces a route's sample of a document, which the installer got from the creater.
func (Version) model(sample any) any {
	if document, ok := sample.(unstructured.Unstructured); ok {
		return Model(document.GroupVersionKind())
	}
	return sample
}

// Model stands for a kind or list in the OpenAPI builders.
type Model schema.GroupVersionKind

// OpenAPIModelName returns the name that kube-apiserver gives the schema of a custom resource.
func (m Model) OpenAPIModelName() string {
	return openapiutil.ToRESTFriendlyName(m.Group + "/" + m.Version + "." + m.Kind)
}

// New returns an empty document.
func New(kind schema.GroupVersionKind) *unstructured.Unstructured {
	document := &unstructured.Unstructured{}
	document.SetGroupVersionKind(kind)
	return document
}

type creater struct {
	runtime.ObjectCreater
	Version
}

func (c creater) New(kind schema.GroupVersionKind) (runtime.Object, error) {
	object, err := c.ObjectCreater.New(kind)
	item := schema.GroupKind{Group: kind.Group, Kind: strings.TrimSuffix(kind.Kind, "List")}
	if err == nil && kind.Version != runtime.APIVersionInternal && (c.byKind[kind.GroupKind()] != nil || c.byKind[item] != nil) {
		return New(kind), nil
	}
	return object, err
}
