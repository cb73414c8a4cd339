// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"context"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/apiserver/pkg/server/healthz"
	"k8s.io/utils/lru"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

const (
	// recheckPeriod is how often the watches of EndWhen are checked if no revocation changes.
	recheckPeriod    = 5 * time.Second
	maxCachedOrigins = 4096
)

// Enforcer rejects revoked client certificates on every request, even if the connection is already open or the authentication
// result is cached. It rejects all client certificates while this replica may have missed a revocation.
type Enforcer struct {
	// KeysConfirmedAt, if set, returns when the client CAs were last known to be current.
	KeysConfirmedAt func() time.Time

	// FindRecord, if set, returns the record of a certificate from one of the server's CAs, or nil.
	FindRecord func(context.Context, *x509.Certificate) (*pkiv1alpha1.IssuedCertificate, error)
	// IsOwn, if set, reports whether one of the server's CAs has signed a certificate.
	IsOwn func(*x509.Certificate) bool
	// CheckRestore fails for a chain whose revocation a restore may have lost.
	CheckRestore func(ctx context.Context, chain []*x509.Certificate) error

	mirror *Mirror
	// origins caches a recordedOrigin by the certificate's hash.
	origins *lru.Cache
	// clientCAs holds the CAs that authenticate clients. casChanged is signaled when they are reloaded.
	clientCAs  dynamiccertificates.CAContentProvider
	casChanged chan struct{}
	// casChangedAt is the time of the last reload.
	casChangedAt atomic.Pointer[time.Time]
	// watches is the set of open watches. Its keys have the type *openWatch.
	watches sync.Map
}

// recordedOrigin has the origin of a certificate's series, or "" if it is in none or has no record.
type recordedOrigin struct {
	origin    string
	hasRecord bool
}

// openWatch has the chain of a client certificate, if any, and a function that makes further checks of its credential.
type openWatch struct {
	chain   []*x509.Certificate
	invalid func() bool
	end     context.CancelFunc
}

// NewEnforcer returns an Enforcer. The caller must install Authenticator and Filter, and start Run.
func NewEnforcer(mirror *Mirror, clientCAs dynamiccertificates.CAContentProvider) *Enforcer {
	e := &Enforcer{mirror: mirror, origins: lru.New(maxCachedOrigins), clientCAs: clientCAs, casChanged: make(chan struct{}, 1)}
	e.CheckRestore = func(context.Context, []*x509.Certificate) error { return nil }
	clientCAs.AddListener(e)
	return e
}

// Enqueue implements dynamiccertificates.Listener.
func (e *Enforcer) Enqueue() {
	e.casChangedAt.Store(new(time.Now()))
	select {
	case e.casChanged <- struct{}{}:
	default: // already signaled
	}
}

// check fails if any certificate in chain is revoked. That includes intermediates, because a signer can issue CA
// certificates.
func (e *Enforcer) check(chain []*x509.Certificate) error {
	for _, certificate := range chain {
		if revocation := e.mirror.Lookup(certificate); revocation != nil {
			return fmt.Errorf("the client certificate is revoked by CertificateRevocation %s", revocation.Name)
		}
	}
	return nil
}

// seriesRevoked reports whether a certificate is in the series of a revoked one. That takes effect before each certificate
// of the series has its own revocation, which may have to wait for the Index. A renewal whose record a restore has lost
// never gets one, so a certificate without a record counts as revoked if it can be such a renewal.
func (e *Enforcer) seriesRevoked(ctx context.Context, certificate *x509.Certificate) (bool, error) {
	if e.FindRecord == nil || !e.mirror.anyOriginRevoked() {
		return false, nil
	}
	id := sha256.Sum256(certificate.Raw)
	value, cached := e.origins.Get(id)
	found, _ := value.(recordedOrigin)
	needsRecord := !found.hasRecord && e.IsOwn != nil && e.mirror.mayRenewRevoked(certificate) && e.IsOwn(certificate)
	if !cached || needsRecord { // the record may have been recovered since
		ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
		defer cancel()
		record, err := e.FindRecord(ctx, certificate)
		if errors.Is(err, errUnreadableRecord) { // such a certificate cannot renew itself, and must not lock out an administrator
			return false, nil
		} else if err != nil {
			return false, err
		}
		found.hasRecord = record != nil
		if record != nil && record.Spec.SelfRenewal != nil {
			found.origin = record.Spec.SelfRenewal.Origin
		}
		e.origins.Add(id, found)
	}
	return (needsRecord && !found.hasRecord) || e.mirror.OriginRevoked(found.origin), nil
}

