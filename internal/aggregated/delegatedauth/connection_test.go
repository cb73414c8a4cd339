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

	"github.com/pinnace-io/pinnace/internal/sleep"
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
	for healthCheck, seconds := range map[time.Duration][2]string{8 * time.Second: {"2", "6"}, 45 * time.Second: {}} {
		t.Run(healthCheck.String(), func(t *testing.T) {
			t.Setenv("HTTP2_READ_IDLE_TIMEOUT_SECONDS", seconds[0])
			t.Setenv("HTTP2_PING_TIMEOUT_SECONDS", seconds[1])
			synctest.Test(t, func(t *testing.T) { testConnectionCheck(t, healthCheck) })
		})
	}
}

func testConnectionCheck(t *testing.T, healthCheck time.Duration) {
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
		{"fast again", 0, 10 * time.Second, true},
		{"frozen until one redial has failed", time.Hour, healthCheck + 9*time.Second, true},
		{"dropped packets", time.Hour, 4 * time.Second, false},
		{"recovered", 0, 11 * time.Second, true},
		{"refused connections", -1, healthCheck + 15*time.Second, false},
	} {
		host.delay.Store(int64(step.delay))
		time.Sleep(step.duration)
		if err := check.Check(nil); (err == nil) != step.ready {
			t.Errorf("%s: got %v, want ready: %t", step.name, err, step.ready)
		}
	}
}

// A ping can begin just before or after the silence has become too long.
func TestConnectionCheckFailsOnTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		host := &unhealthyHost{}
		host.delay.Store(-1)
		check, err := Config{ClientConfig: &rest.Config{Host: "https://host.test", Transport: host}}.NewConnectionCheck()
		require.NoError(t, err)
		check.maxSilence = 5 * pingPeriod
		go check.Run(t.Context())
		time.Sleep(check.maxSilence - time.Second)
		host.delay.Store(int64(time.Hour))
		time.Sleep(2 * time.Second)
		if check.Check(nil) == nil {
			t.Error("the check waits for a ping, although the host has been silent for too long")
		}
	})
}
