// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package enrollment

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/pinnace-io/pinnace/internal/cli/caclient"
	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// The login check builds its own transport, so this test needs a real TLS server.
func TestUser(t *testing.T) {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("XDG_CACHE_HOME", "")
	cache, err := os.UserCacheDir()
	require.NoError(t, err)
	wantCachedKeys := func(want int) {
		t.Helper()
		keys, _ := filepath.Glob(filepath.Join(cache, "pinnace", "ada-*.key"))
		wantEqual(t, "cached keys", len(keys), want)
	}
	s := newFakeServer(t)
	server := httptest.NewUnstartedServer(s)
	server.TLS = &tls.Config{ClientAuth: tls.RequestClientCert, MinVersion: tls.VersionTLS12}
	server.StartTLS()
	defer server.Close()
	serverCA := userfile.EncodeCertificates(server.Certificate())
	client, err := caclient.New(t.Context(), &rest.Config{Host: server.URL, BearerToken: "admin", CAData: serverCA}, "", s.report)
	require.NoError(t, err)
	client.ClusterName = "prod"

	user := User{Options: s.options(), Name: "ada", Groups: []string{"dev"}}
	user.Signer = certificatesv1.KubeAPIServerClientSignerName
	var config *clientcmdapi.Config
	write := func(c *clientcmdapi.Config, _ *x509.Certificate) error { config = c; return nil }

	// The key is kept after a failed login check or kubeconfig write, so all three runs below use the same CSR.
	s.update(func() { s.loginAs = "system:anonymous" })
	wantError(t, user.Run(t.Context(), client, write), "cannot log in")
	s.update(func() { s.loginAs = "" })
	wantError(t, user.Run(t.Context(), client, func(*clientcmdapi.Config, *x509.Certificate) error { return errors.New("disk full") }), "disk full")
	wantCachedKeys(1)
	require.NoError(t, user.Run(t.Context(), client, write))
	wantCachedKeys(0)
	s.update(func() { wantEqual(t, "CSRs", s.created, 1) })

	wantEqual(t, "context", config.Contexts[config.CurrentContext], &clientcmdapi.Context{Cluster: "prod", AuthInfo: "ada@prod"})
	wantEqual(t, "cluster", config.Clusters["prod"], &clientcmdapi.Cluster{Server: server.URL, CertificateAuthorityData: serverCA})
	credentials := config.AuthInfos["ada@prod"]
	pair, err := tls.X509KeyPair(credentials.ClientCertificateData, credentials.ClientKeyData)
	require.NoError(t, err)
	wantEqual(t, "subject", pair.Leaf.Subject.String(), "CN=ada,O=dev")
	wantEqual(t, "token", credentials.Token, "")

	s.update(func() {
		s.refusal = &certificatesv1.CertificateSigningRequestCondition{Type: certificatesv1.CertificateDenied}
	})
	user.Approve = false
	wantError(t, user.Run(t.Context(), client, write), "was denied")
	wantCachedKeys(0)
}
