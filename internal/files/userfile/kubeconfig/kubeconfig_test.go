// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubeconfig

import (
	"crypto/tls"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/cert"

	"github.com/pinnace-io/pinnace/internal/testing/require"
)

const sample = `
current-context: c
contexts: [{name: c, context: {cluster: c, user: u}}]
clusters:
- {name: c, cluster: {server: "https://example.com", certificate-authority: tls.crt}}
- {name: unused, cluster: {server: "https://example.org", certificate-authority: missing.crt}}
users: [{name: u, user: {client-certificate: tls.crt, client-key: tls.key, tokenFile: token}}]
`

func TestLoad(t *testing.T) {
	chain, key, err := cert.GenerateSelfSignedCertKey("example.com", nil, nil)
	require.NoError(t, err)
	dir := t.TempDir()
	write := func(name, content string) string {
		path := filepath.Join(dir, name)
		require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
		return path
	}
	writeAll := func(prefix string) string {
		write("tls.crt", prefix+string(chain))
		write("tls.key", prefix+string(key))
		write("token", prefix+"secret\r\n")
		return write("config", prefix+sample)
	}
	load := func(paths ...string) (*rest.Config, []string) {
		file, err := Load(paths...)
		require.NoError(t, err)
		config, err := file.RESTConfig()
		require.NoError(t, err)
		return config, file.Warnings
	}

	paths := []string{writeAll(""), write("second", strings.ReplaceAll(sample, "example.com", "example.net"))}
	want, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(&clientcmd.ClientConfigLoadingRules{Precedence: paths}, nil).ClientConfig()
	require.NoError(t, err)
	got, warnings := load(paths...)
	if diff := cmp.Diff(want, got); diff != "" || len(warnings) > 0 {
		t.Errorf("plain files: warnings %q, difference from client-go:\n%s", warnings, diff)
	}

	_, warnings = load(write("typo", sample+"default-context: d\n"))
	if diff := cmp.Diff([]string{`ignoring unknown field "default-context"`}, warnings); diff != "" {
		t.Errorf("warnings (-want +got):\n%s", diff)
	}

	got, warnings = load(writeAll("\ufeff"))
	if _, err := tls.X509KeyPair(got.CertData, got.KeyData); err != nil || string(got.CAData) != string(chain) || got.BearerToken != "secret" || len(warnings) != 4 {
		t.Errorf("files with a BOM: %v, warnings %q, key pair error %v", got, warnings, err)
	}

	write("tls.crt", string(chain[:100])+"\n"+string(chain))
	if _, err := Load(paths[0]); err == nil || !strings.Contains(err.Error(), "tls.crt: line 1: ") {
		t.Errorf("truncated CA: got %v, want an error that names the file and line", err)
	}
}