// isLostRenewal is seriesRevoked for an open watch. It reads no record for a certificate that the revocations rule out.
func (e *Enforcer) isLostRenewal(ctx context.Context, certificate *x509.Certificate) bool {
	if !e.mirror.mayRenewRevoked(certificate) {
		return false
	}
	revoked, err := e.seriesRevoked(ctx, certificate)
	return revoked || err != nil
}

func peerCertificates(r *http.Request) []*x509.Certificate {
	if r.TLS == nil {
		return nil
	}
	return r.TLS.PeerCertificates
}

// Authenticator rejects requests that present a revoked certificate, and passes all others to the wrapped authenticator.
func (e *Enforcer) Authenticator(next authenticator.Request) authenticator.Request {
	return authenticator.RequestFunc(func(r *http.Request) (*authenticator.Response, bool, error) {
		if err := e.check(peerCertificates(r)); err != nil {
			return nil, false, err
		}
		if err := e.CheckRestore(r.Context(), peerCertificates(r)); err != nil {
			return nil, false, err
		}
		return next.AuthenticateRequest(r)
	})
}

// ReadyCheck fails while this replica may have missed a revocation or the retirement of a CA key.
func (e *Enforcer) ReadyCheck() healthz.HealthChecker {
	return healthz.NamedCheck("certificate-revocations", func(*http.Request) error { return e.ready() })
}

func (e *Enforcer) ready() error {
	if err := e.mirror.Check(); err != nil {
		return err
	}
	if e.KeysConfirmedAt != nil && tooOld(e.KeysConfirmedAt()) {
		return fmt.Errorf("the CA keys have not been confirmed for over %s", maxAge)
	}
	return nil
}

// waitReady waits briefly for the replica to become ready, so that requests do not fail just after the process starts or resumes
// from being suspended.
func (e *Enforcer) waitReady(r *http.Request) error {
	if e.ready() == nil {
		return nil
	}
	if err := e.mirror.Confirm(r.Context()); err != nil {
		return err
	}
	_ = wait.PollUntilContextTimeout(r.Context(), progressPeriod, confirmTimeout, true, func(context.Context) (bool, error) { return e.ready() == nil, nil })
	return e.ready()
}

