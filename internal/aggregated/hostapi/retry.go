// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package hostapi

import (
	"errors"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/pinnace-io/pinnace/internal/sleep"
)

const (
	// Until a failed kube-apiserver has left its Service, each attempt may reach it again.
	maxAttempts = 8
	retryDelay  = 50 * time.Millisecond
)

// WithRetries repeats a request whose connection failed, if that cannot repeat an effect. Another kube-apiserver can then respond.
// client-go repeats no request whose connection was refused, and no review that was in flight when a kube-apiserver exited.
func WithRetries(next http.RoundTripper) http.RoundTripper { return retryingTransport{next} }

type retryingTransport struct{ next http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (t retryingTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	for attempt := 1; ; attempt++ {
		response, err := t.next.RoundTrip(request)
		if err == nil || attempt == maxAttempts || !isRepeatable(request, err) || !sleep.For(request.Context(), retryDelay) {
			return response, err
		}
		if request.GetBody != nil {
			request = request.Clone(request.Context())
			if request.Body, err = request.GetBody(); err != nil {
				return nil, err
			}
		}
	}
}

// WrappedRoundTripper lets client-go find the transport, to close its idle connections.
func (t retryingTransport) WrappedRoundTripper() http.RoundTripper { return t.next }

func isRepeatable(request *http.Request, err error) bool {
	if request.Body != nil && request.GetBody == nil {
		return false
	}
	failed, found := errors.AsType[*net.OpError](err)
	unsent := found && failed.Op == "dial" && !failed.Timeout()
	return unsent || strings.HasSuffix(request.URL.Path, "/subjectaccessreviews")
}
