// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package endpoints

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/kube-openapi/pkg/handler3"

	"github.com/pinnace-io/pinnace/internal/builtingroups"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/apis/resource"
	"github.com/pinnace-io/pinnace/pkg/apis/scheme"
)

func TestDiscovery(t *testing.T) {
	t.Parallel()
	const (
		apps      = `{"kind":"APIGroup","apiVersion":"v1","name":"apps","versions":[{"groupVersion":"apps/v1","version":"v1"}],"preferredVersion":{"groupVersion":"apps/v1","version":"v1"}}`
		documents = `{"paths":{"apis/apps/v1":{"serverRelativeURL":"/openapi/v3/apis/apps/v1?hash=1"}}}`
		all       = "all in one"
		delegate  = "delegate"
	)
	var names []string
	for _, group := range discoveryGroups(native()) {
		names = append(names, strings.NewReplacer("X", group.Name, "v1", group.PreferredVersion.Version).Replace(
			`{"name":"X","versions":[{"groupVersion":"X/v1","version":"v1"}],"preferredVersion":{"groupVersion":"X/v1","version":"v1"}}`))
	}
	groups := `{"kind":"APIGroupList","apiVersion":"v1","groups":[` + strings.Join(names, ",") + "]}"
	tests := map[string]struct {
		method, path, accept string
		code                 int
		want                 string
	}{
		"the groups":                           {path: "/apis", code: http.StatusOK, want: groups},
		"the groups by any method":             {method: http.MethodPost, path: "/apis", code: http.StatusOK, want: groups},
		"aggregated discovery":                 {path: "/apis", accept: "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList", code: http.StatusOK, want: all},
		"the groups with a slash":              {path: "/apis/", code: http.StatusOK, want: groups},
		"aggregated discovery with a slash":    {path: "/apis/", accept: "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList", code: http.StatusNotAcceptable},
		"a group":                              {path: "/apis/apps", code: http.StatusOK, want: apps},
		"a group with a slash":                 {path: "/apis/apps/", code: http.StatusOK, want: apps},
		"a group by any method":                {method: http.MethodDelete, path: "/apis/apps", code: http.StatusOK, want: apps},
		"a group that isn't served":            {path: "/apis/frob", code: http.StatusTeapot, want: delegate},
		"a version":                            {path: "/apis/apps/v1", code: http.StatusTeapot, want: delegate},
		"the core group":                       {path: "/api", code: http.StatusTeapot, want: delegate},
		"the OpenAPI documents":                {path: "/openapi/v3", code: http.StatusOK, want: documents},
		"an OpenAPI document":                  {path: "/openapi/v3/apis/apps/v1", code: http.StatusTeapot, want: delegate},
		"an OpenAPI document that isn't there": {path: "/openapi/v3/apis/apps/v2", code: http.StatusNotFound},
		"an OpenAPI document without a name":   {path: "/openapi/v3/", code: http.StatusNotFound},
		"OpenAPI v2":                           {path: "/openapi/v2", code: http.StatusTeapot, want: delegate},
	}
	s, err := scheme.New(native(), scheme.Options{})
	require.NoError(t, err)
	handler := WithDiscovery(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == openAPIV3Root {
			_, _ = w.Write([]byte(documents))
			return
		}
		w.WriteHeader(http.StatusTeapot)
		_, _ = w.Write([]byte(delegate))
	}), DiscoveryConfig{Scheme: s, Served: native()}, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write([]byte(all))
	}))
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			method := test.method
			if method == "" {
				method = http.MethodGet
			}
			r := httptest.NewRequestWithContext(t.Context(), method, test.path, nil)
			r.Header.Set("Accept", test.accept)
			w := httptest.NewRecorder()
			handler.ServeHTTP(w, r)
			if w.Code != test.code {
				t.Errorf("status is %d, want %d", w.Code, test.code)
			}
			if test.code == http.StatusNotAcceptable {
				return
			}
			if diff := cmp.Diff(test.want, strings.TrimSuffix(w.Body.String(), "\n")); diff != "" {
				t.Errorf("body (-want +got):\n%s", diff)
			}
		})
	}
}

// Every OpenAPI v3 request must fail if the /openapi/v3 index cannot be read.
func TestOpenAPIIndexErrors(t *testing.T) {
	t.Parallel()
	s, err := scheme.New(native(), scheme.Options{})
	require.NoError(t, err)
	for name, response := range map[string]http.HandlerFunc{
		"error status": func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) },
		"invalid JSON": func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("<")) },
	} {
		for _, path := range []string{openAPIV3Root, openAPIV3Root + "/apis/apps/v1"} {
			t.Run(name+", "+path, func(t *testing.T) {
				t.Parallel()
				w := httptest.NewRecorder()
				WithDiscovery(response, DiscoveryConfig{Scheme: s}, nil).ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil))
				if w.Code != http.StatusInternalServerError {
					t.Errorf("status is %d, want 500", w.Code)
				}
			})
		}
	}
}

func TestOpenAPIIndexIsCached(t *testing.T) {
	t.Parallel()
	list := `{"paths":{"apis/apps/v1":{"serverRelativeURL":"/openapi/v3/apis/apps/v1?hash=1"}}}`
	h := &discoveryHandler{next: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(list)) })}
	fetch := func() *handler3.OpenAPIV3Discovery {
		documents, err := h.fetchIndex(httptest.NewRequestWithContext(t.Context(), http.MethodGet, openAPIV3Root, nil))
		require.NoError(t, err)
		return documents
	}
	first := fetch()
	if again := fetch(); again != first {
		t.Error("the unchanged index was decoded again, want the cached index")
	}
	list = `{"paths":{"apis/apps/v1":{"serverRelativeURL":"/openapi/v3/apis/apps/v1?hash=2"}}}`
	if got, want := fetch().Paths["apis/apps/v1"].ServerRelativeURL, "/openapi/v3/apis/apps/v1?hash=2"; got != want {
		t.Errorf("URL after the index changed = %s, want %s", got, want)
	}
}

// native returns all built-in groups under their native names.
func native() []scheme.Served {
	var groups []resource.Group
	for _, group := range builtingroups.Standalone() {
		groups = append(groups, group.Group)
	}
	return scheme.Native(groups)
}
