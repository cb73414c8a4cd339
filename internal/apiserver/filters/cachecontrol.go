// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package filters

import (
	"context"
	"net/http"
)

type proxiedKey struct{}

// WithProxyDetection marks requests that were forwarded by kube-aggregator. It must run before authentication, which removes the
// X-Remote-User header. Any client can send that header, so do not use the result for security decisions.
func WithProxyDetection(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Remote-User") != "" {
			r = r.WithContext(context.WithValue(r.Context(), proxiedKey{}, true))
		}
		next.ServeHTTP(w, r)
	})
}

// WithoutDuplicateCacheControl omits Cache-Control from responses to requests marked by WithProxyDetection.
// kube-aggregator adds its own header, so clients would see two.
func WithoutDuplicateCacheControl(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Context().Value(proxiedKey{}) != nil {
			// Set the header to nil instead of deleting it. The timeout filter merges this map into the original header map, so a deletion
			// would have no effect.
			w.Header()["Cache-Control"] = nil
		}
		next.ServeHTTP(w, r)
	})
}
