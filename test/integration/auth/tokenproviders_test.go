// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	authenticationv1 "k8s.io/api/authentication/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/testing/issuer"
	"github.com/pinnace-io/pinnace/internal/testing/kube"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

const refused = "401"

// subjects are the servers that must give the same results. Each function starts one with kube-apiserver's flags, and returns an
// administrator's configuration.
var subjects = map[string]func(t *testing.T, flags []string) *rest.Config{
	"kube-apiserver": func(t *testing.T, flags []string) *rest.Config {
		return startCluster(t, "", flags)
	},
	"stand-in": func(t *testing.T, flags []string) *rest.Config {
		setUp := exec.CommandContext(t.Context(), ts.Binary(t), "setup-envtest")
		setUp.Env = append(os.Environ(), "XDG_CACHE_HOME="+t.TempDir())
		dir, err := setUp.Output()
		require.NoError(t, err)
		return startCluster(t, filepath.Join(strings.TrimSpace(string(dir)), "kube-apiserver"), flags)
	},
	"standalone": func(t *testing.T, flags []string) *rest.Config {
		return ts.StartProcess(t, filepath.Join(t.TempDir(), "data"), flags...).Config
	},
}

func startCluster(t *testing.T, apiServer string, flags []string) *rest.Config {
	if _, err := kube.Assets(); err != nil {
		t.Skip(err)
	}
	cluster := &kube.Cluster{APIServer: apiServer, Dir: t.TempDir(), Args: flags}
	require.NoError(t, cluster.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, cluster.Stop(context.WithoutCancel(t.Context()))) })
	config, err := cluster.User("admin", "system:masters")
	require.NoError(t, err)
	return config
}

func TestTokenProviders(t *testing.T) {
	t.Parallel()
	require.Long(t)
	ts.SkipIfExternal(t, "the test starts its own servers")
	for name, start := range subjects {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			t.Run("defaults", func(t *testing.T) { checkProviderDefaults(t, start) })
			t.Run("options", func(t *testing.T) { checkProviderOptions(t, start) })
		})
	}
}

func checkProviderDefaults(t *testing.T, start func(*testing.T, []string) *rest.Config) {
	provider, foreign := issuer.Start(t), issuer.Start(t)
	webhook, webhookFlag := startTokenWebhook(t, "v1beta1")
	server := start(t, append(issuerFlags(t, provider), webhookFlag))
	valid := provider.Token(t, map[string]any{"aud": "app", "sub": "ada", "groups": "dev"})
	ada, bob := provider.URL+"#ada  [system:authenticated] map[]", "bob 7 [ops system:authenticated] map[example.com/site:[a]]"
	require.Until(t, "the issuer's keys", func() bool { return whoIs(t, server, valid) != refused })
	wantUsers(t, server, []login{
		{"valid", valid, ada},
		{"expired", provider.Token(t, map[string]any{"aud": "app", "sub": "ada", "exp": time.Now().Add(-time.Hour).Unix()}), refused},
		{"another audience", provider.Token(t, map[string]any{"aud": "other", "sub": "ada"}), refused},
		{"another issuer", foreign.Token(t, map[string]any{"aud": "app", "sub": "ada"}), refused},
		{"another issuer's key", foreign.Token(t, map[string]any{"iss": provider.URL, "aud": "app", "sub": "ada"}), refused},
		{"webhook: valid", "valid", bob},
		{"webhook: valid for every audience", "unbound", bob},
		{"webhook: expired", "expired", refused},
		{"webhook: unknown", "unknown", refused},
		{"webhook: another audience", "elsewhere", refused},
		{"webhook: server error", "crash", refused},
	})

	webhook.Close()
	provider.Stop()
	wantUsers(t, server, []login{
		{"outage: a new token with a known key", provider.Token(t, map[string]any{"aud": "app", "sub": "ada"}), ada},
		{"outage: a cached answer", "valid", bob},
		{"outage: a token without a cached answer", "unused", refused},
	})
	ts.MustSend(t, ts.Request{Method: http.MethodGet, Path: "/readyz", Config: server})
}