// Filter adds the checks that an authenticator cannot make for requests with a client certificate. It returns 503 while
// the replica is not ready, and 401 if the certificate was revoked or its CA removed while the request was queued. It ends
// watches when their certificate expires, and registers them so that Run can end them.
func (e *Enforcer) Filter(next http.Handler, serializer runtime.NegotiatedSerializer, longRunning request.LongRunningRequestCheck) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		chain := peerCertificates(r)
		if len(chain) == 0 || isProbe(r) {
			next.ServeHTTP(w, r)
			return
		}
		var seriesRevoked bool
		err := e.waitReady(r)
		if err == nil {
			seriesRevoked, err = e.seriesRevoked(r.Context(), chain[0])
		}
		if err != nil {
			w.Header().Set("Retry-After", "1")
			responsewriters.ErrorNegotiated(apierrors.NewServiceUnavailable("client certificates cannot be checked: "+err.Error()), serializer, schema.GroupVersion{}, w, r)
			return
		}
		// Register the watch before the check below, so that either that check or Run sees a concurrent revocation.
		if info, ok := request.RequestInfoFrom(r.Context()); ok && longRunning(r, info) {
			watchCtx := r.Context()
			invalid := func() bool { return e.isLostRenewal(watchCtx, chain[0]) || e.CheckRestore(watchCtx, chain) != nil }
			ctx, stop := e.register(watchCtx, &openWatch{chain: chain, invalid: invalid})
			defer stop()
			defer time.AfterFunc(time.Until(expiry(chain)), stop).Stop()
			r = r.WithContext(ctx)
		}
		issuerRemoved := e.casChangedSince(r) && !Verifies(e.clientCAs, chain)
		if seriesRevoked || issuerRemoved || e.check(chain) != nil {
			responsewriters.ErrorNegotiated(apierrors.NewUnauthorized("Unauthorized"), serializer, schema.GroupVersion{}, w, r)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// EndWhen returns the context for a watch whose credential is not a client certificate. Run cancels it once invalid returns
// true, or if the replica is not ready. The caller must call stop.
func (e *Enforcer) EndWhen(ctx context.Context, invalid func() bool) (_ context.Context, stop func()) {
	return e.register(ctx, &openWatch{invalid: invalid})
}

func (e *Enforcer) register(ctx context.Context, watch *openWatch) (_ context.Context, stop func()) {
	ctx, watch.end = context.WithCancel(ctx)
	e.watches.Store(watch, nil)
	return ctx, func() {
		e.watches.Delete(watch)
		watch.end()
	}
}

func (e *Enforcer) casChangedSince(r *http.Request) bool {
	received, _ := request.ReceivedTimestampFrom(r.Context())
	changed := e.casChangedAt.Load()
	return changed != nil && !changed.Before(received)
}

// Verifies reports whether a client's chain leads to one of the CAs, which may be nil.
func Verifies(cas dynamiccertificates.CAContentProvider, chain []*x509.Certificate) bool {
	if cas == nil {
		return false
	}
	options, ok := cas.VerifyOptions()
	return ok && verifiedIssuer(chain, options) != nil
}

// expiry returns the earliest expiry time in a chain. It ignores expired intermediates, which verification cannot have used.
func expiry(chain []*x509.Certificate) time.Time {
	first := chain[0].NotAfter
	for _, intermediate := range chain[1:] {
		if intermediate.NotAfter.Before(first) && time.Now().Before(intermediate.NotAfter) {
			first = intermediate.NotAfter
		}
	}
	return first
}

// isProbe reports whether a request is for a health endpoint. Those must work while revocations are still loading.
func isProbe(r *http.Request) bool {
	first, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	return first == "readyz" || first == "livez" || first == "healthz"
}

// Run ends the watches whose credential is revoked or whose CA is retired, until ctx is done. While the replica is not
// ready, it ends all of them.
func (e *Enforcer) Run(ctx context.Context) {
	ticker, recheck := time.NewTicker(confirmPeriod), time.NewTicker(recheckPeriod)
	defer ticker.Stop()
	defer recheck.Stop()
	invalid := func(w *openWatch) bool { return w.invalid != nil && w.invalid() }
	var seen <-chan struct{}
	for {
		if changed := e.mirror.Changed(); changed != seen {
			seen = changed
			e.endWatches(func(w *openWatch) bool { return e.check(w.chain) != nil || invalid(w) })
		}
		select {
		case <-ctx.Done():
			return
		case <-seen:
		case <-recheck.C:
			e.endWatches(invalid)
		case <-ticker.C:
			if e.ready() != nil {
				e.endWatches(func(*openWatch) bool { return true })
			}
		case <-e.casChanged:
			if options, ok := e.clientCAs.VerifyOptions(); ok {
				e.endWatches(func(w *openWatch) bool { return w.chain != nil && verifiedIssuer(w.chain, options) == nil })
			}
		}
	}
}

func (e *Enforcer) endWatches(rejected func(*openWatch) bool) {
	e.watches.Range(func(key, _ any) bool {
		if watch := key.(*openWatch); rejected(watch) {
			watch.end()
		}
		return true
	})
}
