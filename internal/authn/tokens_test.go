// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package authn_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apiserver/pkg/authentication/authenticator"
	"k8s.io/apiserver/pkg/authentication/authenticatorfactory"
	"k8s.io/apiserver/pkg/authentication/request/headerrequest"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/server/dynamiccertificates"

	"github.com/pinnace-io/pinnace/internal/authn"
	"github.com/pinnace-io/pinnace/internal/testing/issuer"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func write(t *testing.T, path, content string) {
	t.Helper()
	next := path + ".next"
	require.NoError(t, os.WriteFile(next, []byte(content), 0o600))
	require.NoError(t, os.Rename(next, path))
}

func request(t *testing.T, path, token string) *http.Request {
	t.Helper()
	out := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "https://server"+path, nil)
	out.TLS = &tls.ConnectionState{}
	if token != "" {
		out.Header.Set("Authorization", "Bearer "+token)
	}
	return out
}

func describeUserOrError(a authenticator.Request, r *http.Request) string {
	response, ok, err := a.AuthenticateRequest(r)
	switch {
	case err != nil:
		return "error: " + err.Error()
	case !ok:
		return "nobody"
	}
	out := response.User.GetName()
	if uid := response.User.GetUID(); uid != "" && !strings.HasPrefix(uid, "X509") {
		out += " uid=" + uid
	}
	out += " groups=" + strings.Join(response.User.GetGroups(), ",")
	if extra := response.User.GetExtra(); len(extra["example.com/tenant"]) > 0 {
		out += fmt.Sprintf(" tenant=%v", extra["example.com/tenant"])
	}
	return out
}

const (
	authenticated = " groups=" + user.AllAuthenticated
	invalid       = "error: invalid bearer token"
)

func TestTokenFile(t *testing.T) {
	t.Parallel()
	require.Long(t)
	path := filepath.Join(t.TempDir(), "tokens.csv")
	write(t, path, "sesame,ann,7,\"developers,testers\"\nopen,bob,8\n")
	a := newAuthenticator(t, authn.Config{TokenFile: path, Anonymous: true, Audiences: authenticator.Audiences{"here"}})
	for name, test := range map[string]struct{ token, want string }{
		"a user in groups":      {"sesame", "ann uid=7 groups=developers,testers," + user.AllAuthenticated},
		"a user without groups": {"open", "bob uid=8" + authenticated},
		"an unknown token":      {"closed", invalid},
		"no token":              {"", user.Anonymous + " groups=" + user.AllUnauthenticated},
	} {
		if got := describeUserOrError(a, request(t, "/apis", test.token)); got != test.want {
			t.Errorf("%s: %s, want %s", name, got, test.want)
		}
	}

	// A TokenReview can request specific audiences.
	for audience, want := range map[string]string{"here": "bob uid=8" + authenticated, "elsewhere": invalid} {
		ctx := authenticator.WithAudiences(t.Context(), authenticator.Audiences{audience})
		if got := describeUserOrError(a, request(t, "/apis", "open").WithContext(ctx)); got != want {
			t.Errorf("a token for %s: %s, want %s", audience, got, want)
		}
	}

	write(t, path, "open,bob,8\nnew,carol,9\n")
	require.Poll(t, func() string {
		if got, want := describeUserOrError(a, request(t, "/apis", "new")), "carol uid=9"+authenticated; got != want {
			return fmt.Sprintf("a new token: %s, want %s", got, want)
		}
		return ""
	})
	if got := describeUserOrError(a, request(t, "/apis", "sesame")); got != invalid {
		t.Errorf("removed token: got %s, want a rejection", got)
	}

	// While the file is rewritten in place in several writes, unchanged tokens must keep working.
	for round := range 5 {
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_TRUNC, 0)
		require.NoError(t, err)
		for _, piece := range []string{"open,bo", "b,8\n", fmt.Sprintf("round%d,carol,9\n", round)} {
			if got, want := describeUserOrError(a, request(t, "/apis", "open")), "bob uid=8"+authenticated; got != want {
				t.Errorf("while the file is written: %s, want %s", got, want)
			}
			if _, err := file.WriteString(piece); err != nil {
				t.Fatal(err)
			}
		}
		require.NoError(t, file.Close())
	}
	require.Poll(t, func() string {
		if got := describeUserOrError(a, request(t, "/apis", "round4")); got != "carol uid=9"+authenticated {
			return "the last token: " + got
		}
		return ""
	})

	// A file that stays empty removes all tokens.
	write(t, path, "")
	require.Poll(t, func() string {
		if got := describeUserOrError(a, request(t, "/apis", "open")); got != invalid {
			return "a token of a file that was emptied: " + got
		}
		return ""
	})
	write(t, path, "open,bob,8\n")
	require.Poll(t, func() string {
		if got := describeUserOrError(a, request(t, "/apis", "open")); got != "bob uid=8"+authenticated {
			return "a token that came back: " + got
		}
		return ""
	})

	// If the new file is invalid, its unchanged tokens remain valid.
	write(t, path, "open,bob,8\nhalf a line\n")
	a.awaitLog(t, "must have at least 3 columns")
	if got, want := describeUserOrError(a, request(t, "/apis", "open")), "bob uid=8"+authenticated; got != want {
		t.Errorf("after an invalid file: %s, want %s", got, want)
	}
	write(t, path, "fixed,dora,1")
	require.Poll(t, func() string {
		if got := describeUserOrError(a, request(t, "/apis", "fixed")); got != "dora uid=1"+authenticated {
			return "after the file was fixed: " + got
		}
		return ""
	})
}

