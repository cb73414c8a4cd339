// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package loopback serves requests from the server's own clients in process. This avoids TLS, a network connection, and the HTTP
// filters that such requests do not need. The requests are still authenticated, audited, authorized, admitted and validated.
package loopback

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"k8s.io/apiserver/pkg/endpoints/request"
	genericapiserver "k8s.io/apiserver/pkg/server"
)

// Router decides which loopback requests are served in process. The zero value sends all of them over the network.
type Router struct {
	server atomic.Pointer[server]
	// serving becomes true once a request over the network has received a response. Before that, the audit backend and the routes
	// may not be ready, so requests are sent over the network, where they wait in the listener's backlog.
	serving atomic.Bool
}

type server struct {
	handler http.Handler
	timeout time.Duration
	workers workerPool
	// inFlight counts the requests that shutdown waits for.
	inFlight interface {
		Add(delta int) error
		Done()
	}
}

// Attach enables in-process serving. Pass it the same handler that is passed to DefaultBuildHandlerChain.
func (r *Router) Attach(handler http.Handler, config *genericapiserver.Config) {
	r.server.Store(&server{
		handler: buildChain(handler, config), timeout: config.RequestTimeout, workers: make(workerPool), inFlight: config.NonLongRunningRequestWaitGroup,
	})
}

// Wrap returns a transport that serves requests in process, except for watches, which it passes to the given transport. It must
// be the innermost wrapper of a loopback client. It is not suitable for out-of-tree clients, because it buffers responses and
// ignores the host and TLS settings.
func (r *Router) Wrap(network http.RoundTripper) http.RoundTripper { return transport{r, network} }

type transport struct {
	*Router
	network http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t transport) RoundTrip(r *http.Request) (*http.Response, error) {
	s := t.server.Load()
	if s == nil || !t.serving.Load() || needsNetwork(r) {
		return t.send(r)
	}
	// A nested request is one that the server makes while it handles another request. Serve it even after the listener has
	// closed, because shutdown waits for the outer request, which depends on the nested one.
	if _, nested := request.RequestInfoFrom(r.Context()); !nested {
		if s.inFlight.Add(1) != nil {
			return t.send(r) // the server is shutting down, so this network request will fail
		}
		defer s.inFlight.Done()
	}
	return s.serve(r)
}

// WrappedRoundTripper implements utilnet.RoundTripperWrapper, so that idle connections can be closed.
func (t transport) WrappedRoundTripper() http.RoundTripper { return t.network }

func (t transport) send(r *http.Request) (*http.Response, error) {
	response, err := t.network.RoundTrip(r)
	if err == nil {
		t.serving.Store(true)
	}
	return response, err
}

// needsNetwork reports whether a request streams its response or needs a filter that buildChain omits.
func needsNetwork(r *http.Request) bool {
	for name := range r.Header {
		if strings.HasPrefix(name, "Impersonate-") {
			return true
		}
	}
	return r.URL.Query().Has("watch")
}

// serve handles r in process. It returns when the caller cancels or the request times out, even if the handler is
// blocked, for example by an audit backend.
func (s *server) serve(r *http.Request) (*http.Response, error) {
	caller := r.Context()
	//nolint:forbidigo // the caller's user, audit event and other values must not carry over
	ctx, cancel := context.WithTimeout(context.Background(), s.timeout)
	defer cancel()
	received := r.Clone(ctx) // filters modify the headers
	received.RequestURI, received.RemoteAddr = r.URL.RequestURI(), r.URL.Host
	received.URL.Scheme, received.URL.Host = "", ""
	if received.Body == nil {
		received.Body = http.NoBody
	}
	if caller.Err() != nil {
		_ = received.Body.Close()
		return nil, context.Cause(caller)
	}

	w, done := &responseBuffer{header: http.Header{}}, make(chan error, 1)
	s.workers.Go(func() { done <- s.handle(w, received) })
	select {
	case err := <-done:
		if err != nil {
			return nil, err
		}
		return w.response(r), nil
	case <-caller.Done():
		return nil, context.Cause(caller)
	case <-ctx.Done():
		return nil, fmt.Errorf("no response within %s (--request-timeout): %w", s.timeout, ctx.Err())
	}
}

// handle runs the handler, closes the request body and turns a panic into an error. The filters have already logged the
// panic.
func (s *server) handle(w http.ResponseWriter, r *http.Request) (err error) {
	defer r.Body.Close()
	defer func() {
		if reason := recover(); reason != nil {
			message, _, _ := strings.Cut(fmt.Sprint(reason), "\n") // without the stack trace
			err = fmt.Errorf("the server aborted the request: %s", message)
		}
	}()
	s.handler.ServeHTTP(w, r)
	return nil
}
