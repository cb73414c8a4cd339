// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package readiness

import (
	"context"
	"net/http"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/util/responsewriter"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
)

const (
	// discoveryGrace outlasts an etcd election, and ends before kube-apiserver gives up on a discovery request, after 5 seconds.
	discoveryGrace = 4 * time.Second
	retryInterval  = 500 * time.Millisecond
)

// WithDiscoveryOnlyWhenReady makes discovery fail while the server is not ready. The handler must also serve /readyz.
//
// A readiness probe is not enough for an extension API server. kube-apiserver keeps reading discovery over a connection that is
// already open, even if the APIService is unavailable. It would then offer kinds that cannot be listed, and controllers that start
// at that time would wait for them.
func WithDiscoveryOnlyWhenReady(handler http.Handler, serializer runtime.NegotiatedSerializer) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// Readiness can depend on a post-start hook that uses discovery.
		if !isDiscovery(r) || requestctx.HasServerUser(r.Context()) || becomesReady(r.Context(), handler) {
			handler.ServeHTTP(w, r)
			return
		}
		// This makes a client connect again through the Service. kube-apiserver's HTTP/2 connection is left to Failover.
		w.Header().Set("Connection", "close")
		responsewriters.ErrorNegotiated(apierrors.NewServiceUnavailable("the server is not ready; see its /readyz"), serializer, schema.GroupVersion{}, w, r)
	})
}

func isDiscovery(r *http.Request) bool {
	info, found := request.RequestInfoFrom(r.Context())
	return found && !info.IsResourceRequest && (r.URL.Path == "/apis" || strings.HasPrefix(r.URL.Path, "/apis/"))
}

// becomesReady returns within discoveryGrace, however long a check takes.
func becomesReady(ctx context.Context, handler http.Handler) bool {
	ctx, cancel := context.WithTimeout(ctx, discoveryGrace)
	defer cancel()
	ready := make(chan struct{})
	go func() {
		if wait.PollUntilContextCancel(ctx, retryInterval, true, func(ctx context.Context) (bool, error) { return isReady(ctx, handler), nil }) == nil {
			close(ready)
		}
	}()
	select {
	case <-ready:
		return true
	case <-ctx.Done():
		return false
	}
}

// isReady ignores a shutdown, because the server keeps serving until kube-apiserver has moved to another replica.
func isReady(ctx context.Context, handler http.Handler) bool {
	// Checks share their results with other callers, so they must not see this request's cancellation. Each has its own timeout.
	ctx = request.WithRequestInfo(context.WithoutCancel(ctx), &request.RequestInfo{Verb: "get", Path: "/readyz"})
	probe, err := http.NewRequestWithContext(ctx, http.MethodGet, "/readyz?exclude=shutdown", nil)
	if err != nil {
		return false
	}
	response := responsewriter.NewInMemoryResponseWriter()
	handler.ServeHTTP(response, probe)
	return response.RespCode() == http.StatusOK
}
