// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// ErrNoCheck means that a proxy does not pass the check on.
var ErrNoCheck = errors.New("the server does not respond to renewal checks")

// Checker asks a standalone server whether anything has changed for one certificate.
type Checker struct {
	url       url.URL
	transport http.RoundTripper
	// keepsConnection is true if another request follows the check.
	keepsConnection bool
}

// Checker returns a Checker that sends no credentials, and keeps no connection open.
func (c *Client) Checker() (Checker, error) { return newChecker(c.Config) }

func newChecker(config *rest.Config) (Checker, error) {
	given := config.Transport
	config = rest.AnonymousClientConfig(config)
	server, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return Checker{}, err
	}
	server = server.JoinPath(enrollauth.CheckPath)
	if given != nil {
		return Checker{url: *server, transport: attemptTransport{given}}, nil
	}
	// For one or two requests, HTTP/1.1 costs the server less than HTTP/2.
	transport := &http.Transport{Proxy: config.Proxy, Protocols: new(http.Protocols), IdleConnTimeout: time.Minute}
	transport.Protocols.SetHTTP1(true)
	if config.Proxy == nil {
		transport.Proxy = utilnet.NewProxierWithNoProxyCIDR(http.ProxyFromEnvironment)
	}
	transport.TLSClientConfig, err = rest.TLSConfigFor(config)
	if transport.TLSClientConfig != nil {
		// The handshake is most of the server's cost. Neither a check nor a renewal has a secret that needs a
		// post-quantum key exchange, and P-256 is faster in Go than X25519.
		transport.TLSClientConfig.CurvePreferences = []tls.CurveID{tls.CurveP256, tls.CurveP384}
	}
	return Checker{url: *server, transport: attemptTransport{transport}}, err
}

// NewIfUnchanged is like NewWithCertificate if the server's check still has a known tag, and otherwise returns nil. That shows
// which server it is, so it needs no discovery. The client's first request uses the connection of the check, and closes it.
func NewIfUnchanged(
	ctx context.Context, config *rest.Config, certificate *x509.Certificate, key crypto.Signer, check enrollauth.Check, known string, report Reporter,
) (*Client, error) {
	checker, err := newChecker(config)
	if err != nil {
		return nil, err
	}
	checker.keepsConnection = true
	if tag, err := checker.Tag(ctx, check, known); err != nil || tag != known {
		utilnet.CloseIdleConnectionsFor(checker.transport)
		if err != nil && InAttempt(ctx) && !errors.Is(err, ErrNoCheck) {
			return nil, err // the caller backs off
		}
		return nil, nil
	}
	group, err := newGroup(&rest.Config{
		Host: strings.TrimSuffix(checker.url.String(), enrollauth.CheckPath), UserAgent: config.UserAgent, Timeout: config.Timeout,
		WarningHandler: warningReporter(report), Transport: closingTransport{checker.transport},
		WrapTransport: enrollauth.Server{URL: config.Host}.SelfRenewal(certificate, key),
	}, certificatesv1.GroupName, pkiv1alpha1.GroupName, report)
	if err != nil {
		return nil, err
	}
	group.noLogin = true
	anonymous := rest.AnonymousClientConfig(config)
	anonymous.Transport = config.Transport
	return &Client{Config: anonymous, groups: []*Group{group}, pkiGroups: []string{pkiv1alpha1.GroupName}, report: report}, nil
}

// closingTransport closes the connection after each response.
type closingTransport struct{ next http.RoundTripper }

func (t closingTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	r = utilnet.CloneRequest(r)
	r.Close = true
	return t.next.RoundTrip(r)
}

// Tag returns a value that changes with anything that the certificate's machine reads from the server. It is empty if
// the certificate is revoked. known is the previous result, if any.
func (c Checker) Tag(ctx context.Context, check enrollauth.Check, known string) (string, error) {
	c.url.RawQuery = check.Query().Encode()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.url.String(), nil)
	if err != nil {
		return "", err
	}
	request.Close = !c.keepsConnection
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
