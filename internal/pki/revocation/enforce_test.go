// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"math/big"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	grpcstatus "google.golang.org/grpc/status"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/client-go/kubernetes/scheme"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

// filterTest sends requests through an Enforcer's filter. A request for /watch lasts until the filter ends it.
type filterTest struct {
	*testing.T
	*Enforcer
}

func newFilterTest(t *testing.T, exclusive bool) filterTest {
	f := filterTest{t, NewEnforcer(NewMirror(exclusive), dynamiccertificates.NewUnionCAContentProvider())}
	go f.Enforcer.Run(t.Context())
	return f
}

// want sends a request, checks its status code, and returns how long it took on the fake clock.
func (f filterTest) want(code int, path string, chain ...*x509.Certificate) time.Duration {
	f.Helper()
	isWatch := func(r *http.Request, _ *request.RequestInfo) bool { return r.URL.Path == "/watch" }
	filter := f.Filter(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if isWatch(r, nil) {
			<-r.Context().Done()
		}
	}), scheme.Codecs, isWatch)
	ctx, cancel := context.WithTimeout(request.WithRequestInfo(f.Context(), &request.RequestInfo{}), time.Hour)
	defer cancel()
	r, w, began := httptest.NewRequestWithContext(ctx, http.MethodGet, path, nil), httptest.NewRecorder(), time.Now()
	r.TLS = &tls.ConnectionState{PeerCertificates: chain}
	filter.ServeHTTP(w, r)
	if w.Code != code {
		f.Errorf("%s with %d certificates: got %d, want %d", path, len(chain), w.Code, code)
	}
	return time.Since(began)
}

func certificate(issuer string, lifetime time.Duration) *x509.Certificate {
	return &x509.Certificate{SerialNumber: big.NewInt(1), RawIssuer: []byte(issuer), NotAfter: time.Now().Add(lifetime)}
}

func TestFilterWaitsForRevocationsAtStartup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, revoked, otherCA := newFilterTest(t, true), certificate("a", time.Hour), certificate("b", time.Hour)
		f.want(http.StatusServiceUnavailable, "/api", revoked)
		f.want(http.StatusOK, "/readyz", revoked)
		f.want(http.StatusOK, "/api")

		time.AfterFunc(time.Second, func() {
			status := pkiv1alpha1.CertificateRevocationStatus{SerialNumber: "01", Issuers: [][]byte{revoked.RawIssuer}}
			f.mirror.update([]*entry{newEntry(&pkiv1alpha1.CertificateRevocation{Status: status})}, nil)
			f.mirror.confirmed(time.Now())
		})
		f.want(http.StatusUnauthorized, "/api", revoked)
		f.want(http.StatusOK, "/api", otherCA)
		f.want(http.StatusUnauthorized, "/api", otherCA, revoked)
	})
}

func TestFilterRejectsCertificatesWithoutConfirmation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, valid := newFilterTest(t, false), certificate("a", time.Hour)
		f.mirror.confirmed(time.Now())
		f.mirror.failed(errors.New("no leader"))
		f.want(http.StatusOK, "/api", valid)
		if took := f.want(http.StatusOK, "/watch", valid); took != maxAge+confirmPeriod {
			t.Errorf("the watch ended after %s, want %s", took, maxAge+confirmPeriod)
		}
		f.want(http.StatusServiceUnavailable, "/api", valid)
		f.want(http.StatusOK, "/api")

		// After the process was paused, a request waits until the revocations are confirmed to be current, instead of failing.
		time.AfterFunc(time.Second, func() { f.mirror.confirmed(time.Now()) })
		f.want(http.StatusOK, "/api", valid)
	})
}

func TestFilterRejectsCertificatesWithOutdatedKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		enforcer := NewEnforcer(NewMirror(true), dynamiccertificates.NewUnionCAContentProvider())
		enforcer.KeysConfirmedAt = func() time.Time { return time.Now().Add(-2 * maxAge) }
		enforcer.mirror.confirmed(time.Now())
		filterTest{t, enforcer}.want(http.StatusServiceUnavailable, "/api", certificate("a", time.Hour))
	})
}