func configuration(i *issuer.Issuer, rest string) string {
	return fmt.Sprintf(`apiVersion: apiserver.config.k8s.io/v1
kind: AuthenticationConfiguration
jwt:
- issuer:
    url: %s
    audiences: [pinnace]
    certificateAuthority: |
%s
%s`, i.URL, "      "+strings.ReplaceAll(strings.TrimSpace(i.CA), "\n", "\n      "), rest)
}

const mappings = `  claimValidationRules:
  - expression: "claims.?hd.orValue('') == 'example.com'"
    message: only people of example.com
  claimMappings:
    username: {expression: "'jwt:' + claims.sub"}
    groups: {claim: roles, prefix: "jwt:"}
    uid: {claim: id}
    extra:
    - {key: example.com/tenant, valueExpression: claims.tenant}
  userValidationRules:
  - expression: "!user.username.startsWith('jwt:system:')"
    message: nobody is the system
anonymous:
  enabled: true
  conditions: [{path: /livez}, {path: /readyz}]
`

func TestConfigurationFile(t *testing.T) {
	t.Parallel()
	i, other := issuer.Start(t), issuer.Start(t)
	path := filepath.Join(t.TempDir(), "authentication.yaml")
	write(t, path, configuration(i, mappings))
	// The file enables anonymous requests, which overrides Config.Anonymous.
	a := newAuthenticator(t, authn.Config{ConfigurationFile: path})

	claims := func(changes map[string]any) map[string]any {
		out := map[string]any{"aud": "pinnace", "sub": "ann", "hd": "example.com", "roles": []string{"developers"}, "id": "7", "tenant": "blue"}
		maps.Copy(out, changes)
		return out
	}
	const ann = "jwt:ann uid=7 groups=jwt:developers," + user.AllAuthenticated + " tenant=[blue]"
	require.Poll(t, func() string {
		if got := describeUserOrError(a, request(t, "/apis", i.Token(t, claims(nil)))); got != ann {
			return fmt.Sprintf("a token: %s, want %s", got, ann)
		}
		return ""
	})
	for name, test := range map[string]struct {
		path, token string
		// want is a prefix of the result.
		want string
	}{
		"a token for another audience":        {token: i.Token(t, claims(map[string]any{"aud": "other"})), want: "error: oidc: verify token: oidc: expected audience"},
		"a token that has expired":            {token: i.Token(t, claims(map[string]any{"exp": time.Now().Add(-time.Hour).Unix()})), want: "error: oidc: verify token: oidc: token is expired"},
		"a token that an expression refuses":  {token: i.Token(t, claims(map[string]any{"hd": "example.org"})), want: "error: oidc: error evaluating claim validation expression: validation expression 'claims.?hd.orValue('') == 'example.com'' failed: only people of example.com"},
		"a user that an expression refuses":   {token: i.Token(t, claims(map[string]any{"sub": "system:admin"})), want: "error: oidc: error evaluating user info validation rule: validation expression '!user.username.startsWith('jwt:system:')' failed: nobody is the system"},
		"a token of an unknown issuer":        {token: other.Token(t, claims(nil)), want: invalid},
		"a token that another key has signed": {token: other.Token(t, claims(map[string]any{"iss": i.URL})), want: "error: oidc: verify token: failed to verify signature"},
		"no token on a path that is open":     {path: "/livez", want: user.Anonymous + " groups=" + user.AllUnauthenticated},
		"no token on another path":            {path: "/version", want: "nobody"},
	} {
		if got := describeUserOrError(a, request(t, test.path, test.token)); !strings.HasPrefix(got, test.want) {
			t.Errorf("%s: %s, want %s", name, got, test.want)
		}
	}

	// A rejected reload keeps the previous configuration.
	for wrong, why := range map[string]string{
		configuration(other, mappings+"unknown: field\n"):                      "unknown field",
		configuration(other, strings.ReplaceAll(mappings, "/readyz", "/apis")): "anonymous: changing this field requires a restart",
	} {
		write(t, path, wrong)
		a.awaitLog(t, why)
		if got := describeUserOrError(a, request(t, "/apis", i.Token(t, claims(map[string]any{"jti": why})))); got != ann {
			t.Errorf("%s: a token: %s, want %s", why, got, ann)
		}
		if got := describeUserOrError(a, request(t, "/apis", other.Token(t, claims(nil)))); got != invalid {
			t.Errorf("%s: token from the issuer in the invalid file: got %s, want a rejection", why, got)
		}
	}

	write(t, path, configuration(other, mappings))
	require.Poll(t, func() string {
		if got := describeUserOrError(a, request(t, "/apis", other.Token(t, claims(nil)))); got != ann {
			return fmt.Sprintf("a token of the next issuer: %s, want %s", got, ann)
		}
		return ""
	})
	if got := describeUserOrError(a, request(t, "/apis", i.Token(t, claims(map[string]any{"id": "8"})))); got != invalid {
		t.Errorf("token from the removed issuer: got %s, want a rejection", got)
	}
}

