// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"io"
	"net/http"
	"time"
)

// requestGrace is how long a request may outlive its context. It bounds shutdown when etcd is unavailable.
const requestGrace = 10 * time.Second

type gracefulTransport struct{ http.RoundTripper }

// GracefulTransport lets in-flight requests, except watches, complete after their context is canceled. Loopback
// clients are canceled when shutdown begins; aborting their requests would log errors and leave the outcome of
// writes unknown.
func GracefulTransport(next http.RoundTripper) http.RoundTripper { return gracefulTransport{next} }

// RoundTrip implements http.RoundTripper.
func (t gracefulTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	caller := r.Context()
	if r.URL.Query().Has("watch") {
		response, err := t.RoundTripper.RoundTrip(r)
		if err != nil && caller.Err() != nil {
			// The watch was canceled before it started. Return an empty watch, because client-go would log the cancellation.
			return &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"application/json"}}, Body: http.NoBody, Request: r}, nil
		}
		if err == nil && response.StatusCode == http.StatusTooManyRequests {
			// The watch cache is initializing. Remove Retry-After, so that the reflector retries instead of the REST client. The
			// REST client logs an error if it is canceled while it waits to retry.
			response.Header.Del("Retry-After")
		}
		return response, err
	}
	if caller.Err() != nil {
		return t.RoundTripper.RoundTrip(r)
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(caller))
	stop := context.AfterFunc(caller, func() { time.AfterFunc(requestGrace, cancel) })
	done := func() { stop(); cancel() }
	response, err := t.RoundTripper.RoundTrip(r.WithContext(ctx))
	if err != nil {
		done()
		return nil, err
	}
	response.Body = cancelingBody{ReadCloser: response.Body, done: done}
	return response, nil
}

// WrappedRoundTripper implements utilnet.RoundTripperWrapper, so that idle connections can be closed.
func (t gracefulTransport) WrappedRoundTripper() http.RoundTripper { return t.RoundTripper }

// cancelingBody is a response body that cancels the request's context when the body is closed.
type cancelingBody struct {
	io.ReadCloser
	done func()
}

// Close implements io.Closer.
func (b cancelingBody) Close() error {
	defer b.done()
	return b.ReadCloser.Close()
}
