// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"sync/atomic"
	"testing"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestAKubeconfigDoesNotMeanReady(t *testing.T) {
	const readyAt = 3
	var checks atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/readyz" || checks.Add(1) < readyAt {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	defer server.Close()
	kubeconfig := filepath.Join(t.TempDir(), "admin.kubeconfig")
	require.NoError(t, clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters: map[string]*clientcmdapi.Cluster{"a": {Server: server.URL}},
		Contexts: map[string]*clientcmdapi.Context{"a": {Cluster: "a"}}, CurrentContext: "a",
	}, kubeconfig))
	_, err := awaitReady(t.Context(), kubeconfig, t.Context().Done())
	require.NoError(t, err)
	if got := checks.Load(); got != readyAt {
		t.Errorf("returned after %d checks of readiness, want %d", got, readyAt)
	}
}
