// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	authenticationv1 "k8s.io/api/authentication/v1"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/issuer"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

func newCA(t *testing.T) *servercerts.Bundle {
	t.Helper()
	bundle, err := servercerts.Ensure(t.Context(), servercerts.Config{Dir: filepath.Join(t.TempDir(), "pki")})
	require.NoError(t, err)
	return bundle
}

func withClientCert(t *testing.T, config *rest.Config, ca *servercerts.Bundle, name string, groups ...string) *rest.Config {
	t.Helper()
	client, err := ca.CA.IssueClient(name, groups, time.Hour)
	require.NoError(t, err)
	out := rest.AnonymousClientConfig(config)
	out.CertData, out.KeyData = client.CertPEM, client.KeyPEM
	return out
}

// authenticationConfiguration trusts an OIDC issuer and limits anonymous requests to /livez and /readyz.
func authenticationConfiguration(i *issuer.Issuer) string {
	return fmt.Sprintf(`apiVersion: apiserver.config.k8s.io/v1
kind: AuthenticationConfiguration
jwt:
- issuer:
    url: %s
    audiences: [pinnace]
    certificateAuthority: |
      %s
  claimValidationRules:
  - expression: "claims.?hd.orValue('') == 'example.com'"
    message: only people of example.com
  claimMappings:
    username: {expression: "'jwt:' + claims.sub"}
    groups: {claim: roles, prefix: "jwt:"}
anonymous:
  enabled: true
  conditions: [{path: /livez}, {path: /readyz}]
`, i.URL, strings.ReplaceAll(strings.TrimSpace(i.CA), "\n", "\n      "))
}

