// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollauth

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/util/cert"
)

// RootsPath is followed by the fingerprint of a root. Without authentication, the server responds with all roots of that CA.
const RootsPath = "/pki/roots/"

const (
	// A pin is a root's fingerprint or, if the server cannot supply that root, the root itself.
	fingerprintPin = "sha256:"
	certificatePin = "cert:"

	rootsTimeout  = 30 * time.Second
	maxRootsBytes = 1 << 20
)

var fingerprintPattern = regexp.MustCompile(`^[0-9a-f]{64}$`)

// Fingerprint returns the SHA-256 hash of a certificate in lowercase hexadecimal.
func Fingerprint(certificate *x509.Certificate) string { return hash(certificate.Raw) }

// Server is a standalone server, and what a client trusts for it. Its methods send no credentials.
type Server struct {
	URL string
	// Name is the name to verify in the serving certificate. The default is the URL's host.
	Name string
	// Roots verify the serving certificate. If there are none, the system's roots do.
	Roots []*x509.Certificate
	// Proxy selects the proxy. The default is that of the environment.
	Proxy func(*http.Request) (*url.URL, error)
}

// Handshake is what a TLS server shows to a client that does not verify it.
type Handshake struct {
	Chain []*x509.Certificate
	// AsksForCertificate is true for a Pinnace server, but not for most load balancers that end TLS.
	AsksForCertificate bool
}

// Handshake connects to the server without verifying it.
func (s Server) Handshake(ctx context.Context) (Handshake, error) {
	response, err := s.get(ctx, "", false)
	if len(response.presented) == 0 {
		return Handshake{}, err
	}
	return Handshake{Chain: response.presented, AsksForCertificate: response.asksForCertificate}, nil
}

// RootsOfCA returns the current roots of the server's CA that has the given root, or none if there is no such CA.
func (s Server) RootsOfCA(ctx context.Context, root *x509.Certificate) ([]*x509.Certificate, error) {
	response, err := s.get(ctx, Fingerprint(root), true)
	return response.roots, err
}

// Pins returns what a new machine passes to Discover. leafOnly is true if they identify the serving certificate and not a CA, so
// that the machine will not trust the next serving certificate.
func (s Server) Pins(ctx context.Context) (pins []string, leafOnly bool, _ error) {
	response, err := s.get(ctx, "", true)
	if err != nil {
		return nil, false, err
	}
	presented := response.presented
	// An administrator's kubeconfig trusts everything in --tls-cert-file. Prefer a root that outlasts that file.
	selfSigned := slices.DeleteFunc(slices.Clone(s.Roots), func(c *x509.Certificate) bool { return c.CheckSignatureFrom(c) != nil })
	issuers := slices.DeleteFunc(slices.Clone(s.Roots), presented[0].Equal)
	public := s.rootsOf(presented, nil)
	roots := slices.Concat(s.rootsOf(presented, selfSigned), public, s.rootsOf(presented, issuers), presented[:1])
	root := roots[0]
	if response, err = s.get(ctx, Fingerprint(root), true); err != nil {
		return nil, false, err
	}
	for _, current := range response.roots {
		pins = append(pins, fingerprintPin+Fingerprint(current))
	}
	switch {
	case len(pins) > 0:
		return pins, false, nil
	case slices.ContainsFunc(slices.Concat(presented, public), root.Equal):
		return []string{fingerprintPin + Fingerprint(root)}, root.Equal(presented[0]), nil
	}
	return []string{certificatePin + base64.RawURLEncoding.EncodeToString(root.Raw)}, false, nil
}

// Discover returns the roots to trust for a server of which only pins are known, or nil if those are the system's roots. It fails
// unless a pinned certificate verifies the serving certificate. s.Roots is ignored.
func (s Server) Discover(ctx context.Context, pins []string) ([]*x509.Certificate, error) {
	fingerprints, candidates, err := parsePins(pins)
	if err != nil {
		return nil, err
	}
	var presented []*x509.Certificate
	for _, fingerprint := range fingerprints {
		// Nothing from this unverified connection is used unless it matches a pin.
		response, err := s.get(ctx, fingerprint, false)
		if err != nil {
			return nil, err
		}
		presented, candidates = response.presented, slices.Concat(candidates, response.roots, response.presented)
	}
	pinned := func(c *x509.Certificate) bool { return slices.Contains(fingerprints, Fingerprint(c)) }
	s.Roots = slices.DeleteFunc(candidates, func(c *x509.Certificate) bool { return !pinned(c) })
	if len(s.Roots) > 0 {
		return s.CurrentRoots(ctx)
	}
	if slices.ContainsFunc(s.rootsOf(presented, nil), pinned) {
		return nil, nil
	}
	return nil, fmt.Errorf("no root of %s has the given fingerprint: it is another server, or its CA was replaced", s.URL)
}

