// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package servingcert

import (
	"net/http"
	"testing"
	"time"

	testclock "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// datingServer takes a while before and after it writes the Date header.
type datingServer struct {
	machine        *testclock.FakeClock
	ahead, latency time.Duration
}

func (s datingServer) RoundTrip(*http.Request) (*http.Response, error) {
	s.machine.Step(s.latency)
	date := s.machine.Now().Add(s.ahead).UTC().Format(http.TimeFormat)
	s.machine.Step(s.latency)
	return &http.Response{Header: http.Header{"Date": {date}}, Body: http.NoBody}, nil
}

func TestClusterClock(t *testing.T) {
	for _, ahead := range []time.Duration{0, 3 * time.Millisecond, -3 * time.Millisecond, 20 * time.Second, -20 * time.Second, -time.Hour} {
		machine := testclock.NewFakeClock(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
		c := NewClusterClock(machine)
		for _, latency := range []time.Duration{7 * time.Millisecond, 9 * time.Second, 130 * time.Millisecond} {
			response, err := c.Wrap(datingServer{machine, ahead, latency}).RoundTrip(&http.Request{})
			require.NoError(t, err)
			require.NoError(t, response.Body.Close())
			if wrong := (c.Offset() - ahead).Abs(); wrong > min(ahead.Abs(), 1100*time.Millisecond) {
				t.Errorf("kube-apiserver is %s ahead, but the offset is %s after a latency of %s", ahead, c.Offset(), latency)
			}
		}
	}
}