func TestNewFails(t *testing.T) {
	t.Parallel()
	i := issuer.Start(t)
	ours := newTestCA(t)
	for name, test := range map[string]struct {
		tokens, configuration string
		change                func(*authn.Config)
		want                  string
	}{
		"no file of tokens":         {change: func(c *authn.Config) { c.TokenFile = "/nonexistent" }, want: "open /nonexistent: no such file or directory"},
		"no configuration":          {change: func(c *authn.Config) { c.ConfigurationFile = "/nonexistent" }, want: "open /nonexistent: no such file or directory"},
		"tokens without users":      {tokens: "a,b\n", want: "must have at least 3 columns (token, user name, user uid), found 2"},
		"an empty configuration":    {configuration: "\n", want: "the file is empty"},
		"a field that isn't known":  {configuration: configuration(i, mappings+"unknown: field\n"), want: `unknown field "unknown"`},
		"another kind":              {configuration: "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources: []\n", want: "kind must be AuthenticationConfiguration, found EncryptionConfiguration"},
		"a value of another type":   {configuration: "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\njwt: [{}, {issuer: {audiences: a}}]\n", want: "jwt[1].issuer.audiences: "},
		"an expression that is bad": {configuration: configuration(i, strings.ReplaceAll(mappings, "claims.sub", "claims.")), want: "jwt[0].claimMappings.username.expression: Invalid value"},
		"an unsupported egress selector": {
			configuration: strings.Replace(configuration(i, mappings), "    audiences:", "    egressSelectorType: cluster\n    audiences:", 1),
			want:          "issuer " + i.URL + ": oidc: egress lookup required",
		},
		"front-proxy CA is a client CA, with no allowed names": {change: func(c *authn.Config) {
			c.ClientCAs = []dynamiccertificates.CAContentProvider{ours.provider(t)}
			c.FrontProxy = frontProxy(ours.provider(t))
		}, want: "the front proxy CA is also a client CA"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var config authn.Config
			if test.tokens != "" {
				config.TokenFile = filepath.Join(t.TempDir(), "tokens")
				write(t, config.TokenFile, test.tokens)
			}
			if test.configuration != "" {
				config.ConfigurationFile = filepath.Join(t.TempDir(), "configuration")
				write(t, config.ConfigurationFile, test.configuration)
			}
			if test.change != nil {
				test.change(&config)
			}
			if _, err := authn.New(t.Context(), config); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("error is %v, want one with %q", err, test.want)
			}
		})
	}
}

