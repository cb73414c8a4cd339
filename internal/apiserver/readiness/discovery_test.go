// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package readiness

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/client-go/kubernetes/scheme"
)

func TestDiscoveryOnlyWhenReady(t *testing.T) {
	failsFor := func(outage time.Duration) func(time.Duration) error {
		return func(elapsed time.Duration) error {
			if elapsed < outage {
				return errors.New("down")
			}
			return nil
		}
	}
	hangs := func(time.Duration) error {
		time.Sleep(time.Minute)
		return nil
	}
	for name, test := range map[string]struct {
		path      string
		resource  bool
		check     func(elapsed time.Duration) error
		wantCode  int
		wantDelay time.Duration
	}{
		"ready, and shutting down": {"/apis", false, failsFor(0), http.StatusOK, 0},
		"a short outage":           {"/apis", false, failsFor(2 * time.Second), http.StatusOK, 2 * time.Second},
		"an outage":                {"/apis", false, failsFor(time.Hour), http.StatusServiceUnavailable, discoveryGrace},
		"one group version":        {"/apis/example.com/v1", false, failsFor(time.Hour), http.StatusServiceUnavailable, discoveryGrace},
		"a check that hangs":       {"/apis", false, hangs, http.StatusServiceUnavailable, discoveryGrace},
		"a resource":               {"/apis/example.com/v1/robots", true, failsFor(time.Hour), http.StatusOK, 0},
		"metrics":                  {"/metrics", false, failsFor(time.Hour), http.StatusOK, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				started := time.Now()
				stopping := make(chan struct{})
				close(stopping)
				mux := http.NewServeMux()
				mux.HandleFunc("/", func(http.ResponseWriter, *http.Request) {})
				healthz.InstallReadyzHandler(mux, healthz.NewShutdownHealthz(stopping),
					healthz.NamedCheck("database", func(*http.Request) error { return test.check(time.Since(started)) }))

				ctx := request.WithRequestInfo(t.Context(), &request.RequestInfo{IsResourceRequest: test.resource})
				ctx = request.WithUser(ctx, &user.DefaultInfo{Name: "system:kube-aggregator"})
				response := httptest.NewRecorder()
				WithDiscoveryOnlyWhenReady(mux, scheme.Codecs).ServeHTTP(response, httptest.NewRequestWithContext(ctx, http.MethodGet, test.path, nil))
				if delay := time.Since(started); response.Code != test.wantCode || delay != test.wantDelay {
					t.Errorf("got %d after %s, want %d after %s", response.Code, delay, test.wantCode, test.wantDelay)
				}
				if closes := response.Header().Get("Connection") == "close"; closes != (test.wantCode != http.StatusOK) {
					t.Errorf("closes the connection: %t", closes)
				}
				time.Sleep(time.Minute) // let the check return
			})
		})
	}
}
