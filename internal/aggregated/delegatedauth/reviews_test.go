// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package delegatedauth

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	genericoptions "k8s.io/apiserver/pkg/server/options"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

type reviewingHost struct{ code atomic.Int64 }

func (h *reviewingHost) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{
		StatusCode: int(h.code.Load()), Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(strings.NewReader("{}")),
	}, nil
}

func TestReviewCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		host := &reviewingHost{}
		check, err := Config{
			ClientConfig: &rest.Config{Host: "https://host.test", Transport: host}, Authorization: genericoptions.NewDelegatingAuthorizationOptions(),
		}.NewReviewCheck()
		require.NoError(t, err)
		host.code.Store(http.StatusForbidden)
		go check.Run(t.Context())
		for _, step := range []struct {
			name     string
			code     int64
			duration time.Duration
			ready    bool
		}{
			{"no binding at startup", http.StatusForbidden, time.Second, false},
			{"new binding", http.StatusCreated, 5 * time.Second, true},
			{"restarting host", http.StatusForbidden, 10 * time.Second, true},
			{"started", http.StatusCreated, 5 * time.Second, true},
			{"overloaded", http.StatusTooManyRequests, time.Minute, true},
			{"rejected token", http.StatusUnauthorized, 15 * time.Second, false},
			{"rejected token, then overloaded", http.StatusTooManyRequests, time.Minute, false},
			{"new token", http.StatusCreated, 5 * time.Second, true},
			{"broken webhook", http.StatusInternalServerError, 15 * time.Second, false},
		} {
			host.code.Store(step.code)
			time.Sleep(step.duration)
			if err := check.Check(nil); (err == nil) != step.ready {
				t.Errorf("%s: got %v, want ready: %t", step.name, err, step.ready)
			}
		}
	})
}
