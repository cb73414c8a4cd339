// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

// Package goaway replaces the HTTP server of k8s.io/apiserver with one that drains HTTP/2 connections gracefully.
//
// Go's HTTP/2 server sends a single GOAWAY and discards streams that the client has opened in the meantime.
// kube-aggregator cannot replay request bodies, so each replica that shuts down would fail some writes. This server
// first sends a GOAWAY that still accepts all streams (RFC 9113, section 6.8), well before it closes the connection.
// See ADR 0010.
//
// The package repeats the settings in k8s.io/apiserver/pkg/server/secure_serving.go. Compare them on every upgrade.
package goaway

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log"
	"math"
	"math/rand/v2"
	"net"
	"net/http"
	"sync"
	"time"

	"golang.org/x/net/http2"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	requestx509 "k8s.io/apiserver/pkg/authentication/request/x509"
	"k8s.io/apiserver/pkg/endpoints/responsewriter"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/klog/v2"
)

// minAge is the minimum age of a connection before it gets a GOAWAY for load balancing. Each GOAWAY can fail a request
// that Go's client has assigned to the connection but not yet sent (golang/go#62450).
const minAge = time.Minute

// shutdownTimeout is how long clients get to read the end of their watches.
const shutdownTimeout = time.Second

// Config configures a Server.
type Config struct {
	// Chance is the probability that a request triggers a GOAWAY, which rebalances clients across replicas.
	Chance float64
	// FrontProxyCA, if set, identifies connections from kube-aggregator.
	FrontProxyCA dynamiccertificates.CAContentProvider
}

// Server serves the handler of a GenericAPIServer.
type Server struct {
	listener net.Listener
	chance   float64
	server   *http.Server
	minAge   time.Duration
	// frontProxy recognizes requests from kube-aggregator. It may be nil.
	frontProxy authenticator.Request

	mu   sync.Mutex
	open map[*goawayConn]struct{}
}

// New takes over the listener of the given GenericAPIServer, which must not be running yet. The Server reloads certificates until
// ctx is done.
func New(ctx context.Context, generic *genericapiserver.GenericAPIServer, c Config) *Server {
	info := generic.SecureServingInfo
	s := &Server{listener: info.Listener, chance: c.Chance, minAge: minAge, open: map[*goawayConn]struct{}{}}
	if c.FrontProxyCA != nil {
		// This authenticator only decides whether a connection stays open, so it accepts any certificate from the CA.
		anyName := requestx509.UserConversionFunc(func([]*x509.Certificate) (*authenticator.Response, bool, error) { return nil, true, nil })
		s.frontProxy = requestx509.NewDynamic(c.FrontProxyCA.VerifyOptions, anyName)
	}
	// The same limits as in k8s.io/apiserver.
	const (
		idle   = 90 * time.Second
		upload = 256 << 10
	)
	streams := cmp.Or(info.HTTP2MaxStreamsPerConnection, 100)
	s.server = &http.Server{
		Handler: generic.Handler, TLSConfig: tlsConfig(ctx, info), MaxHeaderBytes: 1 << 20, IdleTimeout: idle, ReadHeaderTimeout: 32 * time.Second,
		// The default of 500 would refuse users with that many groups, because kube-aggregator sends each as one value.
		MaxHeaderValueCount: 16384,
		ErrorLog:            log.New(errorLog{klog.FromContext(ctx)}, "", 0),
		HTTP2: &http.HTTP2Config{
			MaxConcurrentStreams: streams, MaxReadFrameSize: upload,
			MaxReceiveBufferPerStream: upload, MaxReceiveBufferPerConnection: min(upload*streams, math.MaxInt32),
		},
		TLSNextProto: map[string]func(*http.Server, *tls.Conn, http.Handler){
			http2.NextProtoTLS: func(_ *http.Server, conn *tls.Conn, handler http.Handler) {
				s.serveHTTP2(conn, handler)
			},
		},
	}
	info.Listener = placeholderListener{Listener: info.Listener, closed: make(chan struct{})}
	return s
}

func (s *Server) serveHTTP2(conn *tls.Conn, next http.Handler) {
	c, opened := &goawayConn{Conn: conn}, time.Now()
	s.track(c, true)
	defer s.track(c, false)
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if rand.Float64() < s.chance && time.Since(opened) > s.minAge {
			c.goAway()
		}
		if s.frontProxy != nil {
			w = responsewriter.WrapForHTTP1Or2(keepAliveWriter{w, r, s.frontProxy})
		}
		next.ServeHTTP(w, r)
	})
	serveConn(s.server, c, handler)
}

func (s *Server) track(c *goawayConn, open bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if open {
		s.open[c] = struct{}{}
	} else {
		delete(s.open, c)
	}
}

// Serve accepts connections until the GenericAPIServer closes its listener. If serving stops for any other reason, Serve passes
// the error to onError.
func (s *Server) Serve(onError func(error)) {
	if err := s.server.ServeTLS(s.listener, "", ""); !errors.Is(err, net.ErrClosed) && !errors.Is(err, http.ErrServerClosed) {
		onError(fmt.Errorf("accepting connections: %w", err))
	}
}

// Shutdown closes all connections. Call it after the GenericAPIServer has stopped.
func (s *Server) Shutdown(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTimeout)
	defer cancel()
	if err := s.server.Shutdown(ctx); err == nil {
		return nil
	}
	return s.server.Close()
}

// Drain asks the clients of the open HTTP/2 connections to reconnect.
func (s *Server) Drain() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.open {
		// Use a goroutine, so that a client that has stopped reading does not block the other clients.
		go c.goAway()
	}
}

// placeholderListener replaces the GenericAPIServer's listener. It never accepts a connection. Closing it closes the real
// listener, so the upstream shutdown sequence still works.
type placeholderListener struct {
	net.Listener
	closed chan struct{}
}

// Accept implements net.Listener.
func (l placeholderListener) Accept() (net.Conn, error) {
	<-l.closed
	return nil, net.ErrClosed
}

// Close implements net.Listener. http.Server calls it only once.
func (l placeholderListener) Close() error {
	close(l.closed)
	return l.Listener.Close()
}
