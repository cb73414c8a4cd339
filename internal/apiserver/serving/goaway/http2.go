// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package goaway

import (
	"net"
	"net/http"

	"golang.org/x/net/http2"
)

// serveConn serves HTTP/2 on conn with the settings of base. It does not pass base as BaseConfig, from which
// http2.Server does not copy MaxHeaderValueCount.
//
//nolint:staticcheck // the HTTP/2 server in net/http does not accept a wrapped connection
func serveConn(base *http.Server, conn net.Conn, handler http.Handler) {
	settings := &http.Server{
		MaxHeaderBytes: base.MaxHeaderBytes, MaxHeaderValueCount: base.MaxHeaderValueCount,
		IdleTimeout: base.IdleTimeout, ErrorLog: base.ErrorLog, HTTP2: base.HTTP2,
	}
	server := &http2.Server{}
	if err := http2.ConfigureServer(settings, server); err != nil {
		base.ErrorLog.Printf("configuring HTTP/2: %v", err)
		return
	}
	server.ServeConn(conn, &http2.ServeConnOpts{Handler: handler})
}
