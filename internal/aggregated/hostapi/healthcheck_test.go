// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package hostapi

import (
	"testing"
	"time"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestHealthCheckDuration(t *testing.T) {
	for name, test := range map[string]struct {
		readIdle, ping string
		before, after  time.Duration
	}{
		"defaults":         {before: 45 * time.Second, after: 8 * time.Second},
		"one is set":       {ping: "20", before: 50 * time.Second, after: 22 * time.Second},
		"both are set":     {readIdle: "1", ping: "2", before: 3 * time.Second, after: 3 * time.Second},
		"one is no number": {readIdle: "5s", before: 45 * time.Second, after: 36 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("HTTP2_READ_IDLE_TIMEOUT_SECONDS", test.readIdle)
			t.Setenv("HTTP2_PING_TIMEOUT_SECONDS", test.ping)
			if got := HealthCheckDuration(); got != test.before {
				t.Errorf("got %s, want %s", got, test.before)
			}
			require.NoError(t, ShortenHealthCheck())
			if got := HealthCheckDuration(); got != test.after {
				t.Errorf("after ShortenHealthCheck: got %s, want %s", got, test.after)
			}
		})
	}
}
