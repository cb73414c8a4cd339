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
	clientscheme "k8s.io/client-go/kubernetes/scheme"
)

func TestLabelSelectorLimit(t *testing.T) {
	t.Parallel()
	valid := strings.Repeat("a=b,", 1000) + "a=b"
	longToken := strings.Repeat("a", 100_000)
	invalidValues := "a in (" + strings.Repeat("-x,", 10_000) + ")"
	for name, test := range map[string]struct {
		selectors []string
		wantSeen  string
		wantCode  int
	}{
		"short":               {[]string{"a=b"}, "a=b", http.StatusOK},
		"long but valid":      {[]string{valid}, valid, http.StatusOK},
		"long token":          {[]string{longToken}, longToken[:512], http.StatusBadRequest},
		"many invalid values": {[]string{invalidValues}, invalidValues[:512], http.StatusBadRequest},
		"valid prefix":        {[]string{valid + longToken}, valid[:512], http.StatusBadRequest},
		"repeated parameter":  {[]string{"a=b", longToken, invalidValues}, longToken[:512], http.StatusBadRequest},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var served bool
			var seen url.Values
			inner := WithLabelSelectorRejection(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { served = true }), clientscheme.Codecs)
			handler := WithLabelSelectorTruncation(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				seen = r.URL.Query()
				inner.ServeHTTP(w, r)
			}))
			query := url.Values{"labelSelector": test.selectors, "watch": {"true"}}
			w := httptest.NewRecorder()
			handler.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/?"+query.Encode(), nil))
			if w.Code != test.wantCode || served != (test.wantCode == http.StatusOK) {
				t.Errorf("got status %d (served: %t), want %d", w.Code, served, test.wantCode)
			}
			if diff := cmp.Diff(url.Values{"labelSelector": {test.wantSeen}, "watch": {"true"}}, seen); diff != "" {
				t.Errorf("query (-want +got):\n%s", diff)
			}
		})
	}
}
