// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package readiness

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apiserver/pkg/endpoints/request"
)

func TestFailover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var failover Failover
		var down atomic.Bool
		var drains, open atomic.Int32
		readyz := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if down.Load() {
				w.WriteHeader(http.StatusInternalServerError)
				return
			}
			w.WriteHeader(http.StatusOK)
		})
		go failover.Run(t.Context(), readyz, func() { drains.Add(1) })
		api := failover.TrackWatches(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			open.Add(1)
			<-r.Context().Done()
			open.Add(-1)
		}))
		for _, step := range []struct {
			name, verb string
			down       bool
			lasts      time.Duration
			wantDrain  bool
			wantOpen   int32
		}{
			{"ready", "create", false, time.Minute, false, 1},
			{"an etcd election", "watch", true, 3 * time.Second, false, 2},
			{"ready again", "watch", false, time.Minute, false, 3},
			{"an outage ends only watches", "watch", true, 7 * time.Second, true, 1},
			{"a client comes back", "watch", true, 7 * time.Second, true, 1},
			{"recovered", "watch", false, time.Minute, false, 2},
		} {
			down.Store(step.down)
			ctx := request.WithRequestInfo(t.Context(), &request.RequestInfo{Verb: step.verb})
			go api.ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, http.MethodGet, "/", nil))
			time.Sleep(step.lasts)
			synctest.Wait()
			if drained := drains.Swap(0) > 0; drained != step.wantDrain || open.Load() != step.wantOpen {
				t.Errorf("%s: drained is %t with %d open requests, want %t with %d", step.name, drained, open.Load(), step.wantDrain, step.wantOpen)
			}
		}
	})
}
