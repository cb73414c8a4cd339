// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn

import (
	"crypto/sha256"
	"crypto/x509"
	"net/http"
	"slices"
	"time"

	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/authenticatorfactory"
	"k8s.io/apiserver/pkg/authentication/group"
	"k8s.io/apiserver/pkg/authentication/request/headerrequest"
	requestx509 "k8s.io/apiserver/pkg/authentication/request/x509"
	"k8s.io/utils/lru"
)

const (
	// maxCacheEntries is the size of each LRU cache of verified certificates.
	maxCacheEntries = 1000
	// maxCachedCertificateSize is the size in bytes of the largest certificate that is cached. It limits a cache to a few megabytes.
	maxCachedCertificateSize = 8 << 10
)

// certificateCache skips signature verification for client certificates that it has already verified against the current CAs.
// Without the cache, k8s.io/apiserver verifies the chain on every request, which accounts for a fifth of the cost of a GET. With
// the cache, it still checks expiry and key usage on every request.
type certificateCache struct {
	// The delegate handles every request that the cache cannot authenticate.
	delegate authenticator.Request
	roots    requestx509.VerifyOptionFunc
	// newAuthenticator returns the authenticator to cache for a client certificate, or nil if the certificate must not be cached.
	// Its leafOnly argument provides verification options that trust only the client certificate itself.
	newAuthenticator func(client *x509.Certificate, leafOnly requestx509.VerifyOptionFunc) authenticator.Request
	// The entries cache maps the SHA-256 hash of a certificate to its *cacheEntry. The *x509.Certificate pointer cannot be the
	// key, because crypto/tls parses the certificate again for each connection.
	entries *lru.Cache
}

type cacheEntry struct {
	// The entry is valid only while the CA pool is unchanged and the client presents the same intermediate certificates.
	roots             *x509.CertPool
	intermediatesHash [sha256.Size]byte
	// expiresAt is when the verified chain expires.
	expiresAt time.Time
	request   authenticator.Request
}

func (e *cacheEntry) isValid(options x509.VerifyOptions, intermediates []*x509.Certificate) bool {
	now := options.CurrentTime
	if now.IsZero() {
		now = time.Now()
	}
	return e.roots == options.Roots && e.intermediatesHash == digest(intermediates) && !now.After(e.expiresAt)
}

func digest(certificates []*x509.Certificate) (sum [sha256.Size]byte) {
	if len(certificates) == 0 {
		return sum
	}
	all := sha256.New()
	for _, c := range certificates {
		_, _ = all.Write(c.Raw) // DER is self-delimiting, so no separator is needed
	}
	all.Sum(sum[:0])
	return sum
}

// WithCertificateCache wraps an authenticator so that the signature of each client certificate is verified only once. The results
// do not change. proxies may be nil. The delegate must try front-proxy headers first and client certificates second, as
// authenticatorfactory.DelegatingAuthenticatorConfig does.
func WithCertificateCache(delegate authenticator.Request, clientCAs requestx509.VerifyOptionFunc, proxies *authenticatorfactory.RequestHeaderConfig) authenticator.Request {
	direct := cacheUsers(delegate, clientCAs)
	if proxies == nil {
		return direct
	}
	proxied := cacheProxies(delegate, proxies)
	return authenticator.RequestFunc(func(r *http.Request) (*authenticator.Response, bool, error) {
		if slices.ContainsFunc(proxies.UsernameHeaders.Value(), func(header string) bool { return r.Header.Get(header) != "" }) {
			return proxied.AuthenticateRequest(r)
		}
		return direct.AuthenticateRequest(r)
	})
}

// cacheUsers caches the verification of client certificates. The delegate must try client certificates before any other method.
func cacheUsers(delegate authenticator.Request, roots requestx509.VerifyOptionFunc) authenticator.Request {
	return newCertificateCache(delegate, roots, func(client *x509.Certificate, leafOnly requestx509.VerifyOptionFunc) authenticator.Request {
		identity, ok, err := group.NewAuthenticatedGroupAdder(authenticator.RequestFunc(func(*http.Request) (*authenticator.Response, bool, error) {
			return requestx509.CommonNameUserConversion([]*x509.Certificate{client})
		})).AuthenticateRequest(nil)
		if !ok || err != nil {
			return nil
		}
		return requestx509.NewDynamic(leafOnly, requestx509.UserConversionFunc(func([]*x509.Certificate) (*authenticator.Response, bool, error) {
			response := *identity
			return &response, true, nil
		}))
	})
}

