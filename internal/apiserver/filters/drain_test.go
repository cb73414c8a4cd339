// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package filters

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"k8s.io/streaming/pkg/httpstream"
	"k8s.io/streaming/pkg/httpstream/spdy"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestUpgradeWhileDraining(t *testing.T) {
	t.Parallel()
	shutdown := make(chan struct{})
	close(shutdown)
	server := httptest.NewServer(WithConnectionDrain(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if conn := spdy.NewResponseUpgrader().UpgradeResponse(w, r, httpstream.NoOpNewStreamHandler); conn != nil {
			<-conn.CloseChan()
			_ = conn.Close()
		}
	}), shutdown))
	defer server.Close()

	client, err := spdy.NewRoundTripper(nil)
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL, nil)
	require.NoError(t, err)
	response, err := client.RoundTrip(request)
	require.NoError(t, err)
	defer func() { _ = response.Body.Close() }()
	conn, err := client.NewConnection(response)
	require.NoError(t, err)
	_ = conn.Close()
}
