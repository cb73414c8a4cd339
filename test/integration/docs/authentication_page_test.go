// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"bytes"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/issuer"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const (
	authenticationPage = "docs/reference/authentication.md"
	methodsHeading     = "Examples of the methods"
	kubeletHeading     = "Kubelet TLS bootstrapping"
)

func TestAuthenticationPage(t *testing.T) {
	t.Parallel()
	require.Long(t)
	var token string
	dir := page{
		path: authenticationPage, from: methodsHeading, until: kubeletHeading, tools: []string{"curl", "openssl"}, usesCLI: true,
		before: func(dir string) {
			provider := issuer.Start(t)
			token = provider.Token(t, map[string]any{"aud": "pinnace", "email": "carol@example.com", "email_verified": true, "hd": "example.com", "groups": []string{"developers"}})
			ts.WriteFile(t, filepath.Join(dir, "carol.token"), token)
			configuration, err := os.ReadFile(filepath.Join(dir, "authentication.yaml"))
			require.NoError(t, err)
			authority := "\n    certificateAuthority: |\n      " + strings.ReplaceAll(strings.TrimSpace(provider.CA), "\n", "\n      ")
			ts.WriteFile(t, filepath.Join(dir, "authentication.yaml"), strings.Replace(string(configuration), "https://issuer.example", provider.URL+authority, 1))
		},
		after: func(config *rest.Config) {
			require.Poll(t, func() string {
				if a := ts.Send(t, ts.Request{Config: ts.WithToken(config, token), Method: http.MethodGet, Path: "/api"}); a.Code != http.StatusOK {
					return "the issuer's token is not accepted: " + string(a.Raw)
				}
				return ""
			})
		},
	}.run(t)
	for _, user := range []string{"ann", "bob", "carol"} {
		checkUserKubeconfig(t, dir, user)
	}
}

// checkUserKubeconfig checks that a kubeconfig is safe to give to its user. It must be self-contained and hold no other user's
// credentials.
func checkUserKubeconfig(t *testing.T, dir, user string) {
	t.Helper()
	adminKey, err := os.ReadFile(filepath.Join(dir, pageDataDir, "pki", "admin.key"))
	require.NoError(t, err)
	config, err := clientcmd.LoadFromFile(filepath.Join(dir, user+".kubeconfig"))
	require.NoError(t, err)
	for name, credentials := range config.AuthInfos {
		if !strings.HasPrefix(name+"@", user+"@") || bytes.Equal(credentials.ClientKeyData, adminKey) {
			t.Errorf("%s.kubeconfig has another user's credentials in the entry %q", user, name)
		}
	}
	for _, path := range clientcmd.GetConfigFileReferences(config) {
		if *path != "" {
			t.Errorf("%s.kubeconfig depends on the file %s", user, *path)
		}
	}
}
