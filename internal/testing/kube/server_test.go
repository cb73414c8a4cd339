// SPDX-FileCopyrightText: 2026 The Pinnace Authors
// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
	authenticationv1 "k8s.io/api/authentication/v1"
	certificatesv1 "k8s.io/api/certificates/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pinnace-io/pinnace/internal/pki/servercerts"
	"github.com/pinnace-io/pinnace/internal/testing/require"
)

// The subtests share one cluster. The last one restarts kube-apiserver.
func TestServers(t *testing.T) {
	skipWithoutBinaries(t)
	cluster := &Cluster{Dir: t.TempDir()}
	require.NoError(t, cluster.Start(t.Context()))
	t.Cleanup(func() {
		if err := cluster.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	client, err := cluster.admin()
	require.NoError(t, err)
	t.Run("an APIService reaches a server on this machine", func(t *testing.T) { reachesExtension(t, cluster, client) })
	t.Run("a service account token authenticates", func(t *testing.T) { checkServiceAccountToken(t, cluster, client) })
	t.Run("kube-controller-manager signs certificates", func(t *testing.T) { signsCertificates(t, cluster, client) })
	t.Run("kube-apiserver restarts", func(t *testing.T) { checkRestart(t, cluster, client) })
}

func reachesExtension(t *testing.T, cluster *Cluster, client kubernetes.Interface) {
	identity, err := servercerts.Ensure(t.Context(), servercerts.Config{Dir: t.TempDir(), Names: []string{"echo.elsewhere.svc"}})
	require.NoError(t, err)
	serving, err := tls.X509KeyPair(identity.Serving.CertPEM, identity.Serving.KeyPEM)
	require.NoError(t, err)
	proxies := x509.NewCertPool()
	proxies.AddCert(cluster.FrontProxyCA().Certificate)
	extension := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = fmt.Fprintf(w, "%s asserts %s", r.TLS.PeerCertificates[0].Subject.CommonName, r.Header.Get("X-Remote-User"))
	}))
	extension.TLS = &tls.Config{
		Certificates: []tls.Certificate{serving}, ClientCAs: proxies, ClientAuth: tls.RequireAndVerifyClientCert, MinVersion: tls.VersionTLS13,
	}
	extension.StartTLS()
	t.Cleanup(extension.Close)
	address, _ := extension.Listener.Addr().(*net.TCPAddr)

	// The second call replaces the existing Service.
	for _, port := range []int{1, address.Port} {
		require.NoError(t, cluster.Route(t.Context(), "elsewhere", "echo", port))
	}
	registration := fmt.Sprintf(`{"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": {"name": "v1.tests.pinnace.dev"}, "spec": {
		"group": "tests.pinnace.dev", "version": "v1", "groupPriorityMinimum": 1000, "versionPriority": 15,
		"service": {"namespace": "elsewhere", "name": "echo", "port": %d}, "caBundle": %q}}`, address.Port, base64.StdEncoding.EncodeToString(identity.CA.CertPEM))
	rest := client.Discovery().RESTClient()
	require.NoError(t, rest.Post().AbsPath("/apis/apiregistration.k8s.io/v1/apiservices").Body([]byte(registration)).Do(t.Context()).Error())
	require.Eventually(t, func() error {
		body, err := rest.Get().AbsPath("/apis/tests.pinnace.dev/v1/echoes").DoRaw(t.Context())
		if want := "front-proxy-client asserts admin"; err == nil && string(body) != want {
			return fmt.Errorf("the extension returned %q, want %q", body, want)
		}
		return err
	})
}

