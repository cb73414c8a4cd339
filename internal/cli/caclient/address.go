// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/enrollauth"
)

// Address is what a machine without a kubeconfig needs to reach a server and verify it.
type Address struct {
	URL string
	// Name is the name to verify in the serving certificate, if it differs from the URL's host.
	Name string
	// Roots holds the server's root certificates in PEM form. If it is empty, the system's roots are used.
	Roots string
	// Proxy is the URL of the proxy. If it is empty, the environment selects one.
	Proxy string
}

// ParseServer checks the URL of a server that machines enroll with. The scheme may be omitted.
func ParseServer(text string) (*url.URL, error) {
	if !strings.Contains(text, "://") {
		text = "https://" + text
	}
	server, err := url.Parse(strings.TrimSuffix(text, "/"))
	if err != nil || server.Scheme != "https" || server.Hostname() == "" || server.User != nil || server.RawQuery+server.Fragment != "" {
		return nil, errors.New("must have the form https://host[:port][/path]")
	}
	return server, nil
}

// AddressOf returns the address in a client configuration. It fails unless the configuration verifies the server.
func AddressOf(config *rest.Config) (Address, error) {
	server, err := ParseServer(config.Host)
	if err != nil || config.Insecure {
		return Address{}, errors.New("your kubeconfig does not verify the server with TLS")
	}
	content := config.CAData
	if len(content) == 0 && config.CAFile != "" {
		if content, err = userfile.ReadCredential(config.CAFile); err != nil {
			return Address{}, err
		}
	}
	address := Address{URL: server.String(), Name: config.ServerName}
	if config.Proxy != nil {
		if proxy, err := config.Proxy(&http.Request{URL: server}); err == nil && proxy != nil {
			address.Proxy = proxy.String()
		}
	}
	if len(content) == 0 {
		return address, nil
	}
	// Re-encoding the certificates drops any private key in the same file.
	roots, _, err := userfile.TrustBundle(content)
	if err != nil {
		return Address{}, fmt.Errorf("the CA of %s: %w", config.Host, err)
	}
	return address.withRoots(roots), nil
}

// Config returns a client configuration without credentials.
func (a Address) Config() *rest.Config {
	return &rest.Config{
		Host: a.URL, Proxy: a.proxy(),
		ServerName: a.Name, CAData: []byte(a.Roots),
	}
}

func (a Address) proxy() func(*http.Request) (*url.URL, error) {
	if a.Proxy == "" {
		return nil
	}
	return func(*http.Request) (*url.URL, error) { return url.Parse(a.Proxy) }
}

func (a Address) roots() []*x509.Certificate {
	roots, _, _ := userfile.TrustBundle([]byte(a.Roots)) // Config passes invalid roots on, so that connecting fails
	return roots
}

func (a Address) withRoots(roots []*x509.Certificate) Address {
	a.Roots = string(userfile.EncodeCertificates(roots...))
	return a
}

func (a Address) server() enrollauth.Server {
	return enrollauth.Server{URL: a.URL, Name: a.Name, Roots: a.roots(), Proxy: a.proxy()}
}

// Fingerprints returns the values with which Discover recognizes the server. If leafOnly is true, they identify only its current
// serving certificate.
func (a Address) Fingerprints(ctx context.Context) (_ []string, leafOnly bool, _ error) {
	return a.server().Pins(ctx)
}

// Discover returns the address with the server's roots, if one of them has one of the fingerprints. It sends no credentials.
func (a Address) Discover(ctx context.Context, fingerprints []string) (Address, error) {
	roots, err := a.server().Discover(ctx, fingerprints)
	return a.withRoots(roots), err
}

// Refresh returns the address with the current roots of the server's CA. After an error it returns the address unchanged.
func (c *Client) Refresh(ctx context.Context, a Address) (Address, error) {
	if a.Roots == "" {
		return a, nil
	}
	roots, err := a.server().CurrentRoots(ctx)
	if err != nil {
		c.rootsUnread.Store(true)
		return a, fmt.Errorf("reading the roots of %s: %w", a.URL, err)
	}
	return a.withRoots(roots), nil
}

// RootsUnread reports whether Refresh has failed, which callers treat only as a warning.
func (c *Client) RootsUnread() bool { return c.rootsUnread.Load() }
