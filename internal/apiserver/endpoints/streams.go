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
	"github.com/pinnace-io/pinnace/internal/kubegroups"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

// LongRunning returns the check for requests that have no timeout and hold no flow-control seat: those that kube-apiserver
// exempts, even for subresources that this server does not have, and the streams of the served groups.
func LongRunning(groups []scheme.Served) request.LongRunningRequestCheck {
	standard := genericfilters.BasicLongRunningRequestCheck(sets.NewString("watch", "proxy"), sets.NewString(kubegroups.LongRunningSubresources()...))
	type subresource struct{ group, resource, name string }
	streams := map[subresource]bool{}
	for _, group := range groups {
		for _, r := range group.Resources {
			for _, sub := range r.Subresources {
				if sub.Options != "" {
					streams[subresource{group.As.Group, r.Plural, sub.Name}] = true
				}
			}
		}
	}
	return func(r *http.Request, info *request.RequestInfo) bool {
		return standard(r, info) || info.Verb == "get" && streams[subresource{info.APIGroup, info.Resource, info.Subresource}]
	}
}

// adaptStream documents a stream's options, and ends it at shutdown.
//
// kube-apiserver ends a proxied request at its own timeout, unless the subresource has one of a few names or the verb is watch.
// A stream with another name therefore gets a second route with the path prefix "watch", which sets that verb.
func (i installer) adaptStream(service *restful.WebService, route *restful.Route, name string, optionsKind schema.GroupVersionKind) error {
	options, err := i.scheme.New(optionsKind)
	if err != nil {
		return err
	}
	definition := i.config.OpenAPIV3Config.Definitions[openapiutil.GetCanonicalTypeName(options)].Schema
	parameters := slices.DeleteFunc(slices.Clone(route.ParameterDocs), func(p *restful.Parameter) bool { return p.Kind() == restful.QueryParameterKind })
	known := sets.New("timeout") // client-go adds it
	for parameter, field := range queryFields(options) {
		known.Insert(parameter)
		parameters = append(parameters, restful.QueryParameter(parameter, definition.Properties[parameter].Description).
			DataType(openAPIType(field.Type())).Required(slices.Contains(definition.Required, parameter)))
	}
	serve := i.serveStream(route.Function, known)
	route.ParameterDocs, route.Function = parameters, serve
	if slices.Contains(kubegroups.LongRunningSubresources(), name) {
		return nil
	}

	root := service.RootPath()
	if i.proxied {
		route.Function = func(r *restful.Request, w *restful.Response) {
			warning.AddWarning(r.Request.Context(), "", "kube-apiserver ends this stream at its request timeout; to keep it open, use "+
				path.Join(root, "watch", strings.TrimPrefix(r.Request.URL.EscapedPath(), root)))
			serve(r, w)
		}
	}
	watch := service.GET(path.Join("watch", strings.TrimPrefix(route.Path, root))).To(serve).
		Doc(route.Doc + ", without the request timeout of kube-apiserver. It requires the watch verb.").
		Operation(route.Operation + "WithoutTimeout").
		Produces(route.Produces...).Consumes(route.Consumes...).Writes(route.WriteSample)
	for _, parameter := range parameters {
		watch.Param(parameter)
	}
	for key, value := range route.Metadata {
		watch.Metadata(key, value)
	}
	service.Route(watch)
	return nil
}

func (i installer) serveStream(connect restful.RouteFunction, knownParameters sets.Set[string]) restful.RouteFunction {
	return func(r *restful.Request, w *restful.Response) {
		ctx, cancel := context.WithCancel(r.Request.Context())
		defer cancel()
		utilflowcontrol.WatchInitialized(ctx) // releases the seat that a request with the watch verb holds
		audit.AddAuditAnnotation(ctx, pinnaceaudit.StreamAnnotation, "true")
		for _, parameter := range slices.Sorted(maps.Keys(r.Request.URL.Query())) {
			if !knownParameters.Has(parameter) {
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
