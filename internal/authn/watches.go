// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn

import (
	"context"
	"net/http"

	"k8s.io/apiserver/pkg/endpoints/request"
)

// endableRequest lets an authenticator end a request. It travels in the request's context, because an authenticator cannot
// replace that.
type endableRequest struct {
	ctx           context.Context
	end           context.CancelFunc
	isLongRunning func(*request.RequestInfo) bool
}

type endableRequestKey struct{}

// longRunningRequest returns the request that is being authenticated, if it is long-running.
func longRunningRequest(ctx context.Context) (endableRequest, bool) {
	r, isEndable := ctx.Value(endableRequestKey{}).(endableRequest)
	info, hasInfo := request.RequestInfoFrom(ctx)
	return r, isEndable && hasInfo && r.isLongRunning(info)
}

// EndWithdrawnWatches ends a long-running request when its line in the token file is changed or removed, or when the cluster no
// longer confirms its service account token. It must wrap the filter that authenticates.
func (a *Authenticator) EndWithdrawnWatches(next http.Handler, longRunning request.LongRunningRequestCheck) http.Handler {
	if !a.endsWatches {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, end := context.WithCancel(r.Context())
		defer end()
		endable := endableRequest{ctx: ctx, end: end, isLongRunning: func(info *request.RequestInfo) bool { return longRunning(r, info) }}
		next.ServeHTTP(w, r.WithContext(context.WithValue(ctx, endableRequestKey{}, endable)))
	})
}
