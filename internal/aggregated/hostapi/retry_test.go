// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package hostapi

import (
	"io"
	"net"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// failingHost returns err for its first requests.
type failingHost struct {
	err      error
	failures int
	bodies   []string
}

func (h *failingHost) RoundTrip(request *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(request.Body)
	if err != nil {
		return nil, err
	}
	h.bodies = append(h.bodies, string(body))
	if len(h.bodies) <= h.failures {
		return nil, h.err
	}
	return &http.Response{StatusCode: http.StatusCreated, Body: http.NoBody}, nil
}

func TestWithRetries(t *testing.T) {
	const review = "/apis/authorization.k8s.io/v1/subjectaccessreviews"
	const write = "/apis/apps/v1/namespaces/a/daemonsets"
	refused := &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
	for name, test := range map[string]struct {
		path     string
		host     failingHost
		attempts int
		succeeds bool
	}{
		"a review in flight":  {review, failingHost{err: io.ErrUnexpectedEOF, failures: 1}, 2, true},
		"a refused write":     {write, failingHost{err: refused, failures: 3}, 4, true},
		"a write in flight":   {write, failingHost{err: io.ErrUnexpectedEOF, failures: 1}, 1, false},
		"a host that is down": {review, failingHost{err: refused, failures: 100}, maxAttempts, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "https://host.test"+test.path, strings.NewReader("body"))
				require.NoError(t, err)
				response, err := WithRetries(&test.host).RoundTrip(request)
				if err == nil {
					require.NoError(t, response.Body.Close())
				}
				if got := strings.Join(test.host.bodies, ""); (err == nil) != test.succeeds || got != strings.Repeat("body", test.attempts) {
					t.Errorf("got the error %v after sending %q, want success: %t after %d attempts", err, test.host.bodies, test.succeeds, test.attempts)
				}
			})
		})
	}
}
