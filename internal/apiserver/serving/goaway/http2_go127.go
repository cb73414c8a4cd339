// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

//go:build go1.27 && !http2legacy

package goaway

import (
	"net"
	"net/http"

	"golang.org/x/net/http2"
)

// limitHeaderValues sets the limit of k8s.io/apiserver. The default of 500 would refuse users with that many groups,
// because kube-aggregator sends each group as one value.
func limitHeaderValues(server *http.Server) { server.MaxHeaderValueCount = 16384 }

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
