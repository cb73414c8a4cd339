// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"net/http"
	"time"

	"k8s.io/apiserver/pkg/endpoints/request"
	utilflowcontrol "k8s.io/apiserver/pkg/util/flowcontrol"
)

// watchSeatTimeout is how long an initializing watch may hold its seats. It is well below the default queue timeout of 15 s.
const watchSeatTimeout = 5 * time.Second

// WithWatchSeatTimeout releases the seats of a watch that is slow to initialize, without ending the watch. The request
// timeout does not apply to watches, and out-of-tree storage may never report that a watch is initialized.
func WithWatchSeatTimeout(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx := r.Context()
		if info, ok := request.RequestInfoFrom(ctx); ok && info.Verb == "watch" {
			defer time.AfterFunc(watchSeatTimeout, func() { utilflowcontrol.WatchInitialized(ctx) }).Stop()
		}
		next.ServeHTTP(w, r)
	})
}