// One server enables every authentication method. Its audit log shows the authenticated user.
func TestAuthentication(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts a server with flags")
	dir := t.TempDir()
	further, proxy, foreign, provider := newCA(t), newCA(t), newCA(t), issuer.Start(t)
	file := func(name, content string) string {
		ts.WriteFile(t, filepath.Join(dir, name), content)
		return filepath.Join(dir, name)
	}
	log := filepath.Join(dir, "audit.log")
	config := ts.StartEnvironment(t, &envtest.Environment{Args: []string{
		"--client-ca-file=" + further.CAFile,
		"--token-auth-file=" + file("tokens.csv", "sesame,ann,7,\"developers,testers\"\nadmin,root,0,system:masters\n"),
		"--authentication-config=" + file("authentication.yaml", authenticationConfiguration(provider)),
		"--requestheader-client-ca-file=" + proxy.CAFile, "--requestheader-allowed-names=proxy",
		"--audit-log-path=" + log, "--audit-policy-file=" + file("policy.yaml", "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata}]\n"),
	}})

	claims := map[string]any{"aud": "pinnace", "sub": "ann", "hd": "example.com", "roles": []string{"developers"}}
	token := provider.Token(t, claims)
	require.Poll(t, func() string { // the server fetches the issuer's keys asynchronously
		if a := ts.Send(t, ts.Request{Config: ts.WithToken(config, token), Method: http.MethodGet, Path: "/version"}); a.Code != http.StatusOK {
			return fmt.Sprintf("the issuer's token got %d", a.Code)
		}
		return ""
	})
	claims["hd"] = "example.org"
	negotiated := http.Header{
		"X-Remote-User": {"carol"}, "X-Remote-Uid": {"9"}, "X-Remote-Group": {"developers", "testers"}, "X-Remote-Extra-Example.com%2ftenant": {"blue"},
	}
	user := func(name, uid string, groups ...string) authenticationv1.UserInfo {
		return authenticationv1.UserInfo{Username: name, UID: uid, Groups: append(groups, "system:authenticated")}
	}
	carol := user("carol", "9", "developers", "testers")
	carol.Extra = map[string]authenticationv1.ExtraValue{"example.com/tenant": {"blue"}}
	nobody := authenticationv1.UserInfo{Username: "system:anonymous", Groups: []string{"system:unauthenticated"}}
	for name, test := range map[string]struct {
		config *rest.Config
		path   string
		header http.Header
		code   int
		want   authenticationv1.UserInfo
	}{
		"a certificate from the server's CA":      {config, "/api", nil, 200, user("kubernetes-admin", "", "system:masters")},
		"a certificate from an additional CA":     {withClientCert(t, config, further, "bob", "developers"), "/api", nil, 200, user("bob", "", "developers")},
		"a certificate from an untrusted CA":      {withClientCert(t, config, foreign, "bob"), "/api", nil, 401, authenticationv1.UserInfo{}},
		"a token from the token file":             {ts.WithToken(config, "sesame"), "/api", nil, 200, user("ann", "7", "developers", "testers")},
		"a token of an administrator":             {ts.WithToken(config, "admin"), "/apis/apps/v1/daemonsets", nil, 200, user("root", "0", "system:masters")},
		"an unknown token":                        {ts.WithToken(config, "guess"), "/api", nil, 401, authenticationv1.UserInfo{}},
		"a token of the issuer":                   {ts.WithToken(config, token), "/api", nil, 200, user("jwt:ann", "", "jwt:developers")},
		"a token that a validation rule rejects":  {ts.WithToken(config, provider.Token(t, claims)), "/api", nil, 401, authenticationv1.UserInfo{}},
		"a front proxy asserts a user":            {withClientCert(t, config, proxy, "proxy"), "/api", negotiated, 200, carol},
		"a front proxy whose name is not allowed": {withClientCert(t, config, proxy, "other"), "/api", negotiated, 401, authenticationv1.UserInfo{}},
		"a user with front proxy headers":         {withClientCert(t, config, further, "proxy"), "/api", negotiated, 200, user("proxy", "")},
		"anonymous with front proxy headers":      {rest.AnonymousClientConfig(config), "/livez", negotiated, 200, nobody},
		"anonymous, on an allowed path":           {rest.AnonymousClientConfig(config), "/readyz", nil, 200, nobody},
		"anonymous, on another path":              {rest.AnonymousClientConfig(config), "/version", nil, 401, authenticationv1.UserInfo{}},
	} {
		t.Run(name, func(t *testing.T) {
			a := ts.MustSend(t, ts.Request{Config: test.config, Method: http.MethodGet, Path: test.path, Header: test.header, Accept: "*/*"}, test.code)
			got := eventOf(t, log, a).User
			got.Extra = withoutCredential(got.Extra)
			if strings.HasPrefix(got.UID, "X509") {
				got.UID = ""
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("user (-want +got):\n%s", diff)
			}
		})
	}
}

// withoutCredential removes the credential ID, which differs in every run.
func withoutCredential(extra map[string]authenticationv1.ExtraValue) map[string]authenticationv1.ExtraValue {
	delete(extra, "authentication.kubernetes.io/credential-id")
	if len(extra) == 0 {
		return nil
	}
	return extra
}

func eventOf(t *testing.T, log string, a ts.Response) auditv1.Event {
	t.Helper()
	events := eventsOf(t, log, a)
	if len(events) == 0 {
		t.Fatalf("no audit event for the request with the response %d %s", a.Code, a.Raw)
	}
	return events[len(events)-1]
}

func TestAnonymousAuthDisabled(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts a server with flags")
	config := ts.StartEnvironment(t, &envtest.Environment{Args: []string{"--anonymous-auth=false"}})
	ts.MustSend(t, ts.Request{Config: rest.AnonymousClientConfig(config), Method: http.MethodGet, Path: "/livez"}, http.StatusUnauthorized)
	ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: "/livez", Accept: "*/*"}, http.StatusOK)
}

