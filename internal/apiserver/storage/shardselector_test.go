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
	"k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	genericapi "k8s.io/apiserver/pkg/endpoints"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	genericregistry "k8s.io/apiserver/pkg/registry/generic/registry"
	"k8s.io/apiserver/pkg/storage"
	utilfeature "k8s.io/apiserver/pkg/util/feature"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type emptyStorage struct{ storage.Interface }

func (emptyStorage) GetList(context.Context, string, storage.ListOptions, runtime.Object) error {
	return nil
}

func (emptyStorage) Watch(context.Context, string, storage.ListOptions) (watch.Interface, error) {
	return watch.NewEmptyWatch(), nil
}

// route records the query and the storage errors that a route handler observed.
type route struct {
	query       string
	list, watch error
}

// newContainer returns a container that has the shard selector filter and one route per action. Each route records what it
// observed in the first argument.
func newContainer(seen *route, actions ...string) http.Handler {
	container := restful.NewContainer()
	container.Filter(ShardSelectorFilter)
	service := new(restful.WebService).Path("/apis")
	for _, action := range actions {
		route := service.GET(action).To(func(r *restful.Request, _ *restful.Response) {
			s, ctx := shardSelectorStorage{emptyStorage{}}, r.Request.Context()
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
	if err := utilfeature.DefaultMutableFeatureGate.Set("ShardedListAndWatch=true"); err != nil {
		t.Fatal(err)
	}
	const (
		good = "shardSelector=shardRange%28object.metadata.uid%2C+%270x0000000000000000%27%2C+%270x8000000000000000%27%29"
		bad  = "shardSelector=shardRange%28"
	)
	for name, test := range map[string]struct {
		method, action, query string
		// wantQuery is the query that reaches the route, and rejected is true if the storage returns an error.
		code      int
		wantQuery string
		rejected  bool
	}{
		"a list without a selector":                    {action: "list", query: "limit=1", wantQuery: "limit=1"},
		"a list":                                       {action: "list", query: good, wantQuery: good},
		"a list with a malformed selector":             {action: "list", query: "limit=1&" + bad + "&watch=0", wantQuery: "limit=1&watch=0", rejected: true},
		"a malformed selector, percent-encoded":        {action: "list", query: "shard%53elector=x", rejected: true},
		"a malformed selector after an empty one":      {action: "list", query: "shardSelector=&" + bad, wantQuery: "shardSelector=&" + bad},
		"a watch with a malformed selector":            {action: "watch", query: bad, rejected: true},
		"the old watch path with a malformed selector": {action: "watchlist", query: bad, rejected: true},
		"deletecollection with a malformed selector":   {action: "deletecollection", query: bad, rejected: true},
		"nothing is selected by a get":                 {action: "get", query: bad, wantQuery: bad},
		"nothing is selected by a create":              {action: "post", query: bad, wantQuery: bad},
		"a non-resource route":                         {action: "", query: bad, wantQuery: bad},
		"405 takes precedence":                         {method: http.MethodDelete, action: "list", query: bad, code: http.StatusMethodNotAllowed},
		"404 takes precedence":                         {action: "proxy", query: bad, code: http.StatusNotFound},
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
			newContainer(&seen, "list", "watch", "watchlist", "deletecollection", "get", "post", "").ServeHTTP(w, request)
			if w.Code != test.code {
				t.Fatalf("status is %d, want %d: %s", w.Code, test.code, w.Body)
			}
			if seen.query != test.wantQuery {
				t.Errorf("the route sees %s, want %s", seen.query, test.wantQuery)
			}
			if request.URL.RawQuery != test.query {
				t.Errorf("the caller's query was modified to %s", request.URL.RawQuery)
			}
			for what, err := range map[string]error{"list": seen.list, "watch": seen.watch} {
				if !test.rejected {
					if err != nil {
						t.Errorf("%s: unexpected error: %v", what, err)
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

func TestUpstreamReturns500ForMalformedShardSelector(t *testing.T) {
	t.Parallel()
	err := utilfeature.DefaultMutableFeatureGate.Set("ShardedListAndWatch=true")
	require.NoError(t, err)
	const selector = "shardRange("
	request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/?shardSelector="+selector, nil)
	ours := ShardSelectorError(checkShardSelector(request, "list").Context())

	store := &genericregistry.Store{PredicateFunc: func(labels.Selector, fields.Selector) storage.SelectionPredicate {
		return storage.Everything
	}}
	_, listErr := store.List(t.Context(), &internalversion.ListOptions{ShardSelector: selector})
	_, watchErr := store.Watch(t.Context(), &internalversion.ListOptions{ShardSelector: selector})
	for _, err := range []error{listErr, watchErr} {
		status := responsewriters.ErrorToAPIStatus(err)
		if status.Code != http.StatusInternalServerError || status.Message != ours.Error() {
			t.Errorf("upstream returns %d %q, want 500 %q; if it returns 400, delete shardselector.go",
				status.Code, status.Message, ours)
		}
	}
}
