// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package watchhandler serves watch requests with smaller goroutine stacks than the routes of k8s.io/apiserver need.
package watchhandler

import (
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/endpoints/handlers"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"
	"k8s.io/apiserver/pkg/endpoints/metrics"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/endpoints/responsewriter"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/apiserver/pkg/server/routine"

	pinnacestorage "github.com/pinnace-io/pinnace/internal/storage"
	"github.com/pinnace-io/pinnace/pkg/server/listcache"
	"github.com/pinnace-io/pinnace/pkg/server/sharedwatch"
)

// Routes serve most requests to watch. One that waits holds little but the stack of its goroutine, and that has 32 KiB when the library has
// found the route, read the options and begun to watch. Here this is done on another goroutine, which ends, and 16 KiB are enough. Its own way to that (the gate APIServingWithRoutine) tells audit and metrics that a watch is over when it begins.
type Routes map[schema.GroupVersionResource]watchable

// NewRoutes returns an empty route table.
func NewRoutes() Routes { return Routes{} }

// watchable are the handlers of a resource.
type watchable struct {
	// root is the path of the group and version.
	root string
	// namespaced is nil for a resource without namespaces.
	all, namespaced http.Handler
}

// WithRoutes leaves to next what isn't served from here, and requests with mistakes that the library answers before it looks at the watch.
func WithRoutes(next http.Handler, served Routes) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if handler := served.find(r); handler != nil {
			handler.ServeHTTP(w, r)
			return
		}
		next.ServeHTTP(w, r)
	})
}

func (s Routes) find(r *http.Request) http.Handler {
	info, ok := request.RequestInfoFrom(r.Context())
	if !ok || info.Verb != "watch" || r.Method != http.MethodGet || !produced(r.Header.Get("Accept")) || r.URL.Query().Has(pinnacestorage.ShardSelectorParameter) {
		return nil
	}
	resource, ok := s[schema.GroupVersionResource{Group: info.APIGroup, Version: info.APIVersion, Resource: info.Resource}]
	switch {
	case !ok:
	case r.URL.Path == path.Join(resource.root, info.Resource):
		return resource.all
	case resource.namespaced != nil && r.URL.Path == path.Join(resource.root, "namespaces", info.Namespace, info.Resource):
		return resource.namespaced
	}
	return nil
}

// produced tells whether routes surely take an Accept header.
func produced(accept string) bool {
	for one := range strings.SplitSeq(accept, ",") {
		switch mediaType, _, _ := strings.Cut(one, ";"); strings.TrimSpace(mediaType) {
		case "*/*", runtime.ContentTypeJSON, runtime.ContentTypeProtobuf:
			return true
		}
	}
	return accept == ""
}

// Add has a resource served from here as it's installed in its group, but for the codecs.
func (s Routes) Add(group *genericapi.APIGroupVersion, resource string, storage rest.Storage, codecs listcache.WatchCodecs) error {
	lister, lists := storage.(rest.Lister)
	watcher, isWatched := storage.(rest.Watcher)
	scoper, scoped := storage.(rest.Scoper)
	if !lists || !isWatched || !scoped {
		return nil
	}
	kind, err := genericapi.GetResourceKind(group.GroupVersion, storage, group.Typer)
	if err != nil {
		return err
	}
	acceptor, _ := storage.(rest.GroupVersionAcceptor)
	gvr := group.GroupVersion.WithResource(resource)
	formats := map[string]*sharedwatch.Format{}
	for _, info := range codecs.SupportedMediaTypes() {
		if info.MediaType == runtime.ContentTypeJSON || info.MediaType == runtime.ContentTypeProtobuf {
			formats[info.MediaType] = sharedwatch.NewFormat(codecs, info, group.GroupVersion)
		}
	}
	handler := func(scope string) http.Handler {
		of := &handlers.RequestScope{
			Namer:                       handlers.ContextBasedNaming{Namer: group.Namer, ClusterScoped: !scoper.NamespaceScoped()},
			Serializer:                  codecs,
			ParameterCodec:              group.ParameterCodec,
			Creater:                     group.Creater,
			Convertor:                   group.Convertor,
			Defaulter:                   group.Defaulter,
			Typer:                       group.Typer,
			UnsafeConvertor:             group.UnsafeConvertor,
			Authorizer:                  group.Authorizer,
			EquivalentResourceMapper:    group.EquivalentResourceRegistry,
			TableConvertor:              lister,
			AcceptsGroupVersionDelegate: acceptor,
			Resource:                    gvr,
			Kind:                        kind,
			HubGroupVersion:             schema.GroupVersion{Group: kind.Group, Version: runtime.APIVersionInternal},
			MetaGroupVersion:            metav1.SchemeGroupVersion,
			MaxRequestBodyBytes:         group.MaxRequestBodyBytes,
		}
		list := handlers.ListResource(lister, sharedwatch.Watcher(watcher), of, false, group.MinRequestTimeout)
		return monitored(gvr, scope, func(w http.ResponseWriter, r *http.Request) (written int) {
			shared := sharedwatch.NewRequest(gvr)
			defer shared.Close()
			prepared(func(w http.ResponseWriter, r *http.Request) {
				if beginsWithAll(r.URL.Query()) {
					codecs.Begin(storage.New())
				}
				list(w, r.WithContext(shared.With(r.Context(), formats[streamedAs(r, of)])))
			})(w, r)
			return shared.Serve(w, r)
		})
	}
	served := watchable{root: path.Join(group.Root, gvr.Group, gvr.Version), all: handler("cluster")}
	if scoper.NamespaceScoped() {
		served.namespaced = handler("namespace")
	}
	s[gvr] = served
	return nil
}

// monitored is metrics.InstrumentHandlerFunc for a handler that returns how many bytes it has written past the writer that counts them.
func monitored(of schema.GroupVersionResource, scope string, handler func(http.ResponseWriter, *http.Request) int) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		received, ok := request.ReceivedTimestampFrom(r.Context())
		if !ok {
			received = time.Now()
		}
		counted := &metrics.ResponseWriterDelegator{ResponseWriter: w}
		written := handler(responsewriter.WrapForHTTP1Or2(counted), r)
		metrics.MonitorRequest(r, "LIST", of.Group, of.Version, of.Resource, "", scope, metrics.APIServerComponent, false, "",
			counted.Status(), counted.ContentLength()+written, time.Since(received))
	})
}

// streamedAs returns the media type of a watch's events, or nothing if they aren't the objects as they are, or go over a websocket.
func streamedAs(r *http.Request, of *handlers.RequestScope) string {
	asked, _, err := negotiation.NegotiateOutputMediaType(r, of.Serializer, of)
	if err != nil || asked.Convert != nil || r.Header.Get("Upgrade") != "" {
		return ""
	}
	info, err := negotiation.NegotiateOutputMediaTypeStream(r, of.Serializer, of)
	if err != nil {
		return "" // the library will say so
	}
	return info.MediaType
}

// beginsWithAll tells whether a watch shows what there is before what happens. Informers list like that.
func beginsWithAll(query url.Values) bool {
	if !query.Has("sendInitialEvents") {
		version := query.Get("resourceVersion")
		return version == "" || version == "0"
	}
	value := query.Get("sendInitialEvents")
	return value != "0" && !strings.EqualFold(value, "false")
}

// prepared runs a handler of the library on a goroutine of its own, and then, on that of the request, what the handler has left to be done.
func prepared(handler http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var left routine.Task
		elsewhere(func() { handler(w, r.WithContext(routine.WithTask(r.Context(), &left))) }, func(task func()) { go task() })
		if left.Func != nil {
			left.Func()
		}
	}
}
