// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package docs

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/yaml"

	"github.com/pinnace-io/pinnace/internal/files/atomicfile"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// The server of production.md must keep mutual TLS working through a renewal and a rotation, which each replace one file.
func TestExampleServerReloadsItsFiles(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Skip("openssl is not installed")
	}
	dir := t.TempDir()
	write := func(name string, content ...[]byte) {
		require.NoError(t, atomicfile.Write(filepath.Join(dir, name), slices.Concat(content...), 0o600))
	}
	terms := servercerts.CertificateConfig{Names: []string{"127.0.0.1"}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour)}
	newCA := func(name string) (ca, serving servercerts.KeyPair) {
		terms.Name = name
		ca, err := servercerts.NewCA(terms)
		require.NoError(t, err)
		terms.Name = "api"
		serving, err = ca.IssueServing(terms)
		require.NoError(t, err)
		return ca, serving
	}
	oldCA, oldServing := newCA("old")
	nextCA, nextServing := newCA("next")
	write("credentials.pem", oldServing.KeyPEM, oldServing.CertPEM)
	write("ca.crt", oldCA.CertPEM)
	address := startExampleServer(t, dir)

	require.Eventually(t, func() error { return getWithMutualTLS(t, address, oldCA, oldCA) })
	if getWithMutualTLS(t, address, oldCA, nextCA) == nil {
		t.Error("the server accepts a client from a CA that ca.crt lacks")
	}
	write("ca.crt", oldCA.CertPEM, nextCA.CertPEM)
	require.Eventually(t, func() error { return getWithMutualTLS(t, address, oldCA, nextCA) })
	write("credentials.pem", nextServing.KeyPEM, nextServing.CertPEM)
	require.Eventually(t, func() error { return getWithMutualTLS(t, address, nextCA, nextCA) })
}

// startExampleServer runs the container's command with another directory and address.
func startExampleServer(t *testing.T, dir string) (address string) {
	t.Helper()
	manifests, err := os.ReadFile("../../../examples/service-tls/api.yaml")
	require.NoError(t, err)
	documents := strings.Split(string(manifests), "\n---\n")
	var deployment appsv1.Deployment
	require.NoError(t, yaml.UnmarshalStrict([]byte(documents[len(documents)-1]), &deployment))
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	address = listener.Addr().String()
	require.NoError(t, listener.Close())

	args := deployment.Spec.Template.Spec.Containers[0].Command
	for i := range args {
		args[i] = strings.NewReplacer("/run/tls", dir, "8443", address, "sleep 5", "sleep 0.2").Replace(args[i])
	}
	server := exec.CommandContext(t.Context(), args[0], args[1:]...)
	server.Cancel = func() error { return server.Process.Signal(syscall.SIGTERM) }
	require.NoError(t, server.Start())
	t.Cleanup(func() { _ = server.Wait() }) // the error only reports the signal
	return address
}

func getWithMutualTLS(t *testing.T, address string, serverCA, clientCA servercerts.KeyPair) error {
	t.Helper()
	client, err := clientCA.IssueClient("client", nil, time.Hour)
	require.NoError(t, err)
	config := &tls.Config{RootCAs: x509.NewCertPool(), GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		return &tls.Certificate{Certificate: [][]byte{client.Certificate.Raw}, PrivateKey: client.Key}, nil
	}}
	config.RootCAs.AddCert(serverCA.Certificate)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://"+address, nil)
	require.NoError(t, err)
	response, err := (&http.Transport{TLSClientConfig: config, DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return err
	}
	return response.Body.Close()
}