// cacheProxies caches the verification of front-proxy certificates. The delegate must try the front proxy before any other
// method.
func cacheProxies(delegate authenticator.Request, proxies *authenticatorfactory.RequestHeaderConfig) authenticator.Request {
	return newCertificateCache(delegate, proxies.CAContentProvider.VerifyOptions, func(_ *x509.Certificate, leafOnly requestx509.VerifyOptionFunc) authenticator.Request {
		return group.NewAuthenticatedGroupAdder(headerAuthenticator(proxies, leafOnly))
	})
}

func headerAuthenticator(proxies *authenticatorfactory.RequestHeaderConfig, roots requestx509.VerifyOptionFunc) authenticator.Request {
	return headerrequest.NewDynamicVerifyOptionsSecure(roots, proxies.AllowedClientNames,
		proxies.UsernameHeaders, proxies.UIDHeaders, proxies.GroupHeaders, proxies.ExtraHeaderPrefixes)
}

func newCertificateCache(next authenticator.Request, roots requestx509.VerifyOptionFunc,
	newAuthenticator func(*x509.Certificate, requestx509.VerifyOptionFunc) authenticator.Request) authenticator.Request {
	return &certificateCache{delegate: next, roots: roots, newAuthenticator: newAuthenticator, entries: lru.New(maxCacheEntries)}
}

func (c *certificateCache) AuthenticateRequest(r *http.Request) (*authenticator.Response, bool, error) {
	if r.TLS == nil || len(r.TLS.PeerCertificates) == 0 {
		return c.delegate.AuthenticateRequest(r)
	}
	options, ok := c.roots()
	if !ok {
		return c.delegate.AuthenticateRequest(r)
	}
	client, intermediates := r.TLS.PeerCertificates[0], r.TLS.PeerCertificates[1:]
	key := sha256.Sum256(client.Raw)
	if found, ok := c.entries.Get(key); ok && found.(*cacheEntry).isValid(options, intermediates) {
		if response, ok, err := found.(*cacheEntry).request.AuthenticateRequest(r); ok && err == nil {
			return response, true, nil
		}
		return c.delegate.AuthenticateRequest(r)
	}
	response, ok, err := c.delegate.AuthenticateRequest(r)
	if ok && err == nil && len(client.Raw) <= maxCachedCertificateSize {
		if v := c.verify(options, client, intermediates); v != nil {
			c.entries.Add(key, v)
		}
	}
	return response, ok, err
}

// verify returns a cache entry, or nil if the CAs did not issue the certificate. This check is needed even though the delegate
// accepted the request, because it may have used another credential, such as a token.
func (c *certificateCache) verify(options x509.VerifyOptions, client *x509.Certificate, intermediates []*x509.Certificate) *cacheEntry {
	chainOptions := options
	if chainOptions.Intermediates == nil {
		chainOptions.Intermediates = x509.NewCertPool()
		for _, intermediate := range intermediates {
			chainOptions.Intermediates.AddCert(intermediate)
		}
	}
	chains, err := client.Verify(chainOptions)
	if err != nil {
		return nil
	}
	leafPool := x509.NewCertPool()
	leafPool.AddCert(client)
	request := c.newAuthenticator(client, func() (x509.VerifyOptions, bool) {
		now, ok := c.roots()
		now.Roots = leafPool
		return now, ok
	})
	if request == nil {
		return nil
	}
	return &cacheEntry{roots: options.Roots, intermediatesHash: digest(intermediates), expiresAt: latestExpiry(chains), request: request}
}

// latestExpiry returns when the longest-lived chain expires. A chain expires with its earliest-expiring certificate.
func latestExpiry(chains [][]*x509.Certificate) (last time.Time) {
	for _, chain := range chains {
		first := chain[0].NotAfter
		for _, issuer := range chain[1:] {
			if issuer.NotAfter.Before(first) {
				first = issuer.NotAfter
			}
		}
		if first.After(last) {
			last = first
		}
	}
	return last
}
