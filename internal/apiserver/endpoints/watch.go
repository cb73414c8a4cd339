// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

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

	"github.com/pinnace-io/pinnace/internal/apiserver/listcache"
	"github.com/pinnace-io/pinnace/internal/apiserver/sharedwatch"
	pinnacestorage "github.com/pinnace-io/pinnace/internal/apiserver/storage"
	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

// This file connects watch requests to shared watches and to the list cache. The routes of k8s.io/apiserver offer no
// place for that, so there are additional ones, which call the same upstream handler.

// WatchRoutes holds the watch handlers by resource. It must not be modified once the server is serving.
type WatchRoutes map[schema.GroupVersionResource]route

// NewWatchRoutes returns an empty route table.
func NewWatchRoutes() WatchRoutes { return WatchRoutes{} }

type route struct {
	// root is the URL path prefix of the API group version.
	root string
	// These handlers serve cluster-wide watches and watches in one namespace. The second is nil for a cluster-scoped resource.
	all, namespaced http.Handler
}

// WithWatchRoutes serves ordinary watch requests from the route table. It passes all other requests to nextHandler, including any
// watch that the upstream router might reject.
func WithWatchRoutes(nextHandler http.Handler, routes WatchRoutes) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if handler := routes.find(r); handler != nil {
			handler.ServeHTTP(w, r)
			return
		}
		nextHandler.ServeHTTP(w, r)
	})
}

func (routes WatchRoutes) find(r *http.Request) http.Handler {
	info, ok := request.RequestInfoFrom(r.Context())
	if !ok || info.Verb != "watch" || r.Method != http.MethodGet || !acceptsKnownType(r.Header.Get("Accept")) || r.URL.Query().Has(pinnacestorage.ShardSelectorParameter) {
		return nil
	}
	resource, ok := routes[schema.GroupVersionResource{Group: info.APIGroup, Version: info.APIVersion, Resource: info.Resource}]
	switch {
	case !ok:
	case r.URL.Path == path.Join(resource.root, info.Resource):
		return resource.all
	case resource.namespaced != nil && r.URL.Path == path.Join(resource.root, "namespaces", info.Namespace, info.Resource):
		return resource.namespaced
	}
	return nil
}

// acceptsKnownType reports whether an Accept header is empty or lists a media type that the k8s.io/apiserver router allows.
func acceptsKnownType(accept string) bool {
	for one := range strings.SplitSeq(accept, ",") {
		switch mediaType, _, _ := strings.Cut(one, ";"); strings.TrimSpace(mediaType) {
		case "*/*", runtime.ContentTypeJSON, runtime.ContentTypeProtobuf:
			return true
		}
	}
	return accept == ""
}

// Add registers the watch handlers of a resource, if its storage supports watches. If shareWatches is true, equivalent requests
// use one storage watch. Apart from the codecs, the RequestScope built here must match the one in
// k8s.io/apiserver/pkg/endpoints/installer.go.
func (routes WatchRoutes) Add(group *genericapi.APIGroupVersion, resource string, storage rest.Storage, cached listcache.Codecs, shareWatches bool) error {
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
	codecs := cached.Watches(func(encode func()) { encode() })
	formats := map[string]*sharedwatch.Format{}
	for _, info := range codecs.SupportedMediaTypes() {
		if shareWatches && (info.MediaType == runtime.ContentTypeJSON || info.MediaType == runtime.ContentTypeProtobuf) {
			formats[info.MediaType] = sharedwatch.NewFormat(codecs, info, group.GroupVersion)
		}
	}
	handler := func(scope string) http.Handler {
		requestScope := &handlers.RequestScope{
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
		list := handlers.ListResource(lister, sharedwatch.Watcher(watcher), requestScope, false, group.MinRequestTimeout)
		return instrumentWatch(gvr, scope, func(w http.ResponseWriter, r *http.Request) (written int) {
			shared := sharedwatch.NewRequest(gvr)
			defer shared.Close()
			if activatesListCache(r) {
				codecs.Begin(storage.New())
			}
			// With the APIServingWithRoutine feature gate, list would otherwise return before it has written the headers.
			ctx := routine.WithTask(r.Context(), nil)
			list(w, r.WithContext(shared.With(ctx, formats[sharedMediaType(r, requestScope)])))
			return shared.Serve(w, r)
		})
	}
	served := route{root: path.Join(group.Root, gvr.Group, gvr.Version), all: handler("cluster")}
	if scoper.NamespaceScoped() {
		served.namespaced = handler("namespace")
	}
	routes[gvr] = served
	return nil
}

// instrumentWatch records request metrics like metrics.InstrumentHandlerFunc. The handler may bypass the ResponseWriter that counts
// response bytes, so it must return the number of bytes that it wrote that way.
func instrumentWatch(gvr schema.GroupVersionResource, scope string, handler func(http.ResponseWriter, *http.Request) int) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		received, ok := request.ReceivedTimestampFrom(r.Context())
		if !ok {
			received = time.Now()
		}
		counted := &metrics.ResponseWriterDelegator{ResponseWriter: w}
		written := handler(responsewriter.WrapForHTTP1Or2(counted), r)
		metrics.MonitorRequest(r, "LIST", gvr.Group, gvr.Version, gvr.Resource, "", scope, metrics.APIServerComponent, false, "",
			counted.Status(), counted.ContentLength()+written, time.Since(received))
	})
}

// sharedMediaType returns the media type of a watch that can be shared between clients. It returns "" for a watch that converts
// objects or uses a WebSocket, because those cannot be shared.
func sharedMediaType(r *http.Request, requestScope *handlers.RequestScope) string {
	requested, _, err := negotiation.NegotiateOutputMediaType(r, requestScope.Serializer, requestScope)
	if err != nil || requested.Convert != nil || r.Header.Get("Upgrade") != "" {
		return ""
	}
	info, err := negotiation.NegotiateOutputMediaTypeStream(r, requestScope.Serializer, requestScope)
	if err != nil {
		return "" // the upstream handler reports the error
	}
	return info.MediaType
}

// activatesListCache reports whether a watch counts as a list. The server's own informers do not, because they list once.
func activatesListCache(r *http.Request) bool {
	return sendsInitialEvents(r.URL.Query()) && !requestctx.HasServerUser(r.Context())
}

func sendsInitialEvents(query url.Values) bool {
	if !query.Has("sendInitialEvents") {
		version := query.Get("resourceVersion")
		return version == "" || version == "0"
	}
	value := query.Get("sendInitialEvents")
	return value != "0" && !strings.EqualFold(value, "false")
}
