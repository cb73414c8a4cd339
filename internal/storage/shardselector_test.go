// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/emicklei/go-restful/v3"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/storage"

	"github.com/pinnace-io/pinnace/pkg/server/options"
)

// everything is a storage that finds what it is asked for.
type everything struct{ storage.Interface }

func (everything) GetList(context.Context, string, storage.ListOptions, runtime.Object) error {
	return nil
}

func (everything) Watch(context.Context, string, storage.ListOptions) (watch.Interface, error) {
	return watch.NewEmptyWatch(), nil
}

// route is what a route saw of a request.
type route struct {
	query       string
	list, watch error
}

// routed is a container behind the filter, with one route for each action, at its name. What a route sees is written to seen.
func routed(seen *route, actions ...string) http.Handler {
	container := restful.NewContainer()
	container.Filter(ShardSelectorFilter)
	service := new(restful.WebService).Path("/apis")
	for _, action := range actions {
		route := service.GET(action).To(func(r *restful.Request, _ *restful.Response) {
			s, ctx := selecting{everything{}}, r.Request.Context()
			seen.query = r.Request.URL.Query().Encode()
			seen.list = s.GetList(ctx, "", storage.ListOptions{}, nil)
			_, seen.watch = s.Watch(ctx, "", storage.ListOptions{})
		})
		if action != "" {
			route.Metadata(genericapi.RouteMetaAction, action)
		}
		service.Route(route)
	}
	return container.Add(service)
}

func TestShardSelector(t *testing.T) {
	t.Parallel()
	if _, err := options.NewStandalone(); err != nil { // turns the gate on
		t.Fatal(err)
	}
	const (
		good = "shardSelector=shardRange%28object.metadata.uid%2C+%270x0000000000000000%27%2C+%270x8000000000000000%27%29"
		bad  = "shardSelector=shardRange%28"
	)
	for name, test := range map[string]struct {
		method, action, query string
		// code is that of the answer, sees the query that arrives at the route; refused tells whether the storage refuses to select.
		code    int
		sees    string
		refused bool
	}{
		"a list without a selector":                            {action: "list", query: "limit=1", sees: "limit=1"},
		"a list":                                               {action: "list", query: good, sees: good},
		"a list with a selector that is none":                  {action: "list", query: "limit=1&" + bad + "&watch=0", sees: "limit=1&watch=0", refused: true},
		"a selector that is none, in another spelling":         {action: "list", query: "shard%53elector=x", refused: true},
		"a selector that is none after an empty one":           {action: "list", query: "shardSelector=&" + bad, sees: "shardSelector=&" + bad},
		"a watch with a selector that is none":                 {action: "watch", query: bad, refused: true},
		"the old watch path with a selector that is none":      {action: "watchlist", query: bad, refused: true},
		"a deletion of what a selector that is none selects":   {action: "deletecollection", query: bad, refused: true},
		"nothing is selected by a get":                         {action: "get", query: bad, sees: bad},
		"nothing is selected by a create":                      {action: "post", query: bad, sees: bad},
		"a route that is no resource's":                        {action: "", query: bad, sees: bad},
		"a method that isn't served is refused for that alone": {method: http.MethodDelete, action: "list", query: bad, code: http.StatusMethodNotAllowed},
		"a path that isn't served is refused for that alone":   {action: "proxy", query: bad, code: http.StatusNotFound},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if test.method == "" {
				test.method = http.MethodGet
			}
			if test.code == 0 {
				test.code = http.StatusOK
			}
			var seen route
			request := httptest.NewRequestWithContext(t.Context(), test.method, "/apis/"+test.action+"?"+test.query, nil)
			w := httptest.NewRecorder()
			routed(&seen, "list", "watch", "watchlist", "deletecollection", "get", "post", "").ServeHTTP(w, request)
			if w.Code != test.code {
				t.Fatalf("status is %d, want %d: %s", w.Code, test.code, w.Body)
			}
			if seen.query != test.sees {
				t.Errorf("the route sees %s, want %s", seen.query, test.sees)
			}
			if request.URL.RawQuery != test.query {
				t.Errorf("the request of the handlers before has become %s", request.URL.RawQuery)
			}
			for what, err := range map[string]error{"list": seen.list, "watch": seen.watch} {
				if !test.refused {
					if err != nil {
						t.Errorf("%s: the storage refuses: %v", what, err)
					}
					continue
				}
				if apierrors.ReasonForError(err) != metav1.StatusReasonBadRequest || !strings.HasPrefix(err.Error(), "invalid shard selector: ") {
					t.Errorf("%s: got %v, want a bad request", what, err)
				}
			}
		})
	}
}
