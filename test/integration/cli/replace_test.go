// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/keyutil"

	"github.com/pinnace-io/pinnace/internal/files/userfile"
	"github.com/pinnace-io/pinnace/internal/pki/ca/keyring"
	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
	ts "github.com/pinnace-io/pinnace/internal/testing/testserver"
)

func noError(t *testing.T, err error) {
	t.Helper()
	require.NoError(t, err)
}

func adminOf(t *testing.T, dataDir string) session {
	return session{t: t, kubeconfig: filepath.Join(dataDir, "admin.kubeconfig"), dir: dataDir}
}

func (s session) restConfig() *rest.Config {
	s.t.Helper()
	config, err := clientcmd.BuildConfigFromFlags("", s.kubeconfig)
	noError(s.t, err)
	return config
}

// certify generates a key and a certificate for it. If issuer is nil, the certificate is self-signed.
func certify(t *testing.T, template *x509.Certificate, issuer *servercerts.KeyPair) servercerts.KeyPair {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	noError(t, err)
	if issuer == nil {
		issuer = &servercerts.KeyPair{Certificate: template, Key: key}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.Certificate, key.Public(), issuer.Key)
	noError(t, err)
	certificate, err := x509.ParseCertificate(der)
	noError(t, err)
	keyPEM, err := keyutil.MarshalPrivateKeyToPEM(key)
	noError(t, err)
	return servercerts.KeyPair{Certificate: certificate, CertPEM: userfile.EncodeCertificates(certificate), Key: key, KeyPEM: keyPEM}
}

func agedCA(name string) *x509.Certificate {
	return &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, NotBefore: time.Now().AddDate(-9, 0, 0), NotAfter: time.Now().AddDate(1, 0, 0),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign,
	}
}

func (s session) ring(dir string) keyring.Ring {
	s.t.Helper()
	ring, _, err := keyring.Dir(s.path(dir)).Load(s.t.Context())
	noError(s.t, err)
	return ring
}

// acceptsAdminFrom reports whether the server accepts an administrator's certificate signed by a CA key.
func (s session) acceptsAdminFrom(key keyring.Key) bool {
	s.t.Helper()
	admin := certify(s.t, &x509.Certificate{
		Subject: pkix.Name{CommonName: "eve", Organization: []string{"system:masters"}}, NotAfter: time.Now().Add(time.Hour),
	}, &servercerts.KeyPair{Certificate: key.Certificate(), Key: key.Signer})
	config := s.restConfig()
	config.CertData, config.KeyData = admin.CertPEM, admin.KeyPEM
	_, err := kubernetes.NewForConfigOrDie(config).CoreV1().Secrets("").List(s.t.Context(), metav1.ListOptions{})
	if !apierrors.IsUnauthorized(err) && !apierrors.IsForbidden(err) {
		noError(s.t, err)
	}
	return err == nil
}

// wantNewLeafKeys reads the server's serving and admin keys, and returns a function that checks that both have changed.
func (s session) wantNewLeafKeys() func() {
	serving, admin := s.read("pki/serving.key"), s.read("pki/admin.key")
	return func() {
		s.t.Helper()
		if s.read("pki/serving.key") == serving || s.read("pki/admin.key") == admin {
			s.t.Error("serving.key or admin.key was not replaced")
		}
	}
}