func checkProviderOptions(t *testing.T, start func(*testing.T, []string) *rest.Config) {
	provider := issuer.Start(t)
	_, webhookFlag := startTokenWebhook(t, "v1")
	server := start(t, append(issuerFlags(t, provider), "--oidc-username-claim=email", "--oidc-groups-claim=teams", "--oidc-groups-prefix=sso:",
		"--oidc-required-claim=hd=a,b", "--oidc-required-claim=tier=1", webhookFlag, "--authentication-token-webhook-version=v1", "--api-audiences=other"))
	with := func(claim string, value any) string {
		claims := map[string]any{"aud": "app", "email": "ada@example.com", "teams": []string{"x", "y"}, "hd": "a,b", "tier": "1"}
		claims[claim] = value
		return provider.Token(t, claims)
	}
	require.Until(t, "the issuer's keys", func() bool { return whoIs(t, server, with("sub", "1")) != refused })
	wantUsers(t, server, []login{
		{"groups", with("sub", "1"), "ada@example.com  [sso:x sso:y system:authenticated] map[]"},
		{"one group", with("teams", "x"), "ada@example.com  [sso:x system:authenticated] map[]"},
		{"unverified address", with("email_verified", false), refused},
		{"first required claim", with("hd", "a"), refused},
		{"second required claim", with("tier", "2"), refused},
		{"webhook: the server's audience", "elsewhere", "bob 7 [ops system:authenticated] map[example.com/site:[a]]"},
		{"webhook: the default audience", "valid", refused},
	})
}

func issuerFlags(t *testing.T, provider *issuer.Issuer) []string {
	ca := filepath.Join(t.TempDir(), "ca.crt")
	ts.WriteFile(t, ca, provider.CA)
	return []string{"--oidc-issuer-url=" + provider.URL, "--oidc-client-id=app", "--oidc-ca-file=" + ca, "--oidc-signing-algs=ES256"}
}

// startTokenWebhook serves reviews of one API version, at a path and only with its credential. It also returns the flag that names it.
func startTokenWebhook(t *testing.T, version string) (*httptest.Server, string) {
	const usual = "https://kubernetes.default.svc"
	audiences := map[string][]string{"valid": {usual}, "unused": {usual}, "unbound": nil, "elsewhere": {"other"}}
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var review authenticationv1.TokenReview
		err := json.NewDecoder(r.Body).Decode(&review)
		addressed := r.URL.Path == "/review" && r.Header.Get("Authorization") == "Bearer caller" && review.APIVersion == "authentication.k8s.io/"+version
		if err != nil || !addressed || review.Spec.Token == "crash" {
			http.Error(w, "cannot review", http.StatusNotImplemented)
			return
		}
		review.Status.Audiences, review.Status.Authenticated = audiences[review.Spec.Token]
		review.Status.User = authenticationv1.UserInfo{
			Username: "bob", UID: "7", Groups: []string{"ops"}, Extra: map[string]authenticationv1.ExtraValue{"example.com/site": {"a"}},
		}
		if review.Spec.Token == "expired" {
			review.Status.Error = "the token has expired"
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(review)
	}))
	t.Cleanup(server.Close)
	path := filepath.Join(t.TempDir(), "webhook.kubeconfig")
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	require.NoError(t, kube.WriteKubeconfig(path, &rest.Config{Host: server.URL + "/review", BearerToken: "caller", CAData: ca}))
	return server, "--authentication-token-webhook-config-file=" + path
}

type login struct{ name, token, want string }

func wantUsers(t *testing.T, server *rest.Config, logins []login) {
	t.Helper()
	for _, l := range logins {
		if diff := cmp.Diff(l.want, whoIs(t, server, l.token)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", l.name, diff)
		}
	}
}

// whoIs returns the name, UID, groups and extras of a token's user, or refused.
func whoIs(t *testing.T, server *rest.Config, token string) string {
	t.Helper()
	client, err := kubernetes.NewForConfig(ts.WithToken(server, token))
	require.NoError(t, err)
	review, err := client.AuthenticationV1().SelfSubjectReviews().Create(t.Context(), &authenticationv1.SelfSubjectReview{}, metav1.CreateOptions{})
	if apierrors.IsUnauthorized(err) {
		return refused
	}
	require.NoError(t, err)
	user := review.Status.UserInfo
	return fmt.Sprintf("%s %s %v %v", user.Username, user.UID, user.Groups, user.Extra)
}
