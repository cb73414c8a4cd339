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

// front answers what kube-aggregator, the first server in kube-apiserver, answers itself: the list of groups, a group,
// and the list of OpenAPI v3 documents. It differs from the library's handlers in form: any method is read as GET, lists
// have an apiVersion and no addresses, and a document that isn't listed is 404. The rules are those of
// k8s.io/kube-aggregator: pkg/apiserver/handler_apis.go and pkg/controllers/openapiv3/aggregator.
type front struct {
	next   http.Handler
	codecs runtime.NegotiatedSerializer
	groups metav1.APIGroupList
	// apis answers /apis, also with everything in one document for whoever asks for that.
	apis http.Handler
	// list answers /openapi/v3, and document what is below it. Both count their requests.
	list, document http.Handler
	// proxied tells that an aggregator is in between.
	proxied bool
	// decoded is the list of OpenAPI documents as it was last.
	decoded atomic.Pointer[documentList]
}

// documentList is a list of OpenAPI documents, which nobody changes, and the content that it was decoded from.
type documentList struct {
	*handler3.OpenAPIV3Discovery
	content []byte
}

// DiscoveryConfig configures WithDiscovery.
type DiscoveryConfig struct {
	Scheme *scheme.Scheme
	Served []scheme.Served
	// Proxied is true if requests arrive through kube-aggregator.
	Proxied bool
}

// WithDiscovery serves /apis and /openapi/v3 as kube-aggregator does. all serves the aggregated discovery document.
func WithDiscovery(next http.Handler, c DiscoveryConfig, all http.Handler) http.Handler {
	f := &front{next: next, codecs: c.Scheme.Codecs, groups: metav1.APIGroupList{Groups: discovered(c.Served)}, proxied: c.Proxied}
	f.list, f.document = countedAs("openapi/v3", f.serveDocuments), countedAs("openapi/v3/", f.serveDocument)
	f.apis = aggregated.WrapAggregatedDiscoveryToHandler(http.HandlerFunc(f.serveGroups), all, nil)
	return f
}

// countedAs counts requests as kube-aggregator does.
func countedAs(subresource string, handler http.HandlerFunc) http.Handler {
	return metrics.InstrumentHandlerFunc(http.MethodGet, "", "", "", subresource, "", "", false, "", handler)
}

// discovered are the groups that are served under a name, in the order of groupPriority and then by name, as in the document of all.
func discovered(served []scheme.Served) []metav1.APIGroup {
	var out []metav1.APIGroup
	for _, s := range served {
		if s.As.Group != "" {
			out = append(out, discoveryGroup(s.As))
		}
	}
	slices.SortFunc(out, func(a, b metav1.APIGroup) int {
		return cmp.Or(cmp.Compare(groupPriority(b.Name), groupPriority(a.Name)), cmp.Compare(a.Name, b.Name))
	})
	return out
}

// ServeHTTP implements http.Handler.
func (f *front) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	path := r.URL.Path
	switch {
	case path == genericapiserver.APIGroupPrefix:
		f.apis.ServeHTTP(w, r)
	case path == genericapiserver.APIGroupPrefix+"/":
		f.serveGroups(w, r)
	case path == openAPIV3Root:
		f.list.ServeHTTP(w, r)
	case strings.HasPrefix(path, openAPIV3Root+"/"):
		f.document.ServeHTTP(w, r)
	case strings.HasPrefix(path, genericapiserver.APIGroupPrefix+"/"):
		f.serveGroup(w, r)
	default:
		f.next.ServeHTTP(w, r)
	}
}

func (f *front) serveGroups(w http.ResponseWriter, r *http.Request) {
	f.write(w, r, f.groups.DeepCopy())
}

// serveGroup answers /apis/<group>, with a slash at the end or without.
func (f *front) serveGroup(w http.ResponseWriter, r *http.Request) {
	name := strings.TrimSuffix(strings.TrimPrefix(r.URL.Path, genericapiserver.APIGroupPrefix+"/"), "/")
	for i := range f.groups.Groups {
		if f.groups.Groups[i].Name == name {
			f.write(w, r, f.groups.Groups[i].DeepCopy())
			return
		}
	}
	f.next.ServeHTTP(w, r)
}

func (f *front) write(w http.ResponseWriter, r *http.Request, object runtime.Object) {
	responsewriters.WriteObjectNegotiated(f.codecs, negotiation.DefaultEndpointRestrictions, schema.GroupVersion{}, w, r, http.StatusOK, object, false)
}

func (f *front) serveDocuments(w http.ResponseWriter, r *http.Request) {
	documents, err := f.documents(r)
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

func (f *front) serveDocument(w http.ResponseWriter, r *http.Request) {
	documents, err := f.documents(r)
	if err != nil {
		responsewriters.InternalError(w, r, err)
		return
	}
	document, ok := documents.Paths[strings.TrimPrefix(r.URL.Path, openAPIV3Root+"/")]
	if !ok {
		w.WriteHeader(http.StatusNotFound)
		return
	}
	if f.proxied {
		r = withoutOldHash(r, document.ServerRelativeURL)
	}
	f.next.ServeHTTP(w, r)
}

// withoutOldHash asks for a document as it is now, where the request has the hash of an older one: the library would redirect to the
// new address, which an aggregator permits no server behind it.
func withoutOldHash(r *http.Request, current string) *http.Request {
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

// documents asks the library's handler for its list, which hardly ever changes but may.
func (f *front) documents(r *http.Request) (*handler3.OpenAPIV3Discovery, error) {
	list, err := http.NewRequestWithContext(r.Context(), http.MethodGet, openAPIV3Root, nil)
	if err != nil {
		return nil, err
	}
	answer := responsewriter.NewInMemoryResponseWriter()
	f.next.ServeHTTP(answer, list)
	if answer.RespCode() != http.StatusOK {
		return nil, fmt.Errorf("the list of OpenAPI documents has status %d", answer.RespCode())
	}
	if last := f.decoded.Load(); last != nil && bytes.Equal(last.content, answer.Data()) {
		return last.OpenAPIV3Discovery, nil
	}
	var documents handler3.OpenAPIV3Discovery
	if err := json.Unmarshal(answer.Data(), &documents); err != nil {
		return nil, fmt.Errorf("the list of OpenAPI documents: %w", err)
	}
	f.decoded.Store(&documentList{OpenAPIV3Discovery: &documents, content: answer.Data()})
	return &documents, nil
}
