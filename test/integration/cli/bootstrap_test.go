// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"net/http"
	"strings"
	"testing"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

const systemSecrets = "/api/v1/namespaces/kube-system/secrets"

func codeOf(t *testing.T, config *rest.Config, path string) int {
	t.Helper()
	return ts.Send(t, ts.Request{Config: config, Method: http.MethodGet, Path: path}).Code
}

func testBootstrapToken(t *testing.T, s session) {
	node := session{t: t, kubeconfig: s.path("bootstrap.kubeconfig")}
	ts.WriteFile(t, node.kubeconfig, s.ok("token create --bootstrap --print-kubeconfig", "^Created bootstrap token"))
	config, err := clientcmd.BuildConfigFromFlags("", node.kubeconfig)
	require.NoError(t, err)
	id, secret, _ := strings.Cut(config.BearerToken, ".")
	node.authenticatesAs("system:bootstrap:" + id)
	require.NoError(t, ts.DiffError(http.StatusOK, codeOf(t, config, "/apis/certificates.k8s.io/v1/certificatesigningrequests")))
	require.NoError(t, ts.DiffError(http.StatusForbidden, codeOf(t, config, systemSecrets)))

	for _, format := range []string{"", " -o json"} {
		if list := s.ok("token list"+format, id); strings.Contains(list, secret) {
			t.Errorf("the list shows the secret: %s", list)
		}
	}
	if output := s.ok("token delete "+config.BearerToken, id); strings.Contains(output, secret) {
		t.Errorf("the output shows the secret: %s", output)
	}
	require.NoError(t, ts.DiffError(http.StatusUnauthorized, codeOf(t, config, "/api")))
	s.fails("token delete "+id, "not found")
	s.ok("token create --bootstrap", `\n[a-z0-9]{6}\.[a-z0-9]{16}\n$`)
	s.start("token create --bootstrap --dns=a.test").exits(2, "--dns cannot be combined with --bootstrap")
}

func testBootstrapSecret(t *testing.T, s session) {
	admin := s.restConfig()
	// Without the finalizer, the cleaner could delete the expired token before it is listed.
	apply := func(expiration string) {
		request := ts.Apply(systemSecrets+"/bootstrap-token-manual", "test", `{"apiVersion": "v1", "kind": "Secret", "type": "bootstrap.kubernetes.io/token",
			"metadata": {"name": "bootstrap-token-manual", "finalizers": ["example.com/keep"]},
			"stringData": {"token-id": "manual", "token-secret": "0123456789abcdef", "usage-bootstrap-authentication": "true", "expiration": "`+expiration+`"}}`)
		request.Config = admin
		ts.MustSend(t, request, http.StatusOK, http.StatusCreated)
	}
	config := ts.WithToken(admin, "manual.0123456789abcdef")
	apply("2999-01-01T00:00:00Z")
	require.Eventually(t, func() error { return ts.DiffError(http.StatusOK, codeOf(t, config, "/api")) })
	require.NoError(t, ts.DiffError(http.StatusUnauthorized, codeOf(t, ts.WithToken(admin, "manual.0000000000000000"), "/api")))
	apply("2001-01-01T00:00:00Z")
	require.NoError(t, ts.DiffError(http.StatusUnauthorized, codeOf(t, config, "/api")))
	s.ok("token list", `manual [^\n]*Expired`)
}

func TestBootstrapTokensAreOffByDefault(t *testing.T) {
	t.Parallel()
	ts.SkipIfExternal(t, "the test starts a server")
	s := adminOf(t, t.TempDir())
	config := ts.StartEnvironment(t, &envtest.Environment{DataDir: s.dir})
	s.fails("token create --bootstrap", "needs --enable-bootstrap-token-auth")
	if left := ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: systemSecrets}).Names(); len(left) > 0 {
		t.Errorf("the command left the Secrets %q", left)
	}
	require.NoError(t, ts.DiffError(http.StatusNotFound, codeOf(t, config, "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/pinnace:kubelet-bootstrap")))
}
