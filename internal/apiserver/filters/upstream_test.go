// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package filters

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/sets"
	genericapifilters "k8s.io/apiserver/pkg/endpoints/filters"
	"k8s.io/apiserver/pkg/endpoints/request"
	genericfilters "k8s.io/apiserver/pkg/server/filters"
)

func withRequestInfo(next http.Handler) http.Handler {
	return genericapifilters.WithRequestInfo(next, &request.RequestInfoFactory{APIPrefixes: sets.NewString("apis")})
}

// Truncation changes only URL.RawQuery, so it protects nothing if upstream reads the selector from elsewhere.
func TestUpstreamParsesTruncatedLabelSelector(t *testing.T) {
	t.Parallel()
	var got string
	handler := WithLabelSelectorTruncation(withRequestInfo(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		info, _ := request.RequestInfoFrom(r.Context())
		got = info.LabelSelector
	})))
	selector := strings.Repeat("a=b,", 1000) + strings.Repeat("a", 100_000)
	target := "/apis/apps/v1/daemonsets?labelSelector=" + url.QueryEscape(selector)
	handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(t.Context(), http.MethodGet, target, nil))
	if got != selector[:truncatedSelector] {
		t.Errorf("upstream read a selector of %d bytes, want the first %d", len(got), truncatedSelector)
	}
}

// Upstream's timeout filter gives inner handlers a copy of the headers, and merges it back.
func TestCacheControlIsOmittedThroughTimeoutFilter(t *testing.T) {
	t.Parallel()
	handler := WithoutDuplicateCacheControl(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusOK)
	}))
	neverLongRunning := func(*http.Request, *request.RequestInfo) bool { return false }
	handler = genericfilters.WithTimeoutForNonLongRunningRequests(handler, neverLongRunning)
	handler = WithProxyDetection(withRequestInfo(genericapifilters.WithCacheControl(handler)))
	for proxiedUser, want := range map[string]string{"": "no-cache, private", "ann": ""} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/apis", nil)
		r.Header.Set("X-Remote-User", proxiedUser)
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, r)
		if diff := cmp.Diff(want, w.Header().Get("Cache-Control")); diff != "" {
			t.Errorf("Cache-Control with X-Remote-User %q (-want +got):\n%s", proxiedUser, diff)
		}
	}
}
