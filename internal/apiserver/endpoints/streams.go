// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"

	"github.com/emicklei/go-restful/v3"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/audit"
	"k8s.io/apiserver/pkg/endpoints/request"
	genericfilters "k8s.io/apiserver/pkg/server/filters"
	utilflowcontrol "k8s.io/apiserver/pkg/util/flowcontrol"
	"k8s.io/apiserver/pkg/warning"
	openapiutil "k8s.io/kube-openapi/pkg/util"

	pinnaceaudit "github.com/pinnace-io/pinnace/internal/apiserver/audit"
	"github.com/pinnace-io/pinnace/internal/kube/kubegroups"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// LongRunning returns the check for requests that have no timeout and hold no flow-control seat: those that kube-apiserver
// exempts, even for subresources that this server does not have, and the streams of the served groups.
func LongRunning(groups []scheme.Served) request.LongRunningRequestCheck {
	standard := genericfilters.BasicLongRunningRequestCheck(sets.NewString("watch", "proxy"), sets.NewString(kubegroups.LongRunningSubresources()...))
	isStream := Streams(groups)
	return func(r *http.Request, info *request.RequestInfo) bool { return standard(r, info) || isStream(r, info) }
}

// Streams returns a check that reports whether a request is for a stream of the served groups.
func Streams(groups []scheme.Served) request.LongRunningRequestCheck {
	type subresource struct{ group, resource, name, verb string }
	streams := map[subresource]bool{}
	for _, group := range groups {
		for _, r := range group.Resources {
			for _, sub := range r.Subresources {
				for _, verb := range append([]string{"get"}, sub.Verbs...) {
					streams[subresource{group.As.Group, r.Plural, sub.Name, verb}] = sub.Options != ""
				}
			}
		}
	}
	return func(_ *http.Request, info *request.RequestInfo) bool {
		return streams[subresource{info.APIGroup, info.Resource, info.Subresource, info.Verb}]
	}
}

// queryParameters documents the fields of an options kind.
func (i installer) queryParameters(kind schema.GroupVersionKind) ([]*restful.Parameter, error) {
	options, err := i.scheme.New(kind)
	if err != nil {
		return nil, err
	}
	definition := i.config.OpenAPIV3Config.Definitions[openapiutil.GetCanonicalTypeName(options)].Schema
	var parameters []*restful.Parameter
	for name, field := range queryFields(options) {
		parameters = append(parameters, restful.QueryParameter(name, definition.Properties[name].Description).
			DataType(openAPIType(field.Type())).Required(slices.Contains(definition.Required, name)))
	}
	return parameters, nil
}

// adaptStream documents the options of the stream whose path ends in suffix, and ends the stream at shutdown.
//
// kube-apiserver ends a proxied request at its own timeout, unless the subresource has one of a few names or the verb is watch.
// A stream with another name therefore gets a second route with the path prefix "watch", which sets that verb. Only GET
// has that route, because the verb must not allow a write.
func (i installer) adaptStream(
	service *restful.WebService, suffix string, sub resource.Subresource, optionsKind schema.GroupVersionKind,
) error {
	parameters, err := i.queryParameters(optionsKind)
	if err != nil {
		return err
	}
	known := sets.New("timeout") // client-go adds it
	for _, parameter := range parameters {
		known.Insert(parameter.Data().Name)
	}
	if sub.Subpath {
		known = nil // a proxy passes on the whole query
	}
	root := service.RootPath()
	var watches []*restful.RouteBuilder
	for _, route := range slices.Concat(routesEndingIn(service, suffix), routesEndingIn(service, suffix+"/{path:*}")) {
		isQuery := func(p *restful.Parameter) bool { return p.Kind() == restful.QueryParameterKind }
		route.ParameterDocs = append(slices.DeleteFunc(slices.Clone(route.ParameterDocs), isQuery), parameters...)
		serve := i.serveStream(route.Function, known)
		route.Function = serve
		if route.Method != http.MethodGet || slices.Contains(kubegroups.LongRunningSubresources(), sub.Name) {
			continue
		}
		watches = append(watches, watchRoute(service, *route))
		if i.proxied {
			route.Function = func(r *restful.Request, w *restful.Response) {
				warning.AddWarning(r.Request.Context(), "",
					"kube-apiserver ends this stream at its request timeout; to keep it open, use "+
						path.Join(root, "watch", strings.TrimPrefix(r.Request.URL.EscapedPath(), root)))
				serve(r, w)
			}
		}
	}
	for _, watch := range watches {
		service.Route(watch)
	}
	return nil
}

func watchRoute(service *restful.WebService, route restful.Route) *restful.RouteBuilder {
	watch := service.GET(path.Join("watch", strings.TrimPrefix(route.Path, service.RootPath()))).To(route.Function).
		Doc(route.Doc + ", without the request timeout of kube-apiserver. It requires the watch verb.").
		Operation(route.Operation + "WithoutTimeout").
		Produces(route.Produces...).Consumes(route.Consumes...).Writes(route.WriteSample)
	for _, parameter := range route.ParameterDocs {
		watch.Param(parameter)
	}
	for key, value := range route.Metadata {
		watch.Metadata(key, value)
	}
	return watch
}

func (i installer) serveStream(connect restful.RouteFunction, knownParameters sets.Set[string]) restful.RouteFunction {
	return func(r *restful.Request, w *restful.Response) {
		ctx, cancel := context.WithCancel(r.Request.Context())
		defer cancel()
		utilflowcontrol.WatchInitialized(ctx) // releases the seat that a request with the watch verb holds
		audit.AddAuditAnnotation(ctx, pinnaceaudit.StreamAnnotation, "true")
		for _, parameter := range slices.Sorted(maps.Keys(r.Request.URL.Query())) {
			if knownParameters != nil && !knownParameters.Has(parameter) {
				warning.AddWarning(ctx, "", fmt.Sprintf("unknown query parameter %q", parameter))
			}
		}
		// The server counts as drained only after requests with the watch verb have ended. They get their own signal.
		var watchesEnd <-chan struct{}
		if signal := request.ServerShutdownSignalFrom(ctx); signal != nil {
			watchesEnd = signal.ShuttingDown()
		}
		go func() {
			defer cancel()
			select {
			case <-ctx.Done():
			case <-watchesEnd:
			case <-i.config.DrainedNotify():
			}
		}()
		r.Request = r.Request.WithContext(ctx)
		connect(r, w)
	}
}
