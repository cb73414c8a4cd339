// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// envtest polls /healthz without credentials, so a suite whose own flags refuse that cannot start kube-apiserver.
func TestHealthCheckWithoutCredentials(t *testing.T) {
	t.Parallel()
	require.Long(t)
	for name, test := range map[string]struct {
		ofSuite, ofUser string
		want            int
	}{
		"RBAC":                         {ofSuite: "--authorization-mode=RBAC", want: http.StatusOK},
		"the suite has no anonymous":   {ofSuite: "--anonymous-auth=false", want: http.StatusUnauthorized},
		"the suite allows all users":   {ofSuite: "--authorization-mode=AlwaysAllow", want: http.StatusUnauthorized},
		"the suite has only Node":      {ofSuite: "--authorization-mode=Node", want: http.StatusForbidden},
		"the command has no anonymous": {ofSuite: "--authorization-mode=RBAC", ofUser: "anonymous-auth=false", want: http.StatusOK},
		"the command allows all users": {ofSuite: "--authorization-mode=RBAC", ofUser: "authorization-mode=AlwaysAllow", want: http.StatusOK},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if name != "the suite has no anonymous" {
				require.FullRun(t)
			}
			s, dir := suite{T: t, cache: t.TempDir()}, t.TempDir()
			var ofUser []string
			if test.ofUser != "" {
				ofUser = []string{"--server-flag=" + test.ofUser}
			}
			port := s.freePort()
			s.run(s.command(filepath.Join(s.setUp(ofUser...), "kube-apiserver"), test.ofSuite, "--kubeconfig-dir="+dir, fmt.Sprint("--secure-port=", port)))
			if got := anonymousHealth(t, fmt.Sprint("https://127.0.0.1:", port)); got != test.want {
				t.Errorf("the stand-in responds with %d, want %d", got, test.want)
			}
			if test.ofUser != "" {
				return
			}
			realAPIServer(t)
			if got := anonymousHealth(t, startCompared(t, "", []string{test.ofSuite}).config.Host); got != test.want {
				t.Errorf("kube-apiserver responds with %d, want %d", got, test.want)
			}
		})
	}
}

// anonymousHealth returns the status of the first response. Like envtest, it does not verify the server.
func anonymousHealth(t *testing.T, host string) (status int) {
	client, err := rest.HTTPClientFor(&rest.Config{Insecure: true})
	require.NoError(t, err)
	require.Eventually(t, func() error {
		response, err := client.Get(host + "/healthz")
		if err != nil {
			return err
		}
		status = response.StatusCode
		return response.Body.Close()
	})
	return status
}
