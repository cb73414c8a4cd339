// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package watchhandler

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/server/routine"
)

func TestWatchesThatAreServedHere(t *testing.T) {
	answer := func(by string) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, by) })
	}
	served := Routes{
		{Group: "apps", Version: "v1", Resource: "daemonsets"}:                                {root: "/apis/apps/v1", all: answer("all"), namespaced: answer("namespace")},
		{Group: "certificates.k8s.io", Version: "v1", Resource: "certificatesigningrequests"}: {root: "/apis/certificates.k8s.io/v1", all: answer("all")},
		schema.GroupVersionResource{Version: "v1", Resource: "namespaces"}:                    {root: "/api/v1", all: answer("all")},
	}
	handler := WithRoutes(answer("library"), served)
	resolver := &request.RequestInfoFactory{APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api")}
	for name, test := range map[string]struct {
		method, url, accept string
		want                string
	}{
		"of all namespaces":                {url: "/apis/apps/v1/daemonsets?watch=true", want: "all"},
		"of one":                           {url: "/apis/apps/v1/namespaces/x/daemonsets?watch=1", want: "namespace"},
		"of one object":                    {url: "/apis/apps/v1/namespaces/x/daemonsets?watch=1&fieldSelector=metadata.name%3Dy", want: "namespace"},
		"without namespaces":               {url: "/apis/certificates.k8s.io/v1/certificatesigningrequests?watch=true", want: "all"},
		"of namespaces":                    {url: "/api/v1/namespaces?watch=true", want: "all"},
		"in protobuf":                      {url: "/api/v1/namespaces?watch=true", accept: "application/vnd.kubernetes.protobuf;stream=watch", want: "all"},
		"as a table":                       {url: "/api/v1/namespaces?watch=true", accept: "application/json;as=Table;v=v1;g=meta.k8s.io", want: "all"},
		"in a form that routes may refuse": {url: "/api/v1/namespaces?watch=true", accept: "text/html", want: "library"},
		"with a shard selector, which may be malformed": {url: "/api/v1/namespaces?watch=true&shardSelector=x", want: "library"},
		"by an old path":                  {url: "/apis/apps/v1/watch/daemonsets", want: "library"},
		"by a path with a slash too many": {url: "/apis/apps/v1/daemonsets/?watch=true", want: "library"},
		"a list":                          {url: "/apis/apps/v1/daemonsets", want: "library"},
		"an object":                       {url: "/apis/apps/v1/namespaces/x/daemonsets/y", want: "library"},
		"an object that is watched":       {url: "/apis/apps/v1/namespaces/x/daemonsets/y?watch=true", want: "library"},
		"another resource":                {url: "/apis/apps/v1/deployments?watch=true", want: "library"},
		"another method":                  {method: http.MethodPost, url: "/apis/apps/v1/daemonsets?watch=true", want: "library"},
		"a namespace where there are none": {
			url: "/apis/certificates.k8s.io/v1/namespaces/x/certificatesigningrequests?watch=true", want: "library"},
	} {
		t.Run(name, func(t *testing.T) {
			r := httptest.NewRequestWithContext(t.Context(), test.method, test.url, nil)
			r.Header.Set("Accept", test.accept)
			info, err := resolver.NewRequestInfo(r)
			if err != nil {
				t.Fatal(err)
			}
			w := httptest.NewRecorder()
			handler.ServeHTTP(w, r.WithContext(request.WithRequestInfo(r.Context(), info)))
			if got := w.Body.String(); got != test.want {
				t.Errorf("served by %s, want %s", got, test.want)
			}
		})
	}
}

func TestWatchesThatBeginWithAll(t *testing.T) {
	for name, test := range map[string]struct {
		query string
		want  bool
	}{
		"an informer":                 {"sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true", true},
		"one that has seen something": {"sendInitialEvents=true&resourceVersionMatch=NotOlderThan&resourceVersion=7", true},
		"by default":                  {"", true},
		"from any state":              {"resourceVersion=0", true},
		"after a list":                {"resourceVersion=7", false},
		"from now on":                 {"sendInitialEvents=false&resourceVersionMatch=NotOlderThan", false},
		"from now on, in another way": {"sendInitialEvents=0", false},
	} {
		t.Run(name, func(t *testing.T) {
			query, err := url.ParseQuery(test.query)
			if err != nil {
				t.Fatal(err)
			}
			if got := beginsWithAll(query); got != test.want {
				t.Errorf("got %v, want %v", got, test.want)
			}
		})
	}
}

func TestAPreparedHandler(t *testing.T) {
	serve := func(handler http.HandlerFunc) (answer string, panicked any) {
		defer func() { panicked = recover() }()
		w := httptest.NewRecorder()
		prepared(handler)(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil))
		return w.Body.String(), nil
	}
	t.Run("what it leaves to be done is done", func(t *testing.T) {
		answer, _ := serve(func(w http.ResponseWriter, r *http.Request) {
			_, _ = fmt.Fprint(w, "first, ")
			routine.TaskFrom(r.Context()).Func = func() { _, _ = fmt.Fprint(w, "then") }
		})
		if want := "first, then"; answer != want {
			t.Errorf("got %q, want %q", answer, want)
		}
	})
	t.Run("an error is all there is", func(t *testing.T) {
		if answer, _ := serve(func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "no", http.StatusGone) }); answer != "no\n" {
			t.Errorf("got %q", answer)
		}
	})
	t.Run("a panic is one of the request", func(t *testing.T) {
		_, panicked := serve(func(http.ResponseWriter, *http.Request) { panic("gone") })
		if text := fmt.Sprint(panicked); !strings.HasPrefix(text, "gone\n") || !strings.Contains(text, "watch_test.go") {
			t.Errorf("got %v, want what it was and where it came from", panicked)
		}
	})
	t.Run("an answer that is broken off stays one", func(t *testing.T) {
		_, panicked := serve(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
		if panicked != http.ErrAbortHandler { //nolint:errorlint // the server compares it like this, too
			t.Errorf("got %v", panicked)
		}
	})
}
