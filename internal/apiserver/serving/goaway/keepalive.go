// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package goaway

import (
	"net/http"

	"k8s.io/apiserver/pkg/authentication/authenticator"
)

// keepAliveWriter removes "Connection: close" from responses to kube-aggregator. k8s.io/apiserver sets this header for
// unauthenticated requests, but the aggregator sends all users' requests over one connection, so closing it would affect every
// user.
//
// The peer's certificate is verified for each response, because the peer may connect before the front proxy CA has been loaded.
type keepAliveWriter struct {
	http.ResponseWriter
	request    *http.Request
	frontProxy authenticator.Request
}

// Unwrap implements responsewriter.UserProvidedDecorator.
func (w keepAliveWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// WriteHeader implements http.ResponseWriter.
func (w keepAliveWriter) WriteHeader(code int) {
	w.keepOpen()
	w.ResponseWriter.WriteHeader(code)
}

// Write implements http.ResponseWriter.
func (w keepAliveWriter) Write(data []byte) (int, error) {
	w.keepOpen()
	return w.ResponseWriter.Write(data)
}

func (w keepAliveWriter) keepOpen() {
	if w.Header().Get("Connection") == "" {
		return
	}
	if _, ok, err := w.frontProxy.AuthenticateRequest(w.request); ok && err == nil {
		w.Header().Del("Connection")
	}
}
