// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package filters

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"k8s.io/apiserver/pkg/endpoints/request"
)

func TestExceptStreamedWrites(t *testing.T) {
	refuse := func(http.Handler) http.Handler { return http.NotFoundHandler() }
	isStream := func(_ *http.Request, info *request.RequestInfo) bool { return info.Subresource == "proxy" }
	handler := ExceptStreamedWrites(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), refuse, isStream)
	for _, c := range []struct {
		method, subresource string
		code                int
	}{{"POST", "proxy", 200}, {"GET", "proxy", 404}, {"POST", "", 404}} {
		ctx := request.WithRequestInfo(t.Context(), &request.RequestInfo{Subresource: c.subresource})
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequestWithContext(ctx, c.method, "/", nil))
		if w.Code != c.code {
			t.Errorf("%+v: got %d", c, w.Code)
		}
	}
}