func frontProxy(ca dynamiccertificates.CAContentProvider, names ...string) *authenticatorfactory.RequestHeaderConfig {
	return &authenticatorfactory.RequestHeaderConfig{
		CAContentProvider: ca, AllowedClientNames: headerrequest.StaticStringSlice(names),
		UsernameHeaders: headerrequest.StaticStringSlice{"X-Remote-User"}, UIDHeaders: headerrequest.StaticStringSlice{"X-Remote-Uid"},
		GroupHeaders: headerrequest.StaticStringSlice{"X-Remote-Group"}, ExtraHeaderPrefixes: headerrequest.StaticStringSlice{"X-Remote-Extra-"},
	}
}

func TestFrontProxy(t *testing.T) {
	t.Parallel()
	clients, proxies := newTestCA(t), newTestCA(t)
	config := authn.Config{ClientCAs: []dynamiccertificates.CAContentProvider{clients.provider(t)}, Anonymous: true}
	config.FrontProxy = frontProxy(proxies.provider(t), "proxy")
	named := newAuthenticator(t, config)
	config.FrontProxy = frontProxy(proxies.provider(t))
	open := newAuthenticator(t, config)

	const ann = "ann uid=7 groups=developers,testers," + user.AllAuthenticated + " tenant=[blue]"
	for name, test := range map[string]struct {
		authenticator authenticator.Request
		certificate   *x509.Certificate
		noHeaders     bool
		want          string
	}{
		"the proxy":                           {named, proxies.issue(t, pkix.Name{CommonName: "proxy"}, nil), false, ann},
		"another certificate of the proxy CA": {named, proxies.issue(t, pkix.Name{CommonName: "mallory"}, nil), false, "error: [x509: subject with cn=mallory is not in the allowed list"},
		"any name, with no allowed names":     {open, proxies.issue(t, pkix.Name{CommonName: "whoever"}, nil), false, ann},
		"a client with the proxy's name":      {named, clients.issue(t, pkix.Name{CommonName: "proxy"}, nil), false, "proxy" + authenticated},
		"a client, with no allowed names":     {open, clients.issue(t, pkix.Name{CommonName: "bob"}, nil), false, "bob" + authenticated},
		"no certificate":                      {named, nil, false, user.Anonymous + " groups=" + user.AllUnauthenticated},
		"the proxy without headers":           {named, proxies.issue(t, pkix.Name{CommonName: "proxy"}, nil), true, "error: verifying certificate"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := request(t, "/apis", "")
			if test.certificate != nil {
				r.TLS.PeerCertificates = []*x509.Certificate{test.certificate}
			}
			if !test.noHeaders {
				r.Header["X-Remote-User"], r.Header["X-Remote-Uid"] = []string{"ann"}, []string{"7"}
				r.Header["X-Remote-Group"] = []string{"developers", "testers"}
				r.Header["X-Remote-Extra-Example.com%2ftenant"] = []string{"blue"}
			}
			if got := describeUserOrError(test.authenticator, r); !strings.HasPrefix(got, test.want) {
				t.Errorf("%s, want %s", got, test.want)
			}
		})
	}
}

// Run must return at once if its context is already canceled.
func TestClose(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "tokens")
	write(t, path, "a,b,1")
	a, err := authn.New(t.Context(), authn.Config{TokenFile: path})
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	a.Run(ctx)
	a.Close()
	if diff := cmp.Diff("b uid=1"+authenticated, describeUserOrError(a, request(t, "/", "a"))); diff != "" {
		t.Errorf("user after Close (-want +got):\n%s", diff)
	}
}