func TestReplaceAllOnTwoReplicas(t *testing.T) {
	t.Parallel()
	require.FullRun(t)
	etcd := "--etcd-servers=" + ts.StartEtcd(t).Endpoints()[0]
	leader, follower := adminOf(t, t.TempDir()), adminOf(t, t.TempDir())
	ts.StartProcess(t, leader.dir, etcd)
	noError(t, os.CopyFS(follower.path("pki"), os.DirFS(leader.path("pki"))))
	process := ts.StartProcess(t, follower.dir, etcd)
	leader.ok("ca bundle", "BEGIN")
	leader.ok("ca rotate pinnace", "Published")
	leader.ok("ca rotate pinnace-serving", "Published")
	own, serving := leader.ring("pki"), leader.ring("pki/authorities/pinnace-serving")
	if !leader.acceptsAdminFrom(own.Keys[1]) {
		t.Fatal("the Pending key is not trusted yet")
	}
	checks := []func(){leader.wantNewLeafKeys(), follower.wantNewLeafKeys()}
	leaked := t.TempDir()
	noError(t, os.CopyFS(filepath.Join(leaked, "pki"), os.DirFS(leader.path("pki"))))

	follower.ok("ca replace --all", `Replaced CA pinnace: .*Replaced CA pinnace-serving: .*kubeconfig create.*Reissue the certificates of pinnace.dev/serving`)
	for i, replica := range []session{leader, follower} {
		checks[i]()
		for _, key := range own.Keys {
			if replica.acceptsAdminFrom(key) {
				t.Errorf("replica %d accepts the leaked %s key", i, key.Phase)
			}
		}
		roots := replica.ok("ca bundle", "BEGIN") + replica.read("pki/authorities/pinnace-serving/ca.crt")
		for _, root := range serving.Roots() {
			if strings.Contains(roots, string(userfile.EncodeCertificates(root))) {
				t.Errorf("replica %d still publishes %s", i, root.Subject)
			}
		}
	}
	if _, stderr := ts.RunFailing(t, "standalone", "--secure-port=0", "--data-dir="+leaked, etcd); !strings.Contains(stderr, "does not have the new keys") {
		t.Errorf("a server with the leaked PKI directory failed with an unexpected error: %s", stderr)
	}
	_ = process.Stop(t, syscall.SIGKILL) // ignore the error, which only says that the process was killed
	ts.StartProcess(t, follower.dir, etcd)
	follower.ok("certificate request @web --dns=web.test --approve", "Issued")
	follower.verify("web")
}

