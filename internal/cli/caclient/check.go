// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
)

// ErrNoCheck means that the server is of an earlier release, or that a proxy does not pass the check on.
var ErrNoCheck = errors.New("the server does not respond to renewal checks")

// Checker asks a standalone server whether anything has changed for one certificate.
type Checker struct {
	url       string
	transport http.RoundTripper
}

// NewChecker returns a Checker that sends no credentials, and keeps no connection open.
func (c *Client) NewChecker(check enrollauth.Check) (Checker, error) {
	config := rest.AnonymousClientConfig(c.Config)
	server, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return Checker{}, err
	}
	server = server.JoinPath(enrollauth.CheckPath)
	server.RawQuery = check.Query().Encode()
	if c.Config.Transport != nil {
		return Checker{server.String(), attemptTransport{c.Config.Transport}}, nil
	}
	transport := &http.Transport{Proxy: config.Proxy, DisableKeepAlives: true}
	if config.Proxy == nil {
		transport.Proxy = utilnet.NewProxierWithNoProxyCIDR(http.ProxyFromEnvironment)
	}
	transport.TLSClientConfig, err = rest.TLSConfigFor(config)
	if transport.TLSClientConfig != nil {
		// The handshake is most of the server's cost. A check has no secret that needs a post-quantum key exchange, and
		// P-256 is faster in Go than X25519.
		transport.TLSClientConfig.CurvePreferences = []tls.CurveID{tls.CurveP256, tls.CurveP384}
	}
	return Checker{server.String(), attemptTransport{transport}}, err
}

// Tag returns a value that changes with anything that the certificate's machine reads from the server. It is empty if
// the certificate is revoked. known is the previous result, if any.
func (c Checker) Tag(ctx context.Context, known string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.url, nil)
	if err != nil {
		return "", err
	}
	if known != "" {
		request.Header.Set("If-None-Match", known)
	}
	// Use the transport directly, so that redirects are not followed.
	response, err := c.transport.RoundTrip(request)
	if err != nil {
		return "", fmt.Errorf("checking for changes at %s: %w", request.URL.Host, err)
	}
	defer response.Body.Close()
	switch code, tag := response.StatusCode, response.Header.Get("ETag"); {
	case code == http.StatusNotModified:
		return known, nil
	case code == http.StatusOK && tag != "" && response.ContentLength <= 0:
		return tag, nil
	case code == http.StatusGone:
		return "", nil
	case code >= http.StatusTooManyRequests:
		status := apierrors.NewGenericServerResponse(code, "", schema.GroupResource{}, "", "", 0, true)
		return "", fmt.Errorf("checking for changes at %s: status %d: %w", request.URL.Host, code, status)
	}
	return "", ErrNoCheck
}