func TestFilterRejectsCARetiredWhileWaiting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFilterTest(t, false)
		time.AfterFunc(time.Second, func() {
			f.Enqueue() // simulates a reload that removes all client CAs
			f.mirror.confirmed(time.Now())
		})
		f.want(http.StatusUnauthorized, "/api", certificate("retired", time.Hour))
	})
}

func TestWatchEndsWhenItsCertificateExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFilterTest(t, true)
		f.mirror.confirmed(time.Now())
		for _, lifetimes := range [][]time.Duration{{10 * time.Minute}, {20 * time.Minute, 10 * time.Minute}, {10 * time.Minute, -time.Minute}} {
			var chain []*x509.Certificate
			for _, lifetime := range lifetimes {
				chain = append(chain, certificate("a", lifetime))
			}
			if took := f.want(http.StatusOK, "/watch", chain...); took != 10*time.Minute {
				t.Errorf("with a chain that expires in %v, the watch ended after %s, want 10m", lifetimes, took)
			}
		}
	})
}

// Until the index has loaded, a renewal has no revocation of its own, and only its record shows that its series has ended.
func TestFilterRejectsRevokedSeries(t *testing.T) {
	withReplica(t, func(r *replica) {
		f := filterTest{r.T, NewEnforcer(r.Mirror, r.ClientCA)}
		f.FindRecord = r.Index.SeriesRecord
		inSeries := func(origin string) *x509.Certificate {
			leaf := r.issue(r.own, r.newKey(), "")
			r.store(&pkiv1alpha1.IssuedCertificate{
				Name: serialOf(leaf),
				Spec: pkiv1alpha1.IssuedCertificateSpec{Certificate: leaf.Raw, SelfRenewal: &pkiv1alpha1.SelfRenewal{Origin: origin}},
			})
			return leaf
		}
		status := pkiv1alpha1.CertificateRevocationStatus{SerialNumber: "01", Origin: "01"}
		r.Mirror.update([]*entry{newEntry(&pkiv1alpha1.CertificateRevocation{Status: status})}, nil)
		f.want(http.StatusUnauthorized, "/renewal", inSeries("01"))
		f.want(http.StatusOK, "/other-series", inSeries("02"))
		f.want(http.StatusOK, "/no-record", r.issue(r.own, r.newKey(), ""))

		altered := inSeries("01")
		altered.Raw = append(slices.Clone(altered.Raw[:len(altered.Raw)-1]), ^altered.Raw[len(altered.Raw)-1])
		f.want(http.StatusUnauthorized, "/altered-signature", altered)

		otherCA := r.issue(r.client, r.newKey(), "")
		otherCA.SerialNumber = altered.SerialNumber
		f.want(http.StatusOK, "/same-serial-number", otherCA)

		unreadable := r.issue(r.own, r.newKey(), "")
		r.recordEtcd.put(recordPrefix+serialOf(unreadable), []byte("k8s:enc:"))
		f.want(http.StatusOK, "/unreadable-record", unreadable)

		unchecked, encrypted := inSeries("02"), NewIndex(r.Records, false)
		encrypted.store = r.Index.store
		encrypted.store.transformer, f.FindRecord = unavailableKMS{}, encrypted.SeriesRecord
		f.want(http.StatusServiceUnavailable, "/kms-fails", unchecked)

		f.FindRecord = r.Index.SeriesRecord
		r.recordEtcd.locked(func() { r.recordEtcd.readErr = errors.New("request timed out") })
		f.want(http.StatusServiceUnavailable, "/etcd-fails", unchecked)
	})
}

type unavailableKMS struct{ value.Transformer }

func (unavailableKMS) TransformFromStorage(context.Context, []byte, value.Context) ([]byte, bool, error) {
	return nil, false, grpcstatus.Error(codes.Unavailable, "no KMS plugin")
}
