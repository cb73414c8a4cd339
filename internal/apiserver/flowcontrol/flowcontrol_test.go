// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"cmp"
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	genericapiserver "k8s.io/apiserver/pkg/server"
	genericfilters "k8s.io/apiserver/pkg/server/filters"
	"k8s.io/apiserver/pkg/storage"
	flowcontrolrequest "k8s.io/apiserver/pkg/util/flowcontrol/request"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func newFilter(t *testing.T, c Config, reads, writes int, next http.HandlerFunc) http.Handler {
	t.Helper()
	config := &genericapiserver.Config{
		MaxRequestsInFlight: reads, MaxMutatingRequestsInFlight: writes,
		StorageObjectCountTracker: flowcontrolrequest.NewStorageObjectCountTracker(),
	}
	config.StorageObjectCountTracker.Set("namespaces", storage.Stats{ObjectCount: 4, EstimatedAverageObjectSizeBytes: 300})
	hook := c.ApplyTo(config)
	controller := config.FlowControl
	go func() { _ = controller.Run(t.Context().Done()) }()
	require.NoError(t, hook(genericapiserver.PostStartHookContext{Context: t.Context()}))
	estimator := flowcontrolrequest.NewWorkEstimator(config.StorageObjectCountTracker.Get, controller.GetInterestedWatchCount,
		flowcontrolrequest.DefaultWorkEstimatorConfig(), controller.GetMaxSeats)
	return genericfilters.WithPriorityAndFairness(WithWatchSeatTimeout(next), nil, controller, estimator, time.Minute)
}

// send sends a request to handler. path is a resource name (leases if empty) or a non-resource URL that starts with a slash.
func send(ctx context.Context, handler http.Handler, u user.Info, verb, path string) *httptest.ResponseRecorder {
	info := &request.RequestInfo{IsResourceRequest: !strings.HasPrefix(path, "/"), Path: path, Verb: verb, Resource: cmp.Or(path, "leases")}
	ctx = request.WithRequestInfo(request.WithUser(ctx, u), info)
	response := httptest.NewRecorder()
	handler.ServeHTTP(response, httptest.NewRequestWithContext(ctx, http.MethodGet, "/?resourceVersion=0", nil))
	return response
}

func TestConcurrency(t *testing.T) {
	const sent = 600
	admin := &user.DefaultInfo{Name: "admin", Groups: []string{user.SystemPrivilegedGroup}}
	loopback := &user.DefaultInfo{Name: user.APIServerUser, Groups: admin.Groups}
	anonymous := &user.DefaultInfo{Name: user.Anonymous, Groups: []string{user.AllUnauthenticated}}
	using := func(fraction float64) Config { return Config{MemoryUsage: func() float64 { return fraction }} }
	limited := using(0.1)
	for name, test := range map[string]struct {
		config        Config
		reads, writes int
		user          *user.DefaultInfo
		verb, path    string
		// countAfter is how long the test waits before it counts the running requests.
		countAfter time.Duration
		level      string
		running    int32
	}{
		"get":                  {reads: 400, writes: 200, verb: "get", level: "reads", running: 360},
		"discovery":            {reads: 400, writes: 200, verb: "get", path: "/apis", level: "reads", running: 360},
		"create":               {reads: 400, writes: 200, verb: "create", level: "writes", running: 200},
		"list of unknown size": {reads: 400, writes: 200, verb: "list", level: "lists", running: 6},
		"small list":           {reads: 400, verb: "list", path: "namespaces", level: "lists", running: 40},
		"limited small list":   {config: limited, reads: 400, verb: "list", path: "namespaces", level: "lists", running: 6},
		"list, 30% full":       {config: using(0.3), reads: 400, verb: "list", level: "lists", running: 3},
		"list, full":           {config: using(1.1), reads: 400, verb: "list", level: "lists", running: 1},
		"list, full, one seat": {config: using(1.1), reads: 1, verb: "list", level: "lists", running: 1},
		"get, full":            {config: using(1.1), reads: 400, verb: "get", level: "reads", running: 360},
		"lists do not borrow":  {reads: 400, writes: 200, verb: "list", countAfter: 45 * time.Second, level: "lists", running: 6},
		"watch":                {reads: 400, writes: 200, verb: "watch", level: "watches", running: 10},
		"stalled watch":        {reads: 400, writes: 200, verb: "watch", countAfter: watchSeatTimeout, level: "watches", running: 20},
		"smallest limit":       {reads: 1, writes: 1, verb: "get", level: "reads", running: 1},
		"huge limit":           {reads: 1<<31 - 1, writes: 1<<31 - 1, verb: "get", level: "reads", running: sent},
		"no read limit":        {writes: 3, verb: "list", level: "exempt", running: sent},
		"only a write limit":   {writes: 3, verb: "patch", level: "writes", running: 3},
		"no limits":            {verb: "delete", level: "exempt", running: sent},
		"probe":                {reads: 1, user: anonymous, verb: "get", path: "/livez", level: "exempt", running: sent},
		"anonymous":            {reads: 1, user: anonymous, verb: "get", path: "/version", level: "reads", running: 1},
		"admin list":           {reads: 400, user: admin, verb: "list", level: "exempt", running: sent},
		"limited admin list":   {config: limited, reads: 400, user: admin, verb: "list", level: "admin-lists", running: 6},
		"admin get":            {config: limited, reads: 400, user: admin, verb: "get", level: "exempt", running: sent},
		"controller list":      {config: limited, reads: 400, user: loopback, verb: "list", level: "exempt", running: sent},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var running atomic.Int32
				finish := make(chan struct{})
				handler := newFilter(t, test.config, test.reads, test.writes, func(http.ResponseWriter, *http.Request) {
					running.Add(1)
					<-finish
				})
				responses := make([]*httptest.ResponseRecorder, sent)
				var clients sync.WaitGroup
				for i := range responses {
					clients.Go(func() {
						responses[i] = send(t.Context(), handler, cmp.Or(test.user, &user.DefaultInfo{Name: "alice"}), test.verb, test.path)
					})
				}
				time.Sleep(test.countAfter)
				synctest.Wait()
				if got := running.Load(); got != test.running {
					t.Errorf("%d requests are running, want %d", got, test.running)
				}
				close(finish)
				clients.Wait()
				for _, response := range responses {
					level := response.Header().Get(flowcontrolv1.ResponseHeaderMatchedPriorityLevelConfigurationUID)
					if response.Code != http.StatusOK || level != test.level {
						t.Fatalf("got %d in level %q, want 200 in %q", response.Code, level, test.level)
					}
				}
			})
		})
	}
}

func TestUsersTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var served, rejected atomic.Int32
		handler := newFilter(t, Config{}, 400, 200, func(http.ResponseWriter, *http.Request) {
			served.Add(1)
			time.Sleep(time.Second)
		})
		var clients sync.WaitGroup
		for range 600 {
			clients.Go(func() {
				if send(t.Context(), handler, &user.DefaultInfo{Name: "busy"}, "list", "").Code == http.StatusTooManyRequests {
					rejected.Add(1)
				}
			})
		}
		synctest.Wait()
		response := send(t.Context(), handler, &user.DefaultInfo{Name: "alice"}, "list", "")
		if got := served.Load(); response.Code != http.StatusOK || got > 3*6 {
			t.Errorf("the second user got status %d after %d LISTs were served, want 200 after at most 18", response.Code, got)
		}
		clients.Wait()
		if rejected.Load() == 0 {
			t.Error("no request of the busy user timed out in its queue")
		}
	})
}
