// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package caclient

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"k8s.io/client-go/rest"

	pkiclient "github.com/pinnace-io/pinnace/internal/pki/client"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	pkiv1alpha1 "github.com/pinnace-io/pinnace/pkg/apis/pki/v1alpha1"
)

func TestKeyCRLsFailAsAWhole(t *testing.T) {
	for code, want := range map[int]string{http.StatusServiceUnavailable: "has no current CRL of CA web", http.StatusOK: "incomplete"} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !strings.HasSuffix(r.URL.Path, "/crl") {
				w.WriteHeader(http.StatusForbidden)
				return
			}
			w.Header().Set("Content-Type", "application/x-pem-file")
			w.WriteHeader(code)
			_, _ = w.Write([]byte("-----BEGIN X509 CRL-----\nMIIB"))
		}))
		t.Cleanup(server.Close)
		pki, err := pkiclient.New(&rest.Config{Host: server.URL}, pkiv1alpha1.GroupName)
		require.NoError(t, err)
		if crls, err := (Authorities{pki: pki}).KeyCRLs(t.Context(), "web"); crls != nil || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("status %d: got %v, %v; want an error with %q", code, crls, err, want)
		}
	}
}
