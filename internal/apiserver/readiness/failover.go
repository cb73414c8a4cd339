// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package readiness

import (
	"context"
	"net/http"
	"sync"
	"time"

	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/klog/v2"

	"github.com/pinnace-io/pinnace/internal/kube/requestctx"
	"github.com/pinnace-io/pinnace/internal/sleep"
)

const failoverInterval = 2 * time.Second

// Failover moves the clients of a server that has become unready to another replica. A Service routes only new connections, and
// kube-apiserver keeps its one open. The zero value is ready to use.
type Failover struct {
	// watches maps each open watch's request to its context.CancelFunc.
	watches sync.Map
}

// TrackWatches lets Run end the watches of next. The server's own stay, because they cannot move.
func (f *Failover) TrackWatches(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if info, found := request.RequestInfoFrom(r.Context()); !found || info.Verb != "watch" || requestctx.HasServerUser(r.Context()) {
			next.ServeHTTP(w, r)
			return
		}
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		f.watches.Store(r, cancel)
		defer f.watches.Delete(r)
		next.ServeHTTP(w, r.WithContext(ctx))
	})
}

// Run follows /readyz of handler until ctx is done. While that fails, it repeatedly drains the connections and ends the watches,
// because clients can come back until the Service has removed this replica.
func (f *Failover) Run(ctx context.Context, handler http.Handler, drainConnections func()) {
	logged := true // a slow startup has its own message
	for sleep.For(ctx, failoverInterval) {
		if becomesReady(ctx, handler) || ctx.Err() != nil {
			logged = false
			continue
		}
		if !logged {
			klog.FromContext(ctx).Error(nil, "The server is not ready, and asks its clients to reconnect; see /readyz")
			logged = true
		}
		drainConnections()
		for _, cancel := range f.watches.Range {
			cancel.(context.CancelFunc)()
		}
	}
}
