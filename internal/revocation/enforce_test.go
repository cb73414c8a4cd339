// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package revocation

import (
	"crypto/tls"
	"crypto/x509"
	"math/big"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apiserver/pkg/server/dynamiccertificates"
	"k8s.io/client-go/kubernetes/scheme"

	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func TestFilterWaitsForRevocationsAtStartup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		set := NewSet()
		filter := NewEnforcer(set, dynamiccertificates.NewUnionCAContentProvider()).Filter(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), scheme.Codecs)
		want := func(code int, path string, chain ...*x509.Certificate) {
			t.Helper()
			r, w := httptest.NewRequest(http.MethodGet, path, nil), httptest.NewRecorder()
			r.TLS = &tls.ConnectionState{PeerCertificates: chain}
			if filter.ServeHTTP(w, r); w.Code != code {
				t.Errorf("%s with %d certificates: got %d, want %d", path, len(chain), w.Code, code)
			}
		}
		revoked := &x509.Certificate{SerialNumber: big.NewInt(1), RawIssuer: []byte("a")}
		otherCA := &x509.Certificate{SerialNumber: big.NewInt(1), RawIssuer: []byte("b")}

		want(http.StatusServiceUnavailable, "/api", revoked)
		want(http.StatusOK, "/readyz", revoked)
		want(http.StatusOK, "/api")

		time.AfterFunc(time.Second, func() {
			status := pkiv1alpha1.CertificateRevocationStatus{SerialNumber: "01", Issuers: [][]byte{revoked.RawIssuer}}
			if err := (*reflectorStore)(set).Replace([]any{&pkiv1alpha1.CertificateRevocation{Status: status}}, ""); err != nil {
				t.Error(err)
			}
		})
		want(http.StatusUnauthorized, "/api", revoked)
		want(http.StatusOK, "/api", otherCA)
		want(http.StatusUnauthorized, "/api", otherCA, revoked)
	})
}
