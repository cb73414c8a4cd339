// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package privateca

import (
	"net/http"
	"net/http/httptest"
	"testing"

	genericapiserver "k8s.io/apiserver/pkg/server"
	restclient "k8s.io/client-go/rest"
	"k8s.io/utils/clock"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// In aggregated mode, kube-apiserver authenticates clients, so requests must not wait for this replica to load revocations.
func TestFilterPassesRequestsUnlessEnforcing(t *testing.T) {
	services, err := New(Config{
		EmbeddedEtcd: true,
		Group:        "pki.pinnace.dev", Clock: clock.RealClock{}, ClientConfig: func() *restclient.Config { return &restclient.Config{Host: "unused.invalid"} },
	})
	require.NoError(t, err)
	handler := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusAccepted) })
	response := httptest.NewRecorder()
	services.Filter(handler, &genericapiserver.Config{}).ServeHTTP(response, httptest.NewRequest(http.MethodGet, "/apis", nil))
	if response.Code != http.StatusAccepted {
		t.Errorf("status is %d, want the handler's %d", response.Code, http.StatusAccepted)
	}
}
