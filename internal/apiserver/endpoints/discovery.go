// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/endpoints/discovery/aggregated"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/metrics"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/util/responsewriter"
	"k8s.io/kube-openapi/pkg/handler3"

	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

const openAPIV3Root = "/openapi/v3"

// discoveryHandler serves the paths that kube-aggregator handles in kube-apiserver: the group list, each group and the OpenAPI
// v3 index. Unlike the generic handlers, it treats every method as GET, sets apiVersion, omits server addresses and returns 404
// for an unlisted document. See pkg/apiserver/handler_apis.go and pkg/controllers/openapiv3/aggregator in
// k8s.io/kube-aggregator.
type discoveryHandler struct {
	next   http.Handler
	codecs runtime.NegotiatedSerializer
	groups metav1.APIGroupList
	// delegated holds the groups that can change at runtime.
	delegated *DelegatedGroups
	// apis serves /apis, including aggregated discovery.
	apis http.Handler
	// indexHandler serves /openapi/v3, and documentHandler serves the paths below it.
	indexHandler, documentHandler http.Handler
	// proxied is true in aggregated mode.
	proxied bool
	// cachedIndex is the most recently decoded OpenAPI v3 index.
	cachedIndex atomic.Pointer[documentList]
}

// documentList is an immutable OpenAPI v3 index and the JSON it was decoded from.
type documentList struct {
	*handler3.OpenAPIV3Discovery
	content []byte
}

// DiscoveryConfig configures WithDiscovery.
type DiscoveryConfig struct {
	Scheme *scheme.Scheme
	Served []scheme.Served
	// Delegated holds the groups of the server's delegate. It may be nil.
	Delegated *DelegatedGroups
	// Proxied is true if requests arrive through kube-aggregator.
	Proxied bool
}

// WithDiscovery serves /apis and /openapi/v3 as kube-aggregator does. Requests for aggregated discovery are passed to
// aggregatedHandler.
func WithDiscovery(next http.Handler, c DiscoveryConfig, aggregatedHandler http.Handler) http.Handler {
	h := &discoveryHandler{next: next, codecs: c.Scheme.Codecs, groups: metav1.APIGroupList{Groups: discoveryGroups(c.Served)}, proxied: c.Proxied}
	h.delegated = c.Delegated
	h.indexHandler, h.documentHandler = instrument("openapi/v3", h.serveDocuments), instrument("openapi/v3/", h.serveDocument)
	h.apis = aggregated.WrapAggregatedDiscoveryToHandler(http.HandlerFunc(h.serveGroups), aggregatedHandler, nil)
	return h
}

// instrument records request metrics with the same labels as kube-aggregator.
func instrument(subresource string, handler http.HandlerFunc) http.Handler {
	return metrics.InstrumentHandlerFunc(http.MethodGet, "", "", "", subresource, "", "", false, "", handler)
}

// discoveryGroups returns all groups except the core group, sorted by priority and then by name, as in aggregated discovery.
func discoveryGroups(served []scheme.Served) []metav1.APIGroup {
	var out []metav1.APIGroup
	for _, s := range served {
		if s.As.Group != "" {
			out = append(out, discoveryGroup(s))
		}
	}
	slices.SortFunc(out, func(a, b metav1.APIGroup) int {
		return cmp.Or(cmp.Compare(groupPriority(b.Name), groupPriority(a.Name)), cmp.Compare(a.Name, b.Name))
	})
	return out
}

// ServeHTTP implements http.Handler.
func (h *discoveryHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	path := r.URL.Path
	switch {
	case path == genericapiserver.APIGroupPrefix:
		h.apis.ServeHTTP(w, r)
	case path == genericapiserver.APIGroupPrefix+"/":
		h.serveGroups(w, r)
	case path == openAPIV3Root:
		h.indexHandler.ServeHTTP(w, r)
	case strings.HasPrefix(path, openAPIV3Root+"/"):
		h.documentHandler.ServeHTTP(w, r)
	case strings.HasPrefix(path, genericapiserver.APIGroupPrefix+"/"):
		h.serveGroup(w, r)
	default:
		h.next.ServeHTTP(w, r)
	}
}

