// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package loopback

import (
	"net/http"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
)

// DialOnce returns a wrapper for transports that share an HTTP/2 connection pool. It holds back all requests until the
// first one has a connection or has failed. Otherwise each informer that starts with the server would make a TLS
// handshake, for a connection that is then discarded.
func DialOnce() func(http.RoundTripper) http.RoundTripper {
	first := &firstDial{done: make(chan struct{})}
	return func(next http.RoundTripper) http.RoundTripper { return dialOnceTransport{first, next} }
}

type firstDial struct {
	started atomic.Bool
	done    chan struct{}
}

type dialOnceTransport struct {
	first *firstDial
	next  http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t dialOnceTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if t.first.started.Swap(true) {
		select {
		case <-t.first.done:
		case <-r.Context().Done(): // the next transport closes the body and returns the error
		}
		return t.next.RoundTrip(r)
	}
	// Do not wait for the response, which may depend on another request.
	release := sync.OnceFunc(func() { close(t.first.done) })
	defer release()
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { release() }}
	return t.next.RoundTrip(r.WithContext(httptrace.WithClientTrace(r.Context(), trace)))
}

// WrappedRoundTripper implements utilnet.RoundTripperWrapper, so that idle connections can be closed.
func (t dialOnceTransport) WrappedRoundTripper() http.RoundTripper { return t.next }
