// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"context"
	"crypto/x509"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
)

// syncTimeout is how long a request waits for the revocations at startup.
const syncTimeout = 5 * time.Second

// Enforcer rejects revoked client certificates on every request, whatever the connection or an authenticator has cached.
type Enforcer struct {
	set *Set
	// clientCAs authenticate clients. casChanged is signaled when they are reloaded.
	clientCAs  dynamiccertificates.CAContentProvider
	casChanged chan struct{}
	// watches is the set of open *openWatch.
	watches sync.Map
}

type openWatch struct {
	chain []*x509.Certificate
	end   context.CancelFunc
}

// NewEnforcer returns an Enforcer. It needs Authenticator, Filter and Run to take full effect.
func NewEnforcer(set *Set, clientCAs dynamiccertificates.CAContentProvider) *Enforcer {
	e := &Enforcer{set: set, clientCAs: clientCAs, casChanged: make(chan struct{}, 1)}
	clientCAs.AddListener(e)
	return e
}

// Enqueue implements dynamiccertificates.Listener.
func (e *Enforcer) Enqueue() {
	select {
	case e.casChanged <- struct{}{}:
	default: // already signaled
	}
}

// check also covers intermediates, because a signer can issue CA certificates.
func (e *Enforcer) check(chain []*x509.Certificate) error {
	for _, certificate := range chain {
		if revocation := e.set.Lookup(certificate); revocation != nil {
			return fmt.Errorf("the client certificate is revoked by CertificateRevocation %s", revocation.Name)
		}
	}
	return nil
}

func peerCertificates(r *http.Request) []*x509.Certificate {
	if r.TLS == nil {
		return nil
	}
	return r.TLS.PeerCertificates
}

// Authenticator fails requests that present a revoked certificate, and passes the others to next.
func (e *Enforcer) Authenticator(next authenticator.Request) authenticator.Request {
	return authenticator.RequestFunc(func(r *http.Request) (*authenticator.Response, bool, error) {
		if err := e.check(peerCertificates(r)); err != nil {
			return nil, false, err
		}
		return next.AuthenticateRequest(r)
	})
}

// Filter covers what authentication cannot: it holds back requests with a client certificate until the revocations are
// loaded, rejects those that were revoked while they were queued, and lets Run end their watches.
func (e *Enforcer) Filter(next http.Handler, serializer runtime.NegotiatedSerializer) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		chain := peerCertificates(r)
		if len(chain) == 0 || isProbe(r) {
			next.ServeHTTP(w, r)
			return
		}
		if !e.waitForSync(r.Context()) {
			err := apierrors.NewServiceUnavailable("client certificates cannot be checked until the certificate revocations are loaded")
			w.Header().Set("Retry-After", "1")
			responsewriters.ErrorNegotiated(err, serializer, schema.GroupVersion{}, w, r)
			return
		}
		// Registering before the check leaves no moment in which a revocation could be missed.
		if info, ok := request.RequestInfoFrom(r.Context()); ok && info.Verb == "watch" {
			ctx, cancel := context.WithCancel(r.Context())
			defer cancel()
			watch := &openWatch{chain: chain, end: cancel}
			e.watches.Store(watch, nil)
			defer e.watches.Delete(watch)
			r = r.WithContext(ctx)
		}
		if e.check(chain) != nil {
			responsewriters.ErrorNegotiated(apierrors.NewUnauthorized("Unauthorized"), serializer, schema.GroupVersion{}, w, r)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// isProbe reports whether a request asks why the server is not ready, which must work while revocations are loading.
func isProbe(r *http.Request) bool {
	first, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	return first == "readyz" || first == "livez" || first == "healthz"
}

func (e *Enforcer) waitForSync(ctx context.Context) bool {
	select {
	case <-e.set.Synced():
		return true
	default:
	}
	select {
	case <-e.set.Synced():
		return true
	case <-ctx.Done():
	case <-time.After(syncTimeout):
	}
	return false
}

// Run ends the watches of certificates that are revoked, or whose CA is retired, until ctx is done. Their clients get
// 401 when they reconnect.
func (e *Enforcer) Run(ctx context.Context) {
	for {
		changed := e.set.Changed()
		e.endWatches(func(chain []*x509.Certificate) bool { return e.check(chain) != nil })
		select {
		case <-ctx.Done():
			return
		case <-changed:
		case <-e.casChanged:
			if options, ok := e.clientCAs.VerifyOptions(); ok {
				e.endWatches(func(chain []*x509.Certificate) bool { return verifiedIssuer(chain, options) == nil })
			}
		}
	}
}

func (e *Enforcer) endWatches(rejected func(chain []*x509.Certificate) bool) {
	e.watches.Range(func(key, _ any) bool {
		if watch := key.(*openWatch); rejected(watch.chain) {
			watch.end()
		}
		return true
	})
}
