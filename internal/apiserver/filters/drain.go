// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package filters

import (
	"net/http"

	"k8s.io/streaming/pkg/httpstream"
)

// WithConnectionDrain adds "Connection: close" to HTTP/1 responses after the shutdown channel is closed, so that clients
// reconnect to another replica. HTTP/2 connections are drained with GOAWAY instead. Upgrades are exempt, because a SPDY
// client rejects a response with that header.
func WithConnectionDrain(next http.Handler, shutdown <-chan struct{}) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-shutdown:
			if r.ProtoMajor == 1 && !httpstream.IsUpgradeRequest(r) {
				w.Header().Set("Connection", "close")
			}
		default:
		}
		next.ServeHTTP(w, r)
	})
}