func servedCertificate(ctx context.Context, client *http.Client, url, token string) (*x509.Certificate, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+token)
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	if body, err := io.ReadAll(response.Body); err != nil || response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s %s %w", response.Status, body, err)
	}
	return response.TLS.PeerCertificates[0], nil
}

// Certificates, CAs and tokens are reloaded without failing a request whose credentials stay valid.
func TestFilesAreReloaded(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts a server with flags")
	dir := t.TempDir()
	path := func(name string) string { return filepath.Join(dir, name) }
	serving, first, second := newCA(t), newCA(t), newCA(t)
	ts.WriteFile(t, path("tls.crt"), string(serving.Serving.CertPEM))
	ts.WriteFile(t, path("tls.key"), string(serving.Serving.KeyPEM))
	ts.WriteFile(t, path("clients.crt"), string(first.CA.CertPEM))
	ts.WriteFile(t, path("tokens"), "stays,ann,1\nleaves,bob,2\n")
	config := ts.StartEnvironment(t, &envtest.Environment{Args: []string{
		"--tls-cert-file=" + path("tls.crt"), "--tls-private-key-file=" + path("tls.key"), "--client-ca-file=" + path("clients.crt"), "--token-auth-file=" + path("tokens"),
	}})
	config.CAData = serving.CA.CertPEM

	roots := x509.NewCertPool()
	roots.AddCert(serving.CA.Certificate)
	ctx, stop := context.WithCancel(t.Context())
	var asking sync.WaitGroup
	defer asking.Wait()
	defer stop()
	client := func(fresh, http2 bool) *http.Client {
		transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}, DisableKeepAlives: fresh, ForceAttemptHTTP2: http2}
		t.Cleanup(transport.CloseIdleConnections)
		return &http.Client{Transport: transport}
	}
	for name, c := range map[string]*http.Client{"a new connection": client(true, false), "one that is kept": client(false, false), "HTTP/2": client(false, true)} {
		asking.Go(func() {
			for ctx.Err() == nil {
				if _, err := servedCertificate(ctx, c, config.Host+"/api", "stays"); err != nil && ctx.Err() == nil {
					t.Errorf("%s: a request failed: %v", name, err)
					return
				}
			}
		})
	}

	// Issue a new serving certificate from the same CA.
	require.NoError(t, os.Remove(serving.ServingCertFile))
	next, err := servercerts.Ensure(t.Context(), servercerts.Config{Dir: filepath.Dir(serving.CAFile), Names: []string{"next.example"}})
	require.NoError(t, err)
	ts.WriteFile(t, path("tls.crt"), string(next.Serving.CertPEM))
	ts.WriteFile(t, path("tls.key"), string(next.Serving.KeyPEM))
	ts.WriteFile(t, path("clients.crt"), string(second.CA.CertPEM))
	ts.WriteFile(t, path("tokens"), "stays,ann,1\ncomes,carol,3\n")

	code := func(config *rest.Config) int {
		return ts.Send(t, ts.Request{Config: config, Method: http.MethodGet, Path: "/api"}).Code
	}
	require.Poll(t, func() string {
		certificate, err := servedCertificate(ctx, client(true, false), config.Host+"/api", "stays")
		if err != nil {
			return err.Error()
		}
		if !bytes.Equal(certificate.Raw, next.Serving.Certificate.Raw) {
			return "the previous certificate is still served"
		}
		return ""
	})
	for name, test := range map[string]struct {
		config *rest.Config
		want   int
	}{
		"a certificate from the new CA":      {withClientCert(t, config, second, "dora"), 200},
		"a certificate from the previous CA": {withClientCert(t, config, first, "dora"), 401},
		"an added token":                     {ts.WithToken(config, "comes"), 200},
		"a removed token":                    {ts.WithToken(config, "leaves"), 401},
	} {
		require.Poll(t, func() string {
			if got := code(test.config); got != test.want {
				return fmt.Sprintf("%s got %d, want %d", name, got, test.want)
			}
			return ""
		})
	}
}
