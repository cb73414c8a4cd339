// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package delegatedauth

import (
	"errors"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/process/sleep"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// unhealthyHost responds with 500 after a delay. With a negative delay, it refuses the connection.
type unhealthyHost struct{ delay atomic.Int64 }

func (h *unhealthyHost) RoundTrip(r *http.Request) (*http.Response, error) {
	if delay := time.Duration(h.delay.Load()); delay < 0 || !sleep.For(r.Context(), delay) {
		return nil, errors.New("no response")
	}
	return &http.Response{StatusCode: http.StatusInternalServerError, Body: http.NoBody}, nil
}

func TestConnectionCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		host := &unhealthyHost{}
		check, err := Config{ClientConfig: &rest.Config{Host: "https://host.test", Transport: host}}.NewConnectionCheck()
		require.NoError(t, err)
		go check.Run(t.Context())
		for _, step := range []struct {
			name            string
			delay, duration time.Duration
			ready           bool
		}{
			{"unhealthy", 0, time.Minute, true},
			{"restarting", -1, 7 * time.Second, true},
			{"slow", 7 * time.Second, time.Minute, true},
			{"dropped packets", time.Hour, 25 * time.Second, false},
			{"recovered", 0, 13 * time.Second, true},
			{"refused connections", -1, 13 * time.Second, false},
		} {
			host.delay.Store(int64(step.delay))
			time.Sleep(step.duration)
			if err := check.Check(nil); (err == nil) != step.ready {
				t.Errorf("%s: got %v, want ready: %t", step.name, err, step.ready)
			}
		}
	})
}
