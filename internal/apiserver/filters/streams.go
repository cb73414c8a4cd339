// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package filters

import (
	"net/http"

	"k8s.io/apiserver/pkg/endpoints/request"
)

// ExceptStreamedWrites applies filter to all requests but the long-running ones with another method than GET. A filter
// that reserves memory for a write, or waits for its end, would do so for as long as the stream is open.
func ExceptStreamedWrites(
	next http.Handler, filter func(http.Handler) http.Handler, longRunning request.LongRunningRequestCheck,
) http.Handler {
	filtered := filter(next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if info, ok := request.RequestInfoFrom(r.Context()); ok && r.Method != http.MethodGet && longRunning(r, info) {
			next.ServeHTTP(w, r)
			return
		}
		filtered.ServeHTTP(w, r)
	})
}
