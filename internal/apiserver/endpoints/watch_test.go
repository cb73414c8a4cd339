// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestRouting(t *testing.T) {
	response := func(by string) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, by) })
	}
	served := WatchRoutes{
		{Group: "apps", Version: "v1", Resource: "daemonsets"}:                                {root: "/apis/apps/v1", all: response("all"), namespaced: response("namespace")},
		{Group: "certificates.k8s.io", Version: "v1", Resource: "certificatesigningrequests"}: {root: "/apis/certificates.k8s.io/v1", all: response("all")},
		schema.GroupVersionResource{Version: "v1", Resource: "namespaces"}:                    {root: "/api/v1", all: response("all")},
	}
	handler := WithWatchRoutes(response("upstream"), served)
	resolver := &request.RequestInfoFactory{APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api")}
	for name, test := range map[string]struct {
		method, url, accept string
		want                string
	}{
		"of all namespaces":      {url: "/apis/apps/v1/daemonsets?watch=true", want: "all"},
		"of one":                 {url: "/apis/apps/v1/namespaces/x/daemonsets?watch=1", want: "namespace"},
		"of one object":          {url: "/apis/apps/v1/namespaces/x/daemonsets?watch=1&fieldSelector=metadata.name%3Dy", want: "namespace"},
		"without namespaces":     {url: "/apis/certificates.k8s.io/v1/certificatesigningrequests?watch=true", want: "all"},
		"of namespaces":          {url: "/api/v1/namespaces?watch=true", want: "all"},
		"in protobuf":            {url: "/api/v1/namespaces?watch=true", accept: "application/vnd.kubernetes.protobuf;stream=watch", want: "all"},
		"as a table":             {url: "/api/v1/namespaces?watch=true", accept: "application/json;as=Table;v=v1;g=meta.k8s.io", want: "all"},
		"unsupported media type": {url: "/api/v1/namespaces?watch=true", accept: "text/html", want: "upstream"},
		"with a shard selector, which may be malformed": {url: "/api/v1/namespaces?watch=true&shardSelector=x", want: "upstream"},
		"by an old path":            {url: "/apis/apps/v1/watch/daemonsets", want: "upstream"},
		"trailing slash":            {url: "/apis/apps/v1/daemonsets/?watch=true", want: "upstream"},
		"a list":                    {url: "/apis/apps/v1/daemonsets", want: "upstream"},
		"an object":                 {url: "/apis/apps/v1/namespaces/x/daemonsets/y", want: "upstream"},
		"an object that is watched": {url: "/apis/apps/v1/namespaces/x/daemonsets/y?watch=true", want: "upstream"},
		"another resource":          {url: "/apis/apps/v1/deployments?watch=true", want: "upstream"},
		"another method":            {method: http.MethodPost, url: "/apis/apps/v1/daemonsets?watch=true", want: "upstream"},
		"cluster-scoped resource in a namespace": {
			url: "/apis/certificates.k8s.io/v1/namespaces/x/certificatesigningrequests?watch=true", want: "upstream"},
	} {
		t.Run(name, func(t *testing.T) {
			r := httptest.NewRequestWithContext(t.Context(), test.method, test.url, nil)
			r.Header.Set("Accept", test.accept)
			info, err := resolver.NewRequestInfo(r)
			require.NoError(t, err)
			w := httptest.NewRecorder()
			handler.ServeHTTP(w, r.WithContext(request.WithRequestInfo(r.Context(), info)))
			if got := w.Body.String(); got != test.want {
				t.Errorf("served by %s, want %s", got, test.want)
			}
		})
	}
}

func TestSendsInitialEvents(t *testing.T) {
	for name, test := range map[string]struct {
		query string
		want  bool
	}{
		"an informer":              {"sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true", true},
		"an informer that relists": {"sendInitialEvents=true&resourceVersionMatch=NotOlderThan&resourceVersion=7", true},
		"by default":               {"", true},
		"resourceVersion 0":        {"resourceVersion=0", true},
		"after a list":             {"resourceVersion=7", false},
		"explicitly off":           {"sendInitialEvents=false&resourceVersionMatch=NotOlderThan", false},
		"explicitly off with 0":    {"sendInitialEvents=0", false},
	} {
		t.Run(name, func(t *testing.T) {
			query, err := url.ParseQuery(test.query)
			require.NoError(t, err)
			if got := sendsInitialEvents(query); got != test.want {
				t.Errorf("got %v, want %v", got, test.want)
			}
		})
	}
}

func TestOnlyClientsActivateListCache(t *testing.T) {
	client := &user.DefaultInfo{Name: "admin", Groups: []string{user.SystemPrivilegedGroup}}
	for name, test := range map[string]struct {
		user  user.Info
		query string
		want  bool
	}{
		"a client's informer":   {client, "sendInitialEvents=true", true},
		"a client that resumes": {client, "resourceVersion=7", false},
		"the server's informer": {requestctx.ServerUser(), "sendInitialEvents=true", false},
	} {
		r := httptest.NewRequestWithContext(request.WithUser(t.Context(), test.user), http.MethodGet, "/?"+test.query, nil)
		if got := activatesListCache(r); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}
