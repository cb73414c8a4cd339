// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"math/big"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apiserver/pkg/registry/rest"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/pinnace-io/pinnace/internal/certs"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func getCRL(crls *CRLs, keyID string) *httptest.ResponseRecorder {
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/", nil)
	r.SetPathValue("file", keyID+".crl")
	crls.serveFile(w, r)
	return w
}

func TestCRL(t *testing.T) {
	withReplica(t, func(r *replica) {
		crls, reasons := r.newCRLs(24*time.Hour), map[string]int{}
		number := new(big.Int)
		check := func(step string, wantNew bool) []byte {
			r.Helper()
			crl, err := x509.ParseRevocationList(getCRL(crls, r.web.ID()).Body.Bytes())
			require.NoError(r, err)
			require.NoError(r, crl.CheckSignatureFrom(r.web.Certificate()))
			got := map[string]int{}
			for _, e := range crl.RevokedCertificateEntries {
				got[certs.Serial(e.SerialNumber)] += e.ReasonCode // add, so that a duplicate entry fails the comparison
			}
			if diff := cmp.Diff(reasons, got); diff != "" || (crl.Number.Cmp(number) > 0) != wantNew {
				r.Errorf("%s: number %s follows %s, want an increase: %t; reason codes (-want +got):\n%s", step, crl.Number, number, wantNew, diff)
			}
			number = crl.Number
			return crl.Raw
		}
		check("empty", true)
		check("cached", false)
		for reason, code := range map[pkiv1alpha1.RevocationReason]int{
			"": 0, pkiv1alpha1.ReasonAffiliationChanged: 3, pkiv1alpha1.ReasonSuperseded: 4, pkiv1alpha1.ReasonCessationOfOperation: 5, pkiv1alpha1.ReasonPrivilegeWithdrawn: 9,
		} {
			leaf := r.issue(r.web, r.newKey(), "")
			require.NoError(r, r.revoke(specOf(leaf, reason)))
			reasons[serialOf(leaf)] = code
			check("revoked for "+string(reason), true)
			require.NoError(r, r.revoke(specOf(leaf, keyCompromise)))
			reasons[serialOf(leaf)] = 1
		}
		require.NoError(r, r.revoke(specOf(r.issue(r.own, r.newKey(), ""), "")))
		check("keyCompromise takes precedence, and other CAs are left out", true)
		r.Clock.(*clocktesting.FakePassiveClock).SetTime(r.Clock.Now().Add(-time.Hour))
		der := check("clock set back", true)

		subresource := crls.Subresource("pki.pinnace.dev").(rest.Connecter)
		handler, err := subresource.Connect(r.Context(), "web", nil, nil)
		require.NoError(r, err)
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/", nil))
		if !bytes.Equal(w.Body.Bytes(), pem.EncodeToMemory(&pem.Block{Type: "X509 CRL", Bytes: der})) {
			r.Errorf("the subresource returned %q, want the same CRL as PEM", w.Body)
		}
	})
}

func TestCRLErrors(t *testing.T) {
	withReplica(t, func(r *replica) {
		crls := r.newCRLs(24 * time.Hour)
		check := func(name, keyID string, wantCode int, wantError string) {
			r.Helper()
			_, err := crls.Subresource("pki.pinnace.dev").(rest.Connecter).Connect(r.Context(), name, nil, nil)
			r.wantError(err, wantError)
			if w := getCRL(crls, keyID); w.Code != wantCode || strings.Contains(w.Body.String(), "etcd.internal") {
				r.Errorf("CA %s: got %d %q, want %d without etcd's address", name, w.Code, w.Body, wantCode)
			}
		}
		check("unknown", "unknown", http.StatusNotFound, "not found")
		r.own.Certificate().KeyUsage = x509.KeyUsageCertSign
		check("pinnace", r.own.ID(), http.StatusNotFound, "lacks the cRLSign key usage")
		r.etcd.locked(func() { r.etcd.readErr = errors.New("etcd.internal is unreachable") })
		check("web", r.web.ID(), http.StatusServiceUnavailable, "etcd.internal is unreachable")
	})
}

func (r *replica) newCRLs(lifetime time.Duration) *CRLs {
	return &CRLs{Catalog: r.Catalog, Mirror: r.Mirror, Clock: r.Clock, Lifetime: lifetime}
}

func TestCRLIsConditional(t *testing.T) {
	withReplica(t, func(r *replica) {
		var tag string
		check := func(step string, want int) {
			r.Helper()
			w, request := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/", nil)
			request.SetPathValue("file", r.web.ID()+".crl")
			request.Header.Set("If-None-Match", tag)
			r.newCRLs(24*time.Hour).serveFile(w, request) // as if each request reached another replica
			tag = w.Header().Get("ETag")
			if w.Code != want {
				r.Errorf("%s: got status %d, want %d", step, w.Code, want)
			}
		}
		check("first request", http.StatusOK)
		check("no change", http.StatusNotModified)
		require.NoError(r, r.revoke(specOf(r.issue(r.own, r.newKey(), ""), "")))
		check("revocation in another CA", http.StatusNotModified)
		require.NoError(r, r.revoke(specOf(r.issue(r.web, r.newKey(), ""), "")))
		check("revocation", http.StatusOK)
		r.Clock.(*clocktesting.FakePassiveClock).SetTime(r.Clock.Now().Add(time.Hour))
		check("next period", http.StatusOK)
	})
}

func TestCRLDropsExpiredCertificates(t *testing.T) {
	const lifetime = 48 * time.Hour
	withReplica(t, func(r *replica) {
		leaf := r.issue(r.web, r.newKey(), "")
		require.NoError(r, r.revoke(specOf(leaf, keyCompromise)))
		for afterExpiry, want := range map[time.Duration]int{time.Second: 1, lifetime: 1, lifetime + 3*time.Hour: 0} {
			now := leaf.NotAfter.Add(afterExpiry)
			r.Clock.(*clocktesting.FakePassiveClock).SetTime(now)
			crl, err := x509.ParseRevocationList(getCRL(r.newCRLs(lifetime), r.web.ID()).Body.Bytes())
			require.NoError(r, err)
			if got := len(crl.RevokedCertificateEntries); got != want || crl.NextUpdate.Sub(now) != lifetime {
				r.Errorf("%s after expiry: got %d entries for %s, want %d for %s",
					afterExpiry, got, crl.NextUpdate.Sub(now), want, lifetime)
			}
		}
	})
}
