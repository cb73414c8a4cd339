// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/issuer"
	ts "github.com/pinnace-io/pinnace/internal/testserver"
)

// TestAuthenticationPage does what docs/authentication.md says, and gets what it shows. The issuer is the test's.
func TestAuthenticationPage(t *testing.T) {
	t.Parallel()
	var token string
	page{
		path: "docs/authentication.md", tools: []string{"curl", "openssl"},
		before: func(dir string) {
			provider := issuer.Start(t)
			token = provider.Token(t, map[string]any{"aud": "pinnace", "email": "carol@example.com", "email_verified": true, "hd": "example.com", "groups": []string{"developers"}})
			ts.WriteFile(t, filepath.Join(dir, "carol.token"), token)
			configuration, err := os.ReadFile(filepath.Join(dir, "authentication.yaml"))
			if err != nil {
				t.Fatal(err)
			}
			authority := "\n    certificateAuthority: |\n      " + strings.ReplaceAll(strings.TrimSpace(provider.CA), "\n", "\n      ")
			ts.WriteFile(t, filepath.Join(dir, "authentication.yaml"), strings.Replace(string(configuration), "https://issuer.example", provider.URL+authority, 1))
		},
		after: func(config *rest.Config) {
			ts.Poll(t, func() string {
				if a := ts.Send(t, ts.Request{Config: ts.WithToken(config, token), Method: http.MethodGet, Path: "/api"}); a.Code != http.StatusOK {
					return "the issuer's token isn't known: " + string(a.Raw)
				}
				return ""
			})
		},
	}.run(t)
}