func (h *discoveryHandler) serveGroups(w http.ResponseWriter, r *http.Request) {
	h.write(w, r, h.delegated.mergeInto(&h.groups))
}

// serveGroup serves /apis/<group>, with or without a trailing slash.
func (h *discoveryHandler) serveGroup(w http.ResponseWriter, r *http.Request) {
	name := strings.TrimSuffix(strings.TrimPrefix(r.URL.Path, genericapiserver.APIGroupPrefix+"/"), "/")
	if !strings.Contains(name, "/") {
		for _, group := range h.delegated.mergeInto(&h.groups).Groups {
			if group.Name == name {
				h.write(w, r, &group)
				return
			}
		}
	}
	h.next.ServeHTTP(w, r)
}

func (h *discoveryHandler) write(w http.ResponseWriter, r *http.Request, object runtime.Object) {
	responsewriters.WriteObjectNegotiated(h.codecs, negotiation.DefaultEndpointRestrictions, schema.GroupVersion{}, w, r, http.StatusOK, object, false)
}

func (h *discoveryHandler) serveDocuments(w http.ResponseWriter, r *http.Request) {
	documents, err := h.fetchIndex(r)
	if err != nil {
		responsewriters.InternalError(w, r, err)
		return
	}
	content, err := json.Marshal(documents)
	if err != nil {
		responsewriters.InternalError(w, r, err)
		return
	}
	http.ServeContent(w, r, openAPIV3Root, time.Now(), bytes.NewReader(content))
}

func (h *discoveryHandler) serveDocument(w http.ResponseWriter, r *http.Request) {
	documents, err := h.fetchIndex(r)
	if err != nil {
		responsewriters.InternalError(w, r, err)
		return
	}
	document, ok := documents.Paths[strings.TrimPrefix(r.URL.Path, openAPIV3Root+"/")]
	if !ok {
		w.WriteHeader(http.StatusNotFound)
		return
	}
	if h.proxied {
		r = withoutStaleHash(r, document.ServerRelativeURL)
	}
	h.next.ServeHTTP(w, r)
}

// withoutStaleHash removes the hash query parameter if it is outdated. Otherwise the OpenAPI handler would respond with a
// redirect, which kube-aggregator rejects.
func withoutStaleHash(r *http.Request, current string) *http.Request {
	const hash = "hash"
	query := r.URL.Query()
	if now, err := url.Parse(current); err != nil || query.Get(hash) == now.Query().Get(hash) {
		return r
	}
	query.Del(hash)
	out := r.Clone(r.Context())
	out.URL.RawQuery = query.Encode()
	return out
}

// fetchIndex gets the OpenAPI v3 index from h.next. The index can change at runtime.
func (h *discoveryHandler) fetchIndex(r *http.Request) (*handler3.OpenAPIV3Discovery, error) {
	list, err := http.NewRequestWithContext(r.Context(), http.MethodGet, openAPIV3Root, nil)
	if err != nil {
		return nil, err
	}
	response := responsewriter.NewInMemoryResponseWriter()
	h.next.ServeHTTP(response, list)
	if response.RespCode() != http.StatusOK {
		return nil, fmt.Errorf("fetching the OpenAPI v3 index: status %d", response.RespCode())
	}
	if last := h.cachedIndex.Load(); last != nil && bytes.Equal(last.content, response.Data()) {
		return last.OpenAPIV3Discovery, nil
	}
	var documents handler3.OpenAPIV3Discovery
	if err := json.Unmarshal(response.Data(), &documents); err != nil {
		return nil, fmt.Errorf("decoding the OpenAPI v3 index: %w", err)
	}
	h.cachedIndex.Store(&documentList{OpenAPIV3Discovery: &documents, content: response.Data()})
	return &documents, nil
}