// TestReplaceAndProvidedCAs tests "ca replace" with each kind of CA that the server cannot replace itself.
func TestReplaceAndProvidedCAs(t *testing.T) {
	t.Parallel()
	s, files := adminOf(t, t.TempDir()), t.TempDir()
	template := agedCA("devices-ca")
	template.PermittedDNSDomains = []string{"devices.test"}
	devices, root := certify(t, template, nil), certify(t, agedCA("root"), nil)
	noError(t, os.MkdirAll(s.path("pki/authorities/devices"), 0o700))
	ts.WriteFile(t, s.path("pki/authorities/devices/ca.crt"), string(devices.CertPEM))
	ts.WriteFile(t, s.path("pki/authorities/devices/ca.key"), string(devices.KeyPEM))
	newIntermediate := func(name string) string {
		ca, file := certify(t, agedCA("intermediate"), &root), filepath.Join(files, name)
		ts.WriteFile(t, file, string(bytes.Join([][]byte{ca.CertPEM, root.CertPEM, ca.KeyPEM}, nil)))
		return fmt.Sprintf("certificateFile: %[1]s, keyFile: %[1]s", file)
	}
	configure := func(authorities, signers string) {
		ts.WriteFile(t, filepath.Join(files, "signers"), fmt.Sprintf(`{apiVersion: pinnace.dev/v1alpha1, kind: SignersConfiguration,
			authorities: [{name: devices}, {name: web}, %s], signers: [{signerName: example.com/web, authority: web}, %s]}`, authorities, signers))
	}
	first, second := newIntermediate("first"), newIntermediate("second")
	configure("{name: unused}, {name: corp, "+first+"}", "{signerName: example.com/unused, authority: unused}")
	config := ts.StartProcess(t, s.dir, "--signers-config="+filepath.Join(files, "signers")).Config
	s.ok("ca bundle example.com/unused", "BEGIN")

	t.Run("a user-provided root that is named like a generated one is not replaced", func(t *testing.T) {
		s := adminOf(t, s.dir)
		s.fails("ca rotate devices --publish-for=0s", "cannot rotate")
		s.fails("ca replace devices", "devices was not replaced, because you provided it")
		if s.read("pki/authorities/devices/ca.key") != string(devices.KeyPEM) || s.read("pki/authorities/devices/ca.crt") != string(devices.CertPEM) {
			t.Error("the provided CA was overwritten")
		}
	})
	t.Run("the previous key of an intermediate can be discarded", func(t *testing.T) {
		configure("{name: corp, "+second+"}", "")
		require.Eventually(t, func() error {
			status := ts.MustSend(t, ts.Request{Config: config, Method: http.MethodGet, Path: "/apis/pki.pinnace.dev/v1alpha1/certificateauthorities/corp"})
			return ts.DiffError("Retiring", status.Text("status.keys.0.phase"))
		})
		adminOf(t, s.dir).fails("ca replace corp", `corp was not replaced.*is still valid under its root.*CA corp: key \w+ still signs; discarded`)
	})
	t.Run("the old root stays trusted for certificates that have no IssuedCertificate", func(t *testing.T) {
		s := adminOf(t, s.dir)
		s.ok("ca rotate web --publish-for=0s", "signs now")
		if old := s.ring("pki/authorities/web").Keys[0]; time.Until(old.RetireAt) < 364*24*time.Hour {
			t.Errorf("the %s key retires at %s, want the signer's maxDuration of a year", old.Phase, old.RetireAt)
		}
	})
	t.Run("retire reports a ClusterTrustBundle that still contains the root", func(t *testing.T) {
		s := adminOf(t, s.dir)
		// Simulate the ClusterTrustBundle that a pod signer leaves behind when it switches to another CA.
		bundles := kubernetes.NewForConfigOrDie(config).CertificatesV1().ClusterTrustBundles()
		bundle, err := bundles.Create(t.Context(), &certificatesv1.ClusterTrustBundle{
			Name: "example.com:pods:web", Labels: map[string]string{"app.kubernetes.io/managed-by": "pinnace"},
			Spec: certificatesv1.ClusterTrustBundleSpec{SignerName: "example.com/pods", TrustBundle: s.ok("ca bundle web", "BEGIN")},
		}, metav1.CreateOptions{})
		noError(t, err)
		for range 2 {
			s.fails("ca retire web", "kubectl delete clustertrustbundles.certificates.k8s.io/example.com:pods:web")
		}
		noError(t, bundles.Delete(t.Context(), bundle.Name, metav1.DeleteOptions{}))
		s.ok("ca retire web", "no previous root")
	})
	t.Run("rotate and retire change the leaf keys", func(t *testing.T) {
		s := adminOf(t, s.dir)
		defer s.wantNewLeafKeys()()
		old := s.ring("pki").Active()
		s.ok("ca rotate pinnace", "Published")
		s.ok("ca rotate pinnace --publish-for=0s", `Warning: .* copies may have key \w+; .*ca replace.*signs now`)
		s.ok("ca retire pinnace", "no longer trusts")
		if s.acceptsAdminFrom(old) {
			t.Error("the retired key is accepted")
		}
	})
	t.Run("replace reports the CAs that it does not replace", func(t *testing.T) {
		s := adminOf(t, s.dir)
		own, web := s.ring("pki").Active(), s.ring("pki/authorities/web").Active()
		s.fails("ca replace web typo", `CA "typo" not found`)
		if !s.ring("pki/authorities/web").Has(web.ID()) {
			t.Error("a CA was replaced despite the error")
		}
		s.fails("ca replace --all", `corp was not replaced.*devices was not replaced.*authorities/unused.*delete \S+/example.com:unused:unused.*Replaced CA web`)
		if s.acceptsAdminFrom(own) || s.ring("pki/authorities/web").Has(web.ID()) {
			t.Error("a generated CA was not replaced")
		}
	})
}
