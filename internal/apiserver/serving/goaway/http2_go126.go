// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build !go1.27 || http2legacy

package goaway

import (
	"net"
	"net/http"

	"golang.org/x/net/http2"
)

// limitHeaderValues does nothing, because this implementation of HTTP/2 does not count header values.
func limitHeaderValues(*http.Server) {}

// serveConn serves HTTP/2 on conn with the settings of base. http2.Server takes all except IdleTimeout from BaseConfig.
//
//nolint:staticcheck // the HTTP/2 server in net/http does not accept a wrapped connection
func serveConn(base *http.Server, conn net.Conn, handler http.Handler) {
	server := &http2.Server{IdleTimeout: base.IdleTimeout}
	server.ServeConn(conn, &http2.ServeConnOpts{BaseConfig: base, Handler: handler})
}
