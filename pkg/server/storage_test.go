// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package server

import (
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	"github.com/pinnace-io/pinnace/pkg/server/options"
)

func newServerWithUnavailableKMS(t *testing.T, reload bool) *Server {
	t.Helper()
	config := fmt.Sprintf(`apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [certificatesigningrequests.certificates.k8s.io]
  providers:
  - kms: {apiVersion: v2, name: unavailable, timeout: 100ms, endpoint: "unix://%s"}
`, filepath.Join(t.TempDir(), "kms"))
	s, _ := newServerOf(t, newConfig(t, newOptions(t, t.TempDir(), func(o *options.Options) {
		o.Etcd.EncryptionProviderConfigFilepath = writeTempFile(t, config)
		o.Etcd.EncryptionProviderConfigAutomaticReload = reload
	})), nil)
	return s
}

// An unavailable KMS plugin fails readiness, but not liveness.
func TestEncryptionIsChecked(t *testing.T) {
	t.Parallel()
	require.Long(t)
	const hook = "start-encryption-provider-config-automatic-reload"
	for name, reload := range map[string]bool{"loaded once": false, "reloaded": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newServerWithUnavailableKMS(t, reload)
			run(t, s)
			require.Until(t, "the server to be live", func() bool { code, _ := get(t, s, "/livez"); return code == http.StatusOK })
			err := waitReadyUntilDeadline(t, s)
			for _, want := range []string{"[-]kms-providers failed", "[+]etcd ok"} {
				if err == nil || strings.Count(err.Error(), want) != 1 {
					t.Errorf("error is %v, want one with %q once", err, want)
				}
			}
			for path, want := range map[string]int{
				"/healthz/kms-providers": http.StatusInternalServerError,
				"/readyz/kms-providers":  http.StatusInternalServerError,
				"/livez/kms-providers":   http.StatusNotFound,
				"/livez":                 http.StatusOK,
			} {
				if got, body := get(t, s, path); got != want {
					t.Errorf("%s returned %d, want %d: %s", path, got, want, body)
				}
			}
			_, listed := get(t, s, "/readyz?verbose")
			if got := slices.Contains(strings.Fields(listed), "[+]poststarthook/"+hook); got != reload {
				t.Errorf("the hook that reloads the encryption configuration is registered: %t, want %t", got, reload)
			}
		})
	}
}

func get(t *testing.T, s *Server, path string) (int, string) {
	t.Helper()
	client, err := rest.HTTPClientFor(s.Generic.LoopbackClientConfig)
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.Generic.LoopbackClientConfig.Host+path, nil)
	require.NoError(t, err)
	response, err := client.Do(request)
	require.NoError(t, err)
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	return response.StatusCode, string(body)
}
