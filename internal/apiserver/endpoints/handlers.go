// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"bufio"
	"errors"
	"io"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/emicklei/go-restful/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/registry/rest"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
)

// k8s.io/apiserver installs the routes of actions, streams and computed resources. This file adapts them.

// payloadKinds returns the kinds that the handlers of r read and write.
func payloadKinds(r resource.Resource) []string {
	kinds := []string{r.ListOptions}
	for _, sub := range r.Subresources {
		kinds = append(kinds, sub.Request, sub.Response, sub.Options)
	}
	return slices.DeleteFunc(kinds, func(kind string) bool { return kind == "" })
}

// prepareHandlers makes group decode the options of streams, and skip field management for the requests of actions.
func (i installer) prepareHandlers(a API, group *genericapi.APIGroupVersion) {
	requests, options := map[reflect.Type]bool{}, map[reflect.Type]string{}
	for _, r := range a.Resources {
		if endpoint, ok := group.Storage[r.Plural].(ownReview); ok {
			requests[reflect.TypeOf(endpoint.New())] = true
		}
		for _, sub := range r.Subresources {
			if request, err := i.scheme.New(group.GroupVersion.WithKind(sub.Request)); err == nil {
				requests[reflect.TypeOf(request)] = true
			}
			if endpoint := group.Storage[r.Plural+"/"+sub.Name]; endpoint != nil && sub.Options != "" {
				options[reflect.TypeOf(endpoint.New())] = sub.Options
			}
		}
	}
	if len(requests) > 0 {
		group.TypeConverter = requestConverter{group.TypeConverter, requests}
	}
	if len(options) > 0 {
		group.ParameterCodec = optionsCodec{group.ParameterCodec, i.scheme.Scheme, options}
	}
}

// requestConverter hides the fields of an action's request from the field manager, because the request is not stored.
type requestConverter struct {
	managedfields.TypeConverter
	requests map[reflect.Type]bool
}

func (c requestConverter) ObjectToTyped(obj runtime.Object, options ...typed.ValidationOptions) (*typed.TypedValue, error) {
	if c.requests[reflect.TypeOf(obj)] {
		return typed.DeducedParseableType.FromUnstructured(map[string]any{})
	}
	return c.TypeConverter.ObjectToTyped(obj, options...)
}

// adaptHandlerRoutes changes the routes that InstallREST has added for group.
func (i installer) adaptHandlerRoutes(a API, group *genericapi.APIGroupVersion) error {
	gv, service := group.GroupVersion, i.serviceOf(group)
	var errs []error
	if !a.ServedAsStored {
		provideSchemas(service, group.TypeConverter)
	}
	for _, r := range a.Resources {
		_, isReview := group.Storage[r.Plural].(ownReview)
		_, creates := group.Storage[r.Plural].(rest.Creater)
		if isReview || (r.Computed && creates && !slices.Contains(r.Verbs, "patch")) {
			i.addPatchRoute(service, r, gv)
		}
		if r.Computed {
			for _, route := range routesEndingIn(service, "/"+r.Plural) {
				route.Function = i.withShardSelectorError(gv, route.Function)
			}
		}
		if r.ListOptions != "" {
			errs = append(errs, i.adaptListOptions(service, r.Plural, gv.WithKind(r.ListOptions)))
		}
		for _, sub := range r.Subresources {
			suffix := "/" + r.Plural + "/{name}/" + sub.Name
			if sub.Options != "" {
				errs = append(errs, i.adaptStream(service, suffix, sub, gv.WithKind(sub.Options)))
			} else if sub.Response != "" {
				for _, route := range routesEndingIn(service, suffix) {
					errs = append(errs, i.adaptAction(route, gv.WithKind(sub.Response)))
				}
			}
		}
	}
	return errors.Join(errs...)
}

// provideSchemas lets views match the list items of an update by their keys.
func provideSchemas(service *restful.WebService, converter managedfields.TypeConverter) {
	for _, route := range routesEndingIn(service, "") {
		if next := route.Function; route.Method == http.MethodPut || route.Method == http.MethodPatch {
			route.Function = func(r *restful.Request, w *restful.Response) {
				ctx := requestctx.With(r.Request.Context(), requestctx.Schemas{TypeConverter: converter})
				r.Request = r.Request.WithContext(ctx)
				next(r, w)
			}
		}
	}
}

// routesEndingIn returns pointers into the service's routes. They are valid until a route is added.
func routesEndingIn(service *restful.WebService, suffix string) []*restful.Route {
	var found []*restful.Route
	routes := service.Routes()
	for i := range routes {
		if strings.HasSuffix(routes[i].Path, suffix) {
			found = append(found, &routes[i])
		}
	}
	return found
}

// adaptAction publishes an action's response type in OpenAPI, and accepts a request without a body. rest.StorageMetadata cannot
// do the former, because all versions share one storage.
func (i installer) adaptAction(route *restful.Route, responseKind schema.GroupVersionKind) error {
	response, err := i.scheme.New(responseKind)
	if err != nil {
		return err
	}
	sample := reflect.ValueOf(response).Elem().Interface()
	route.WriteSample, route.WriteSamples = sample, []any{sample}
	for code, documented := range route.ResponseErrors {
		documented.Model = sample
		route.ResponseErrors[code] = documented
	}
	create := route.Function
	route.Function = func(r *restful.Request, w *restful.Response) {
		r.Request = r.Request.Clone(r.Request.Context())
		body := bufio.NewReader(r.Request.Body)
		if _, err := body.Peek(1); errors.Is(err, io.EOF) {
			body.Reset(strings.NewReader("{}"))
			r.Request.Header.Set("Content-Type", runtime.ContentTypeJSON)
		}
		r.Request.Body = io.NopCloser(body) // net/http closes the original
		create(r, w)
	}
	return nil
}

// withShardSelectorError rejects a malformed shard selector. For stored resources, a storage decorator does that.
func (i installer) withShardSelectorError(gv schema.GroupVersion, next restful.RouteFunction) restful.RouteFunction {
	return func(r *restful.Request, w *restful.Response) {
		if err := storage.ShardSelectorError(r.Request.Context()); err != nil {
			responsewriters.ErrorNegotiated(apierrors.NewBadRequest(err.Error()), i.scheme.Codecs, gv, w.ResponseWriter, r.Request)
			return
		}
		next(r, w)
	}
}