// CurrentRoots returns the roots that replace s.Roots, which follows a rotation of the server's CA. They are unchanged if the
// server does not run the CA of its serving certificate.
func (s Server) CurrentRoots(ctx context.Context) ([]*x509.Certificate, error) {
	if len(s.Roots) == 0 {
		return nil, nil
	}
	for _, root := range s.Roots {
		response, err := s.get(ctx, Fingerprint(root), true)
		if err != nil {
			return nil, err
		}
		if len(response.roots) > 0 && len(s.rootsOf(response.presented, response.roots)) > 0 {
			return response.roots, nil
		}
	}
	return s.Roots, nil
}

func parsePins(pins []string) (fingerprints []string, certificates []*x509.Certificate, _ error) {
	if len(pins) == 0 {
		return nil, nil, errors.New("the fingerprint of the server's root is missing")
	}
	for _, pin := range pins {
		fingerprint := strings.ReplaceAll(strings.TrimPrefix(strings.ToLower(pin), fingerprintPin), ":", "")
		if encoded, found := strings.CutPrefix(pin, certificatePin); found {
			der, _ := base64.RawURLEncoding.DecodeString(encoded) // parsing fails if this did
			certificate, err := x509.ParseCertificate(der)
			if err != nil {
				return nil, nil, fmt.Errorf("the certificate after %q is damaged: %w", certificatePin, err)
			}
			fingerprint, certificates = Fingerprint(certificate), append(certificates, certificate)
		}
		if !fingerprintPattern.MatchString(fingerprint) {
			return nil, nil, fmt.Errorf("a fingerprint must be %q and 64 hexadecimal digits", fingerprintPin)
		}
		fingerprints = append(fingerprints, fingerprint)
	}
	return fingerprints, certificates, nil
}

// rootsOf returns those of the trusted certificates that verify the server's chain. Without any, it uses the system's roots.
func (s Server) rootsOf(presented, trusted []*x509.Certificate) (roots []*x509.Certificate) {
	address, _ := url.Parse(s.URL) // get has checked it
	chains, _ := presented[0].Verify(x509.VerifyOptions{
		DNSName: cmp.Or(s.Name, address.Hostname()), Intermediates: pool(presented[1:]), Roots: pool(trusted),
	})
	for _, chain := range chains {
		roots = append(roots, chain[len(chain)-1])
	}
	return roots
}

// pool returns nil if there are no certificates.
func pool(certificates []*x509.Certificate) *x509.CertPool {
	if len(certificates) == 0 {
		return nil
	}
	p := x509.NewCertPool()
	for _, certificate := range certificates {
		p.AddCert(certificate)
	}
	return p
}

type rootsResponse struct {
	// presented is the server's TLS chain. roots is empty if the server does not know the fingerprint.
	presented, roots   []*x509.Certificate
	asksForCertificate bool
}

func (s Server) get(ctx context.Context, fingerprint string, verify bool) (rootsResponse, error) {
	if address, err := url.Parse(s.URL); err != nil || address.Scheme != "https" || address.Hostname() == "" {
		return rootsResponse{}, fmt.Errorf("the server's address %q must have the form https://HOST:PORT", s.URL)
	}
	ctx, cancel := context.WithTimeout(ctx, rootsTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimSuffix(s.URL, "/")+RootsPath+fingerprint, nil)
	if err != nil {
		return rootsResponse{}, err
	}
	var result rootsResponse
	config := &tls.Config{ServerName: s.Name, RootCAs: pool(s.Roots), InsecureSkipVerify: !verify}
	config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		result.asksForCertificate = true
		return &tls.Certificate{}, nil
	}
	// Use the transport directly, so that redirects are not followed.
	transport := &http.Transport{Proxy: s.Proxy, DisableKeepAlives: true, TLSClientConfig: config}
	if s.Proxy == nil {
		transport.Proxy = utilnet.NewProxierWithNoProxyCIDR(http.ProxyFromEnvironment)
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return rootsResponse{}, fmt.Errorf("fetching the roots of %s: %w", s.URL, err)
	}
	defer response.Body.Close()
	result.presented = response.TLS.PeerCertificates
	if response.StatusCode >= http.StatusTooManyRequests {
		status := apierrors.NewGenericServerResponse(response.StatusCode, "", schema.GroupResource{}, "", "", 0, true)
		return result, fmt.Errorf("fetching the roots of %s: status %d: %w", s.URL, response.StatusCode, status)
	} else if response.StatusCode != http.StatusOK {
		return result, nil
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, maxRootsBytes))
	if err != nil {
		return rootsResponse{}, fmt.Errorf("fetching the roots of %s: %w", s.URL, err)
	}
	result.roots, _ = cert.ParseCertsPEM(body) // a server that is not Pinnace can respond with anything
	return result, nil
}