func checkServiceAccountToken(t *testing.T, cluster *Cluster, client kubernetes.Interface) {
	if _, err := cluster.ServiceAccountToken(t.Context(), "default", "robot"); !apierrors.IsNotFound(err) {
		t.Errorf("got %v for a missing service account, want NotFound", err)
	}
	account := &corev1.ServiceAccount{Name: "robot"}
	if _, err := client.CoreV1().ServiceAccounts("default").Create(t.Context(), account, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	config, err := cluster.ServiceAccountToken(t.Context(), "default", "robot")
	require.NoError(t, err)
	path := filepath.Join(t.TempDir(), "kubeconfig")
	require.NoError(t, WriteKubeconfig(path, config))
	if config, err = clientcmd.BuildConfigFromFlags("", path); err != nil {
		t.Fatal(err)
	}
	robot, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	review, err := robot.AuthenticationV1().SelfSubjectReviews().Create(t.Context(), &authenticationv1.SelfSubjectReview{}, metav1.CreateOptions{})
	require.NoError(t, err)
	if got, want := review.Status.UserInfo.Username, "system:serviceaccount:default:robot"; got != want {
		t.Errorf("the token authenticates as %q, want %q", got, want)
	}
	if _, err := robot.CoreV1().Namespaces().List(t.Context(), metav1.ListOptions{}); !apierrors.IsForbidden(err) {
		t.Errorf("listing namespaces as a service account without roles: got %v, want Forbidden", err)
	}
}

func signsCertificates(t *testing.T, cluster *Cluster, client kubernetes.Interface) {
	require.NoError(t, cluster.StartControllerManager(t.Context(), "--controllers=certificatesigningrequest-signing-controller"))
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	der, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{Subject: pkix.Name{CommonName: "alice"}}, key)
	require.NoError(t, err)
	requests := client.CertificatesV1().CertificateSigningRequests()
	request, err := requests.Create(t.Context(), &certificatesv1.CertificateSigningRequest{
		Name: "alice",
		Spec: certificatesv1.CertificateSigningRequestSpec{
			Request:    pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der}),
			SignerName: certificatesv1.KubeAPIServerClientSignerName, Usages: []certificatesv1.KeyUsage{certificatesv1.UsageClientAuth},
		},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	request.Status.Conditions = []certificatesv1.CertificateSigningRequestCondition{
		{Type: certificatesv1.CertificateApproved, Status: corev1.ConditionTrue, Reason: "Test"},
	}
	if _, err := requests.UpdateApproval(t.Context(), request.Name, request, metav1.UpdateOptions{}); err != nil {
		t.Fatal(err)
	}
	require.Eventually(t, func() error {
		if request, err = requests.Get(t.Context(), request.Name, metav1.GetOptions{}); err == nil && len(request.Status.Certificate) == 0 {
			return fmt.Errorf("there is no certificate: %v", request.Status.Conditions)
		}
		return err
	})
	block, _ := pem.Decode(request.Status.Certificate)
	certificate, err := x509.ParseCertificate(block.Bytes)
	require.NoError(t, err)
	if err := certificate.CheckSignatureFrom(cluster.bundle.CA.Certificate); err != nil {
		t.Errorf("the certificate is not signed by the cluster's CA: %v", err)
	}
}

func checkRestart(t *testing.T, cluster *Cluster, client kubernetes.Interface) {
	before, err := client.CoreV1().Namespaces().Get(t.Context(), "elsewhere", metav1.GetOptions{})
	require.NoError(t, err)
	if err := cluster.StartServer(t.Context()); err == nil {
		t.Error("StartServer succeeded on a running server")
	}
	require.NoError(t, cluster.StopServer(t.Context()))
	if _, err := client.CoreV1().Namespaces().Get(t.Context(), "elsewhere", metav1.GetOptions{}); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("got %v after StopServer, want connection refused", err)
	}
	if err := cluster.StopServer(t.Context()); err == nil {
		t.Error("StopServer succeeded on a stopped server")
	}
	require.NoError(t, cluster.StartServer(t.Context()))
	after, err := client.CoreV1().Namespaces().Get(t.Context(), "elsewhere", metav1.GetOptions{})
	require.NoError(t, err)
	if diff := cmp.Diff(before, after); diff != "" {
		t.Errorf("the namespace changed across the restart (-before +after):\n%s", diff)
	}
}

func TestWithArgs(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ args, want []string }{
		"no further flags":              {nil, []string{"--names=a", "--names-more=b"}},
		"another flag":                  {[]string{"--other"}, []string{"--names=a", "--names-more=b", "--other"}},
		"one flag with another value":   {[]string{"--names=c"}, []string{"--names-more=b", "--names=c"}},
		"one flag with an empty value":  {[]string{"--names="}, []string{"--names-more=b", "--names="}},
		"one flag with several entries": {[]string{"--names=c", "--names=d"}, []string{"--names-more=b", "--names=c", "--names=d"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(test.want, withArgs(test.args, "--names=a", "--names-more=b")); diff != "" {
				t.Error(diff)
			}
		})
	}
}
