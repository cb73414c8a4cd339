// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package app

import (
	"bytes"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

func newTestCA(t *testing.T, name string) servercerts.KeyPair {
	t.Helper()
	ca, err := servercerts.NewCA(servercerts.CertificateConfig{Name: name, NotAfter: time.Now().AddDate(10, 0, 0)})
	require.NoError(t, err)
	return ca
}

func startStandalone(t *testing.T, args ...string) *rest.Config {
	t.Helper()
	var stdout, stderr output
	child := startChild(t.Context(), t, modeExecute, append([]string{"standalone", "--secure-port=0"}, args...), &stdout, &stderr)
	t.Cleanup(func() { child.wait(t) })
	return awaitKubeconfig(t, &stdout, &stderr)
}

func withClientOf(t *testing.T, admin *rest.Config, ca servercerts.KeyPair) *rest.Config {
	t.Helper()
	client, err := ca.IssueClient("bob", nil, time.Hour)
	require.NoError(t, err)
	config := rest.AnonymousClientConfig(admin)
	config.CertData, config.KeyData = client.CertPEM, client.KeyPEM
	return config
}

// checkUser checks that config authenticates as the expected user. If that user name is empty, it expects a 401 response.
func checkUser(t *testing.T, config *rest.Config, want string) {
	t.Helper()
	review, err := kubernetes.NewForConfigOrDie(config).AuthenticationV1().SelfSubjectReviews().
		Create(t.Context(), &authenticationv1.SelfSubjectReview{}, metav1.CreateOptions{})
	if err != nil && !apierrors.IsUnauthorized(err) {
		t.Fatal(err)
	}
	if got := review.Status.UserInfo.Username; got != want {
		t.Errorf("authenticated as %q, want %q", got, want)
	}
}

func TestFilesFromPipes(t *testing.T) {
	t.Parallel()
	dir, ca := t.TempDir(), newTestCA(t, "clients")
	serving, err := ca.IssueServing(servercerts.CertificateConfig{Name: "server", Names: []string{"127.0.0.1"}, NotAfter: ca.Certificate.NotAfter})
	require.NoError(t, err)
	const header = "---\n# License\n---\napiVersion: apiserver.config.k8s.io/v1\n"
	auditLog := filepath.Join(dir, "audit.log")
	args := []string{
		"--data-dir=" + filepath.Join(dir, "data"), "--audit-log-path=" + auditLog, "--requestheader-allowed-names=proxy",
		"--encryption-provider-config-automatic-reload",
	}
	for flag, content := range map[string]string{
		"audit-policy-file":            "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata, users: [ann]}]\n---\n",
		"authentication-config":        header + "kind: AuthenticationConfiguration\n",
		"authorization-config":         header + "kind: AuthorizationConfiguration\nauthorizers: [{type: RBAC, name: rbac}]\n",
		"client-ca-file":               string(bytes.TrimSpace(ca.CertPEM)) + string(newTestCA(t, "other").CertPEM),
		"encryption-provider-config":   header + "kind: EncryptionConfiguration\nresources: [{resources: [daemonsets.apps], providers: [identity: {}]}]\n",
		"requestheader-client-ca-file": string(newTestCA(t, "proxies").CertPEM),
		"signers-config":               "apiVersion: pinnace.dev/v1alpha1\nkind: SignersConfiguration\n",
		"tls-cert-file":                string(slices.Concat(ca.CertPEM, serving.CertPEM, serving.KeyPEM)),
		"tls-private-key-file":         string(serving.KeyPEM),
		"token-auth-file":              "sesame, ann, 1\r\n",
	} {
		path := filepath.Join(dir, flag)
		require.NoError(t, syscall.Mkfifo(path, 0o600))
		go func() { _ = os.WriteFile(path, []byte("\ufeff"+content), 0o600) }() // a failed write makes the server fail to start
		args = append(args, "--"+flag+"="+path)
	}
	admin := startStandalone(t, args...)

	if bytes.Contains(admin.CAData, []byte("PRIVATE KEY")) {
		t.Error("the serving key was copied into the kubeconfig's CA bundle")
	}
	checkUser(t, withClientOf(t, admin, ca), "bob")
	ann := rest.AnonymousClientConfig(admin)
	ann.BearerToken = "sesame"
	checkUser(t, ann, "ann")
	if log, err := os.ReadFile(auditLog); err != nil || !bytes.Contains(log, []byte(`"ann"`)) || bytes.Contains(log, []byte(`"bob"`)) {
		t.Errorf("the audit policy was not applied: %s, %v", log, err)
	}
}

func TestRootOfOwnCADoesNotAuthenticateClients(t *testing.T) {
	t.Parallel()
	dir, root, own := t.TempDir(), newTestCA(t, "root"), newTestCA(t, "intermediate")
	// Set the root CA's path length to 1, so that it can sign an intermediate CA.
	root.Certificate.MaxPathLen, root.Certificate.MaxPathLenZero = 1, false
	var chain []byte
	for _, ca := range []servercerts.KeyPair{root, own} {
		der, err := x509.CreateCertificate(rand.Reader, ca.Certificate, root.Certificate, ca.Key.Public(), root.Key)
		require.NoError(t, err)
		chain = append(chain, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
	}
	if err := errors.Join(
		os.Mkdir(filepath.Join(dir, "pki"), 0o700),
		os.WriteFile(filepath.Join(dir, "pki", "ca.crt"), chain, 0o600),
		os.WriteFile(filepath.Join(dir, "pki", "ca.key"), own.KeyPEM, 0o600),
	); err != nil {
		t.Fatal(err)
	}
	admin := startStandalone(t, "--data-dir="+dir)
	checkUser(t, admin, "kubernetes-admin")
	checkUser(t, withClientOf(t, admin, root), "")
}
