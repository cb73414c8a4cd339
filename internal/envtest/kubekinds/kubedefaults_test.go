// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kubekinds_test

import (
	"crypto/elliptic"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/keyutil"
	"k8s.io/kubernetes/pkg/serviceaccount"

	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
	"github.com/pinnace-io/pinnace/pkg/envtest"
)

// TestFlagsAsInKubeAPIServer has the flags that would do more, or less, with Pinnace's defaults.
func TestFlagsAsInKubeAPIServer(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	cache := t.TempDir()
	for name, test := range map[string]func(suite){
		"audit": testAuditWithoutPolicy, "proxy": testProxyWithoutHeaders, "legacy tokens": testLegacyTokens, "endpoints": testEndpointReconciler,
		"user's authorizers": testAuthorizersOfUser,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(suite{T: t, cache: cache})
		})
	}
}

func testAuditWithoutPolicy(s suite) {
	for _, byUser := range []bool{false, true} {
		log := filepath.Join(s.TempDir(), "audit.log")
		ofUser, ofSuite := []string{"--"}, []string{"--audit-log-path=" + log}
		if byUser {
			ofUser, ofSuite = append(ofUser, ofSuite...), nil
		}
		c, stop := s.startServer(s.setUp(ofUser...), ofSuite...)
		c.must("POST", core+"secrets", "metadata: {name: audited}")
		stop()
		content, err := os.ReadFile(log)
		require.NoError(s, err)
		if recorded := len(content) > 0; recorded != byUser {
			s.Errorf("with the flag from the user: %t; recorded: %t", byUser, recorded)
		}
	}
}

func testProxyWithoutHeaders(s suite) {
	proxy, err := envtest.FrontProxy(s.TempDir())
	require.NoError(s, err)
	const (
		user   = "--requestheader-username-headers=X-Remote-User"
		groups = "--requestheader-group-headers=X-Remote-Group"
	)
	for flags, want := range map[string]int{"": http.StatusUnauthorized, user: http.StatusForbidden, user + " " + groups: http.StatusOK} {
		c, stop := s.startServer(s.setUp(),
			append(strings.Fields(flags), "--authorization-mode=RBAC", "--requestheader-client-ca-file="+proxy["requestheader-client-ca-file"])...)
		request := ts.Get(core + "secrets")
		request.Config = rest.AnonymousClientConfig(c.config)
		request.Config.CertFile, request.Config.KeyFile = proxy["proxy-client-cert-file"], proxy["proxy-client-key-file"]
		request.Header = http.Header{"X-Remote-User": {"ada"}, "X-Remote-Group": {"system:masters"}}
		if got := ts.Send(s.T, request); got.Code != want {
			s.Errorf("with %q: got %s, want %d", flags, got.Raw, want)
		}
		stop()
	}
}

func testLegacyTokens(s suite) {
	key, file := ts.ECDSAKey(s.T, elliptic.P256()), filepath.Join(s.TempDir(), "signing.key")
	encoded, err := keyutil.MarshalPrivateKeyToPEM(key)
	require.NoError(s, err)
	ts.WriteFile(s.T, file, string(encoded))
	generator, err := serviceaccount.JWTTokenGenerator(serviceaccount.LegacyIssuer, key)
	require.NoError(s, err)
	missing := metav1.ObjectMeta{Namespace: "default", Name: "missing", UID: "1"}
	public, private := serviceaccount.LegacyClaims(corev1.ServiceAccount{ObjectMeta: missing}, corev1.Secret{ObjectMeta: missing})
	token, err := generator.GenerateToken(s.Context(), public, private)
	require.NoError(s, err)
	for lookup, want := range map[bool]string{true: "Token has been invalidated", false: `"authenticated":true`} {
		c, stop := s.startServer(s.setUp(), "--service-account-signing-key-file="+file, fmt.Sprint("--service-account-lookup=", lookup))
		c.want("POST", "/apis/authentication.k8s.io/v1/tokenreviews", "spec: {token: "+token+"}", want)
		stop()
	}
}

func testEndpointReconciler(s suite) {
	for reconciler, want := range map[string]string{"lease": "192.0.2.1", "none": `"code":404`} {
		c, stop := s.startServer(s.setUp(), "--advertise-address=192.0.2.1", "--endpoint-reconciler-type="+reconciler)
		c.want("GET", core+"endpoints/kubernetes", "", want)
		stop()
	}
}

// The flags of the command work beside the mode that controller-runtime sets.
func testAuthorizersOfUser(s suite) {
	file := filepath.Join(s.TempDir(), "authorization.yaml")
	ts.WriteFile(s.T, file, "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthorizationConfiguration\nauthorizers: [{type: Node, name: node}, {type: RBAC, name: rbac}]")
	for _, flag := range []string{"--authorization-mode=Node,RBAC", "--authorization-config=" + file} {
		c, stop := s.startServer(s.setUp("--", flag), "--authorization-mode=RBAC")
		c.as("system:node:a", "system:nodes").want("GET", core+"services", "", `"items"`)
		c.as("nobody").want("GET", core+"services", "", `"code":403`)
		stop()
	}
}
