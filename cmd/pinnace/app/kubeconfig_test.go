// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func TestKubeconfigAdmin(t *testing.T) {
	dataDir := filepath.Join(t.TempDir(), "data")
	address := startStandalone(t, "--data-dir="+dataDir).Host
	t.Setenv("PINNACE_DATA_DIR", dataDir)

	path := filepath.Join(dataDir, "admin.kubeconfig")
	edited, err := clientcmd.LoadFromFile(path)
	require.NoError(t, err)
	edited.AuthInfos["ann"] = &clientcmdapi.AuthInfo{Token: "token-of-ann"}
	edited.Contexts[edited.CurrentContext].AuthInfo = "ann"
	require.NoError(t, clientcmd.WriteToFile(*edited, path))

	byName := strings.Replace(address, "127.0.0.1", "localhost", 1)
	for server, want := range map[string]string{"": address, byName: byName} {
		var stdout, stderr bytes.Buffer
		if code := Execute(t.Context(), []string{"kubeconfig", "admin", "--server=" + server}, &stdout, &stderr); code != 0 {
			t.Fatalf("exit code is %d, want 0: %s", code, &stderr)
		}
		config, err := clientcmd.RESTConfigFromKubeConfig(stdout.Bytes())
		require.NoError(t, err)
		if config.Host != want {
			t.Errorf("server = %q, want %q", config.Host, want)
		}
		if strings.Contains(stdout.String(), "token-of-ann") {
			t.Error("the output has another user's token")
		}
		checkUser(t, config, "kubernetes-admin")
	}

	truncated := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(truncated, "admin.kubeconfig"), nil, 0o600))
	for flag, want := range map[string]string{
		"--data-dir=" + t.TempDir(): "admin.kubeconfig does not exist: set --data-dir",
		"--data-dir=" + truncated:   "admin.kubeconfig: ",
		"--server=localhost:7443":   "--server must have the form https://host[:port]",
	} {
		var stdout, stderr bytes.Buffer
		code := Execute(t.Context(), []string{"kubeconfig", "admin", flag}, &stdout, &stderr)
		if code == 0 || stdout.Len() > 0 || !strings.Contains(stderr.String(), want) {
			t.Errorf("%s: exit code %d, stdout %q, stderr %q; want only an error with %q", flag, code, &stdout, &stderr, want)
		}
	}
}

func TestKubeconfigAdminIgnoresEdits(t *testing.T) {
	dataDir := filepath.Join(t.TempDir(), "data")
	address := startStandalone(t, "--data-dir="+dataDir).Host
	path := filepath.Join(dataDir, "admin.kubeconfig")
	original, err := clientcmd.LoadFromFile(path)
	require.NoError(t, err)
	generated := original.CurrentContext
	insecure := &clientcmdapi.Cluster{Server: address, InsecureSkipTLSVerify: true}
	ann := &clientcmdapi.AuthInfo{Token: "token-of-ann"}
	for name, edit := range map[string]func(*clientcmdapi.Config){
		"no verification": func(c *clientcmdapi.Config) { c.Clusters["pinnace"] = insecure },
		"no verification in either cluster": func(c *clientcmdapi.Config) {
			c.Clusters = map[string]*clientcmdapi.Cluster{"pinnace": insecure, generated: insecure}
		},
		"another CA":              func(c *clientcmdapi.Config) { c.Clusters["pinnace"].CertificateAuthorityData = []byte("other") },
		"another address":         func(c *clientcmdapi.Config) { c.Clusters["pinnace"].Server += "/other" },
		"another current address": func(c *clientcmdapi.Config) { c.Clusters[generated].Server += "/other" },
		"plain HTTP": func(c *clientcmdapi.Config) {
			c.Clusters["pinnace"].Server = strings.Replace(address, "https", "http", 1)
		},
		"a deleted cluster":  func(c *clientcmdapi.Config) { delete(c.Clusters, "pinnace") },
		"another credential": func(c *clientcmdapi.Config) { c.AuthInfos["kubernetes-admin"] = ann },
		"no users":           func(c *clientcmdapi.Config) { c.AuthInfos = nil },
	} {
		t.Run(name, func(t *testing.T) {
			edited := original.DeepCopy()
			edit(edited)
			require.NoError(t, clientcmd.WriteToFile(*edited, path))
			var stdout, stderr bytes.Buffer
			if code := Execute(t.Context(), []string{"kubeconfig", "admin", "--data-dir=" + dataDir}, &stdout, &stderr); code != 0 {
				t.Fatalf("exit code is %d, want 0: %s", code, &stderr)
			}
			config, err := clientcmd.RESTConfigFromKubeConfig(stdout.Bytes())
			require.NoError(t, err)
			if config.Insecure {
				t.Error("the output skips the verification of the server")
			}
			checkUser(t, config, "kubernetes-admin")
		})
	}
}
